package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/exporter/file"
	"github.com/payhub/payhub/internal/ops"
)

// lead has a node export records into its own folder, where it keeps ten seconds of them.
func (r *rotated) lead(node string, head export.Position, to int64) export.Position {
	var err error
	r.make, err = file.New(file.Settings{Dir: filepath.Join(r.dir, node), FileAge: 5 * time.Second, Keep: 10 * time.Second})
	if err != nil {
		r.t.Fatal(err)
	}
	heads := r.run(head, "pay", head.Record+1, to)
	return heads[len(heads)-1]
}

func TestAShortenedStreamOfTwoNodesIsVerifiedFromItsBeginning(t *testing.T) {
	r := newRotated(t)
	other := filepath.Join(r.dir, "other")
	head := r.lead("audit", export.Position{}, 8)
	head = r.lead("other", head, 40)
	head = r.lead("audit", head, 48)
	if got := r.verify(head, other); got.code != 0 || !strings.Contains(got.out, "complete from 25 to 48") {
		t.Errorf("%+v", got)
	}
	if err := os.Remove(filepath.Join(other, "file-1", "00000007.jsonl")); err != nil {
		t.Fatal(err)
	}
	if got := r.verify(head, other); got.code != 1 || !strings.Contains(got.out, "gap at 39 to 40") {
		t.Errorf("without a file that is not old: %+v", got)
	}
}

func TestACopyOfTheStoreIsResumed(t *testing.T) {
	for _, c := range []struct {
		name, want string
		copied     int64
		jobs       int
	}{
		{name: "only the tail is read", copied: 33, want: "complete from 32 to 40", jobs: 40},
		{name: "the stream no longer reaches the copy", copied: 11, want: "begins at position 21, and the store ends at 11", jobs: 11},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := newRotated(t)
			store := filepath.Join(r.dir, "operations.db")
			resume := func() result {
				return payhub(nil, "operations", "rebuild", r.files(), "--store", store, "--public-key", r.publicKey(), "--resume")
			}
			var head export.Position
			for head.Record < c.copied {
				head = r.lead("audit", head, head.Record+11)
				resume()
			}
			r.lead("audit", head, 40)
			if got := resume(); !strings.Contains(got.out+got.err, c.want) || (got.code == 0) != (c.jobs == 40) {
				t.Errorf("%+v", got)
			}
			jobs, err := openStore(t, store).Jobs(t.Context(), ops.JobFilter{}, ops.Page{Limit: 100})
			if err != nil || len(jobs.Items) != c.jobs {
				t.Errorf("the store has %d jobs, want %d (%v)", len(jobs.Items), c.jobs, err)
			}
		})
	}
}
