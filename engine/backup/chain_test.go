package backup_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"filippo.io/age"

	"github.com/payhub/payhub/engine/backup"
)

const dayInMs = int64(24 * time.Hour / time.Millisecond)

// writeOnce fails its test if a name is written twice. It calls beforeList, unless that is nil.
type writeOnce struct {
	backup.Folder
	t          *testing.T
	written    sync.Map
	beforeList func(prefix string)
}

func (s *writeOnce) Put(ctx context.Context, name string, content io.ReadSeeker, size int64) error {
	if _, isRepeat := s.written.LoadOrStore(name, true); isRepeat {
		s.t.Errorf("%s is written again", name)
	}
	return s.Folder.Put(ctx, name, content, size)
}

func (s *writeOnce) List(ctx context.Context, prefix string) ([]string, error) {
	if s.beforeList != nil {
		s.beforeList(prefix)
	}
	return s.Folder.List(ctx, prefix)
}

// files has contents by their names.
type files map[string]string

// chained takes encrypted backups of one partition. Their numbers are their times.
type chained struct {
	t     *testing.T
	plain *writeOnce
	store backup.Store
	// identities has the key of each recipient so far.
	identities string
	now        int64
	taken      map[int64]files
}

func newChained(t *testing.T) *chained {
	c := &chained{t: t, plain: &writeOnce{Folder: backup.Folder(t.TempDir()), t: t}, now: dayInMs, taken: map[int64]files{}}
	c.changeRecipient()
	return c
}

func (c *chained) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

func (c *chained) changeRecipient() {
	//lint:ignore SA1019 payhub init makes such a key.
	key := must(age.GenerateX25519Identity())
	c.identities += key.String() + "\n"
	c.store = must(backup.WithRecipients(c.plain, []string{key.Recipient().String()}))
}

func (c *chained) next() backup.Cluster {
	c.now++
	return backup.Cluster{ID: c.now, Attempt: "a", Created: c.now, Partitions: 1}
}

func (c *chained) begin(isDamaged bool) int64 {
	c.must(backup.BeginInChain(c.t.Context(), c.store, c.next(), isDamaged))
	return c.now
}

func (c *chained) upload(store backup.Store, id int64, node int32, state files) (uploaded int64, err error) {
	dir := c.t.TempDir()
	for name, content := range state {
		c.must(os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600))
	}
	c.taken[id] = maps.Clone(state)
	description, m := must(backup.ReadCluster(c.t.Context(), store, id)), manifest(id, 1)
	m.Node = node
	return backup.UploadInChain(c.t.Context(), store, &description, m, dir, now)
}

func (c *chained) take(node int32, state files) (uploaded int64) {
	return must(c.upload(c.store, c.begin(false), node, state))
}

func (c *chained) takeWhole(state files) {
	c.must(backup.Begin(c.t.Context(), c.store, c.next()))
	must(c.upload(c.store, c.now, 0, state))
}

func (c *chained) manifest(id int64) backup.Manifest {
	description := must(backup.ReadCluster(c.t.Context(), c.plain, id))
	return must(backup.ReadManifest(c.t.Context(), c.plain, &description, 1))
}

func (c *chained) restore(id int64) error {
	m, dir := c.manifest(id), c.t.TempDir()
	if err := backup.Download(c.t.Context(), must(backup.WithIdentities(c.plain, strings.NewReader(c.identities))), &m, dir); err != nil {
		return err
	}
	got := files{}
	for _, entry := range must(os.ReadDir(dir)) {
		got[entry.Name()] = string(must(os.ReadFile(filepath.Join(dir, entry.Name()))))
	}
	if !maps.Equal(got, c.taken[id]) {
		return fmt.Errorf("backup %d has %v, want %v", id, got, c.taken[id])
	}
	return nil
}

func (c *chained) ids() []int64 { return must(backup.IDs(c.t.Context(), c.plain)) }

func (c *chained) list(prefix string) []string { return must(c.plain.List(c.t.Context(), prefix)) }

