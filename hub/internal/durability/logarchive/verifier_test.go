package logarchive

import (
	"bytes"
	"crypto/ed25519"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"filippo.io/age"

	"github.com/payhub/payhub/engine/backup"
	"github.com/payhub/payhub/engine/export"
)

var ample = Budget{BackupBytes: 1 << 30, ArchiveBytes: 1 << 30, Time: time.Hour}

// verifiedLog is an encrypted archive of 14 entries with a backup at the third, and a monitor that has no key.
type verifiedLog struct {
	fakeLog
	*Monitor
	now          time.Time
	acknowledged export.Context
}

func newVerifiedLog(t *testing.T) *verifiedLog {
	l := &verifiedLog{fakeLog: fakeLog{t: t}, Monitor: &Monitor{Log: slog.New(slog.DiscardHandler)}, now: time.Unix(100, 0)}
	l.Store, l.HasArchive, l.Now = backup.Folder(t.TempDir()), true, func() time.Time { return l.now }
	l.RereadAfter = 24 * time.Hour
	//lint:ignore SA1019 payhub init makes such a key.
	key, err := age.GenerateX25519Identity()
	l.must(err)
	l.store, err = backup.WithIdentities(l.Store, strings.NewReader(key.String()))
	l.must(err)
	l.store = backup.EncryptingForIdentities(l.store)
	l.grow(14, "own")
	l.acknowledged = l.lead(0, export.Context{}, 1, 10)
	l.lead(1, l.acknowledged, 11, 14)
	l.backUpAt(3, 3000)
	return l
}

func (l *verifiedLog) backUpAt(index uint64, at int64) {
	dir := l.t.TempDir()
	for _, name := range []string{"a", "b"} {
		l.must(os.WriteFile(filepath.Join(dir, name), []byte("state"), 0o600))
	}
	manifest := backup.Manifest{ID: at, Partition: 1, Index: index, Position: l.batches[index-1].LastPosition(), Created: at}
	l.must(backup.Begin(l.t.Context(), l.store, backup.Cluster{ID: at, Partitions: 1, Created: at}))
	l.must(backup.Upload(l.t.Context(), l.store, manifest, dir, l.now.UnixMilli))
}

func (l *verifiedLog) check(budget Budget) Health {
	l.t.Helper()
	l.must(l.Check(l.t.Context(), budget, nil))
	return l.Health()
}

func (l *verifiedLog) expectIntact(until int64) {
	l.t.Helper()
	if got := l.check(ample); got.Damage != "" || got.Until != until || got.UnreadBytes != 0 {
		l.t.Fatalf("%+v, want it intact until %d", got, until)
	}
}

func (l *verifiedLog) pack() {
	l.must((&Maintainer{Store: l.store, Now: l.Now}).Pack(l.t.Context(), l.now))
}

func (l *verifiedLog) object(name string) []byte {
	object, err := get(l.t.Context(), l.store, name)
	l.must(err)
	return object
}

// restore reads what a replay would, with the key.
func (l *verifiedLog) restore() error {
	ctx := l.t.Context()
	heads, err := ReadHeads(ctx, l.store, nil)
	l.must(err)
	base, err := ChooseBase(ctx, l.store, heads, 0)
	if err != nil {
		return err
	}
	manifest, err := backup.ReadManifest(ctx, l.store, &base, 1)
	l.must(err)
	if err := backup.Download(ctx, l.store, &manifest, l.t.TempDir()); err != nil {
		return err
	}
	return Read(ctx, l.store, heads[1], markOf(manifest.Index, l.batches[manifest.Index-1]), func(Entry) error { return nil })
}

