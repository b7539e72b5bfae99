package cli

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/gateway/actuator"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/exporter/file"
	"github.com/payhub/payhub/internal/platform/signingkey"
)

// rotated writes records as a file exporter does, five to a file. Each run goes on at what an acknowledgement says.
type rotated struct {
	// delivery is how many records are delivered together; 0 means one.
	delivery int64
	t        *testing.T
	dir      string
	make     func() audit.Sink
}

func newRotated(t *testing.T) *rotated {
	t.Helper()
	r := &rotated{t: t, dir: t.TempDir()}
	var err error
	if r.make, err = file.New(file.Settings{Dir: r.files(), FileAge: 5 * time.Second}); err != nil {
		t.Fatal(err)
	}
	return r
}

func (r *rotated) files() string { return filepath.Join(r.dir, "audit") }

// run exports records from a position to another, one second each, and gives the acknowledgement of each position.
func (r *rotated) run(acknowledged export.Position, history string, from, to int64) (heads []export.Position) {
	r.t.Helper()
	key, err := signingkey.Open(filepath.Join(r.dir, "data", "audit.key"))
	e := audit.New(r.make(), audit.Options{Key: key, Version: "8.8.0"})
	err = errors.Join(err, e.Configure(export.Context{ID: "file", Partition: 1, Acknowledged: acknowledged}), e.Open(r.t.Context()))
	for at := from; at <= to; at++ {
		err = errors.Join(err, e.Export(r.t.Context(), &record.Record{
			Position: at, Key: at, Timestamp: 1797618802000 + 1000*at, ValueType: record.JobValue, Intent: record.JobCreated, Value: &record.Job{Type: history, ProcessInstanceKey: 7},
		}))
		if at%max(r.delivery, 1) != 0 {
			continue
		}
		metadata, failed := e.Flush(r.t.Context())
		if at == to || !errors.Is(failed, export.ErrLater) { // the sink may have these already: that shows where its files end
			err = errors.Join(err, failed)
		}
		heads = append(heads, export.Position{Record: at, Metadata: metadata})
	}
	if err = errors.Join(err, e.Close()); err != nil {
		r.t.Fatal(err)
	}
	return heads
}

// verify runs payhub audit verify, with what the engine knows to be delivered.
func (r *rotated) verify(head export.Position, more ...string) result {
	r.t.Helper()
	heads, err := json.Marshal([]actuator.Acknowledged{{ExporterID: "file", PartitionID: 1, Position: head.Record, Metadata: head.Metadata}})
	known := filepath.Join(r.dir, "heads")
	if err = errors.Join(err, os.WriteFile(known, heads, 0o600)); err != nil {
		r.t.Fatal(err)
	}
	return payhub(nil, append([]string{"audit", "verify", r.files(), "--public-key", r.publicKey(), "--heads", known}, more...)...)
}

func (r *rotated) publicKey() string {
	return strings.TrimSpace(payhub(nil, "audit", "key", "--data", filepath.Join(r.dir, "data")).out)
}

// rewrite changes the entries of the manifest.
func (r *rotated) rewrite(change func([]file.File) []file.File) {
	r.t.Helper()
	name := filepath.Join(r.files(), "file-1", file.ManifestName)
	text, err := os.ReadFile(name)
	var m file.Manifest
	if err = errors.Join(err, json.Unmarshal(text, &m)); err != nil {
		r.t.Fatal(err)
	}
	m.Files = change(m.Files)
	if text, err = json.Marshal(m); err != nil {
		r.t.Fatal(err)
	}
	if err := os.WriteFile(name, text, 0o600); err != nil {
		r.t.Fatal(err)
	}
}

// A file that somebody has deleted is noticed, whichever it is, and also when the manifest does not name it any more.
func TestAuditVerifyMissesFiles(t *testing.T) {
	for _, c := range []struct {
		what, file, gap string
	}{
		{"the first", "00000001.jsonl.gz", "gap at 1 to 5: missing"},
		{"one between", "00000002.jsonl.gz", "gap at 6 to 10: missing"},
		{"the last that was closed", "00000003.jsonl.gz", "gap at 11 to 15: missing"},
		{"the one that was written to", "00000004.jsonl", "end missing: 16 to 18 was delivered and is missing"},
	} {
		t.Run(c.what, func(t *testing.T) {
			r := newRotated(t)
			heads := r.run(export.Position{}, "pay", 1, 18)
			head := heads[len(heads)-1]
			if whole := r.verify(head); whole.code != 0 || !strings.Contains(whole.out, "complete from 1 to 18, 18 known to be delivered") {
				t.Fatalf("with all files: %+v", whole)
			}
			if err := os.Remove(filepath.Join(r.files(), "file-1", c.file)); err != nil {
				t.Fatal(err)
			}
			missing := c.file + ": it is missing, and the manifest names it"
			got := r.verify(head)
			if got.code != 1 || !strings.Contains(got.out, c.gap) || strings.HasSuffix(c.file, ".gz") != strings.Contains(got.out, missing) {
				t.Errorf("without the file: %+v", got)
			}
			r.rewrite(func(all []file.File) []file.File {
				return slices.DeleteFunc(all, func(f file.File) bool { return f.Name == c.file })
			})
			if got := r.verify(head); got.code != 1 || !strings.Contains(got.out, c.gap) {
				t.Errorf("without the file and its line: %+v", got)
			}
		})
	}
}

// Who makes a deleted file look as if it had been too old is found out by who knows from where on all should be there.
func TestAuditVerifyDemandsABeginning(t *testing.T) {
	r := newRotated(t)
	heads := r.run(export.Position{}, "pay", 1, 18)
	if err := os.Remove(filepath.Join(r.files(), "file-1", "00000001.jsonl.gz")); err != nil {
		t.Fatal(err)
	}
	r.rewrite(func(all []file.File) []file.File {
		all[0].Removed = true
		return all
	})
	if got := r.verify(heads[17]); got.code != 0 || !strings.Contains(got.out, "complete from 7 to 18") {
		t.Errorf("what is left: %+v", got)
	}
	if got := r.verify(heads[17], "--from", "3"); got.code != 1 || !strings.Contains(got.out, "gap at 3 to 5: missing") {
		t.Errorf("from 3 on: %+v", got)
	}
}

// A payhub that was restored from a backup goes on from an older head with another history. That is explained, and is no crime: both
// histories are signed.
func TestAuditVerifyExplainsARestore(t *testing.T) {
	r := newRotated(t)
	before := r.run(export.Position{}, "pay", 1, 18)
	backup := before[11]
	if got := r.verify(backup); got.code != 0 || !strings.Contains(got.out, "complete from 1 to 18, 12 known to be delivered") {
		t.Errorf("restored, and nothing happened since: %+v", got)
	}
	for _, until := range []int64{18, 30} {
		t.Run(fmt.Sprint("until ", until), func(t *testing.T) {
			since := r.run(backup, "other", 13, until)
			got := r.verify(since[len(since)-1])
			if got.code != 0 || !strings.Contains(got.out, fmt.Sprintf("%d known to be delivered", until)) || !strings.Contains(got.out, "run continued at 13 to ") || !strings.Contains(got.out, "backup") {
				t.Errorf("%+v", got)
			}
		})
	}
}