func (c *chained) expire(ids ...int64) {
	for _, id := range ids {
		c.must(backup.Expire(c.t.Context(), c.plain, id))
	}
	c.must(backup.ExpireChains(c.t.Context(), c.plain))
}

func TestAChainUploadsEachPartOnce(t *testing.T) {
	c := newChained(t)
	for _, step := range []struct {
		what  string
		node  int32
		state files
		want  int64
	}{
		{"the first backup", 0, files{"a": "1234", "b": "56", "empty": ""}, 6},
		{"nothing has changed", 0, files{"a": "1234", "b": "56", "empty": ""}, 0},
		{"a file has other content, and one has another name", 0, files{"a": "4321", "c": "56"}, 4},
		{"another leader", 1, files{"a": "its own", "c": "56"}, 7},
		{"the first leader again", 0, files{"a": "4321", "c": "56", "d": "7"}, 1},
	} {
		if got := c.take(step.node, step.state); got != step.want {
			t.Errorf("%s: %d bytes are uploaded, want %d", step.what, got, step.want)
		}
	}
	for _, id := range c.ids() {
		c.must(c.restore(id))
		if m := c.manifest(id); m.Format != 3 {
			t.Errorf("a release that knows no chains would read the format %d", m.Format)
		}
	}
	if objects := c.list("chain-"); len(objects) != 6 {
		t.Errorf("the chain has %v", objects)
	}
}

func TestWhatClosesAChain(t *testing.T) {
	state := files{"a": "1234"}
	for what, begin := range map[string]func(*chained) int64{
		"another day":              func(c *chained) int64 { c.now = 2*dayInMs - 1; return c.begin(false) },
		"another recipient":        func(c *chained) int64 { c.changeRecipient(); return c.begin(false) },
		"damage":                   func(c *chained) int64 { return c.begin(true) },
		"a backup without a chain": func(c *chained) int64 { c.takeWhole(state); return c.begin(false) },
	} {
		c := newChained(t)
		c.take(0, state)
		id := begin(c)
		if uploaded := must(c.upload(c.store, id, 0, state)); uploaded != 4 || c.manifest(id).Chain != id {
			t.Errorf("%s: %d bytes are uploaded into the chain %d", what, uploaded, c.manifest(id).Chain)
		}
		c.expire(slices.DeleteFunc(c.ids(), func(other int64) bool { return other == id })...)
		c.must(c.restore(id))
		if left := c.list("chain-"); len(left) != 1 {
			t.Errorf("%s: the chains have %v", what, left)
		}
	}
}

func TestANodeWithOtherRecipientsSharesNothing(t *testing.T) {
	c := newChained(t)
	c.take(0, files{"a": "1234"})
	id := c.begin(false)
	c.identities = ""
	c.changeRecipient()
	must(c.upload(c.store, id, 0, files{"a": "1234"}))
	c.must(c.restore(id))
}

// A replay stores its result with the description and the manifests of the backup that it began with.
func TestACopyOfABackupLeavesItsChain(t *testing.T) {
	c := newChained(t)
	c.take(0, files{"a": "1234"})
	description, m, other := must(backup.ReadCluster(t.Context(), c.plain, c.now)), c.manifest(c.now), backup.Folder(t.TempDir())
	c.must(backup.Begin(t.Context(), other, description))
	c.must(backup.Upload(t.Context(), other, m, checkpoint(t, 1, 16), now))
	if chain := must(backup.ReadCluster(t.Context(), other, c.now)).Chain; chain != 0 || len(must(other.Folders(t.Context()))) != 1 {
		t.Errorf("the copy is in the chain %d, with %v", chain, must(other.List(t.Context(), "")))
	}
}

func TestALostPartIsReportedAndUploadedAgain(t *testing.T) {
	c, state := newChained(t), files{"a": "1234", "b": "56"}
	c.take(0, state)
	c.take(0, state)
	m := c.manifest(c.now)
	c.must(c.plain.Delete(t.Context(), m.Files[0].Parts[0].Object))
	parts := must(backup.StoredParts(t.Context(), c.plain, &m))
	if !parts[0].IsMissing || parts[1].IsMissing || parts[1].SHA256 == "" {
		t.Errorf("the stored parts are %+v", parts)
	}
	if damaged := (*backup.DamagedError)(nil); !errors.As(c.restore(c.now), &damaged) {
		t.Error("the backup is not damaged")
	}
	if uploaded := c.take(0, state); uploaded != 4 {
		t.Errorf("%d bytes are uploaded", uploaded)
	}
	c.must(c.restore(c.now))
}