func TestDamageIsFoundExactlyIfARestoreFails(t *testing.T) {
	l := newVerifiedLog(t)
	l.pack()
	l.batches = l.batches[:12]
	l.grow(6, "restored")
	l.acknowledged.Restored = &export.Restored{Backup: 3001, Position: l.batches[11].LastPosition(), Time: 99_000, Partitions: 1}
	l.lead(2, l.acknowledged, 11, 18)
	l.expectIntact(18_000)
	for _, name := range slices.Concat(l.list("0"), l.list("archive/1/")) {
		object := l.object(name)
		expectAgreement := func(fault string, budget Budget) {
			got, err := l.check(budget), l.restore()
			if (got.Damage != "") != (err != nil) || (got.Until < 18_000) != (err != nil) {
				t.Errorf("%s is %s: the verdict is %+v, and a restore gives %v", name, fault, got.Verdict, err)
			}
			l.must(put(t.Context(), l.store, name, object))
			l.expectIntact(18_000)
		}
		l.must(l.store.Delete(t.Context(), name))
		expectAgreement("lost", Budget{})

		altered := bytes.Clone(object)
		altered[len(altered)-1]++
		l.must(put(t.Context(), l.store, name, altered))
		l.now = l.now.Add(l.RereadAfter)
		expectAgreement("altered", ample)
	}
}

func TestEveryChangedByteAndTruncationOfAPackIsFound(t *testing.T) {
	l := newVerifiedLog(t)
	l.pack()
	pack := l.object(l.list("archive/1/")[1])
	if spans, err := spansOf(pack, 7); err != nil || !slices.Equal(spans, []span{{3, 7}}) {
		t.Fatalf("%v, %v", spans, err)
	}
	for i := range pack {
		altered := bytes.Clone(pack)
		altered[i] ^= 1
		for _, damaged := range [][]byte{altered, pack[:i]} {
			if _, err := spansOf(damaged, 7); err == nil {
				t.Fatalf("damage at byte %d of %d is not found", i, len(damaged))
			}
		}
	}
}

func TestSegmentsWithoutChecksumsAreNoDamage(t *testing.T) {
	l := newVerifiedLog(t)
	for i, name := range l.list("archive/1/") {
		if i%3 != 0 {
			l.must(put(t.Context(), l.store, name, l.object(name)[2+checksumSize:]))
		}
	}
	l.expectIntact(14_000)
	l.pack()
	l.expectIntact(14_000)
}

func TestPackingDuringACheckIsNoDamage(t *testing.T) {
	l := newVerifiedLog(t)
	l.Store = hookedStore{l.Store, func(_, name string) error {
		if strings.HasPrefix(name, "archive/1/") {
			l.pack()
		}
		return nil
	}}
	l.expectIntact(14_000)
}

func TestEachCheckContinuesWithinItsBudget(t *testing.T) {
	l := newVerifiedLog(t)
	for entry := int64(4); entry <= 14; entry++ {
		got := l.check(Budget{BackupBytes: 1, ArchiveBytes: 1, Time: time.Hour})
		if got.Damage != "" || got.Until != entry*1000 || (got.UnreadBytes > 0) != (entry == 4) {
			t.Fatalf("at entry %d: %+v", entry, got)
		}
	}
	if l.Check(t.Context(), ample, []ed25519.PublicKey{make([]byte, ed25519.PublicKeySize)}) == nil {
		t.Error("a head is verified with another key")
	}
}

func TestDamageAsksForOneBackup(t *testing.T) {
	l := newVerifiedLog(t)
	expectNeed := func(newest time.Time, want bool) {
		t.Helper()
		l.check(ample)
		if got, err := l.Maintain(t.Context(), newest); err != nil || got != want {
			t.Errorf("a backup is needed: %t, %v", got, err)
		}
	}
	l.must(l.store.Delete(t.Context(), l.list("archive/1/")[8]))
	l.pack() // The pack hides the loss from a listing.
	expectNeed(time.UnixMilli(3000), true)
	replacedAt := l.now
	expectNeed(replacedAt, false) // It is under way.
	l.backUpAt(10, replacedAt.UnixMilli())
	if got := l.check(ample); got.Damage != "" || !strings.Contains(got.LastDamage, "after entry 8") {
		t.Errorf("after a new backup: %+v", got)
	}

	l.must(l.store.Delete(t.Context(), l.list("00000000000000100000/1/data/")[0]))
	expectNeed(replacedAt, false) // Repeated damage has a backoff.
	l.now = l.now.Add(time.Minute)
	expectNeed(replacedAt, true)
}