func TestASecondUploadReplacesNoPartOfAChain(t *testing.T) {
	c := newChained(t)
	id := c.begin(false)
	must(c.upload(c.store, id, 0, files{"a": "1234"}))
	c.must(c.plain.Delete(t.Context(), fmt.Sprintf("%020d/1/manifest.json", id)))
	if _, err := c.upload(c.store, id, 1, files{"a": "5678"}); err == nil {
		t.Error("it has succeeded")
	}
}

func TestAChainStaysWhileADescriptionCannotBeRead(t *testing.T) {
	for _, text := range []string{"", "{", `{"format":9}`} {
		c := newChained(t)
		c.take(0, files{"a": "1234"})
		description := filepath.Join(string(c.plain.Folder), fmt.Sprintf("%020d/cluster.json", c.now))
		c.must(os.Remove(description))
		if text != "" {
			c.must(os.WriteFile(description, []byte(text), 0o600))
		}
		if c.expire(); len(c.list("chain-")) != 1 {
			t.Errorf("with the description %q, the chain is deleted", text)
		}
	}
}

func TestABackupThatJoinsAChainDuringItsExpiryKeepsIt(t *testing.T) {
	c := newChained(t)
	c.take(0, files{"a": "1234"})
	first := c.now
	joining := c.begin(false)
	description := filepath.Join(string(c.plain.Folder), fmt.Sprintf("%020d", joining))
	onItsWay := filepath.Join(t.TempDir(), "description")
	c.must(os.Rename(description, onItsWay))
	c.plain.beforeList = func(prefix string) {
		if strings.HasPrefix(prefix, "chain-") {
			c.plain.beforeList = nil
			c.must(os.Rename(onItsWay, description))
			must(c.upload(c.store, joining, 0, files{"a": "1234"}))
		}
	}
	c.expire(first)
	c.must(c.restore(joining))
}

func TestEveryCompleteBackupOfAChainCanBeRestored(t *testing.T) {
	c, random := newChained(t), rand.New(rand.NewPCG(1, 2))
	c.store = c.plain // Encryption would take most of the time.
	states := []files{{}, {}}
	expectRestores := func(step int) {
		for _, id := range c.ids() {
			if state(t, c.plain, id, backup.Working{}).State != backup.Completed {
				continue
			}
			if err := c.restore(id); err != nil {
				t.Fatalf("step %d: %v", step, err)
			}
		}
	}
	for step := range 80 {
		node := random.Int32N(2)
		states[node][fmt.Sprint(random.IntN(4))] = fmt.Sprint(random.IntN(20))
		switch ids := c.ids(); random.IntN(10) {
		case 0:
			c.now += dayInMs / 2
		case 1:
			c.takeWhole(states[node])
		case 2:
			var puts atomic.Int32
			puts.Store(random.Int32N(2))
			_, _ = c.upload(dropping{c.plain, &puts}, c.begin(false), node, states[node]) // Its state tells whether it has failed.
		case 3, 4, 5:
			c.take(node, states[node])
		default:
			if len(ids) > 2 {
				c.expire(ids[random.IntN(len(ids))])
				expectRestores(step)
			}
		}
	}
	c.take(0, files{"a": "last"})
	foreign := []string{fmt.Sprintf("%020d/notes.txt", c.now), fmt.Sprintf("chain-%020d/1/notes.txt", c.manifest(c.now).Chain)}
	for _, name := range foreign {
		c.must(c.plain.Put(t.Context(), name, strings.NewReader(""), 0))
	}
	if c.expire(c.ids()...); !slices.Equal(c.list(""), foreign) {
		t.Errorf("without backups the store has %v, want %v", c.list(""), foreign)
	}
}
