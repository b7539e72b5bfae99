package logarchive

import (
	"path"
	"slices"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/backup"
	"github.com/payhub/payhub/engine/export"
)

func (l *fakeLog) must(err error) {
	l.t.Helper()
	if err != nil {
		l.t.Fatal(err)
	}
}

func (l *fakeLog) list(prefix string) []string {
	names, err := l.store.List(l.t.Context(), prefix)
	l.must(err)
	return names
}

// backUp stores an empty backup that lets the entries before one expire.
func (l *fakeLog) backUp(firstKept int64) {
	created := firstKept*1000 + backupMargin.Milliseconds()
	l.must(backup.Begin(l.t.Context(), l.store, backup.Cluster{ID: 1, Partitions: 1, Created: created}))
	l.must(backup.Upload(l.t.Context(), l.store, backup.Manifest{ID: 1, Partition: 1}, l.t.TempDir(), func() int64 { return created }))
}

func TestPackingAndExpiryDeleteOnlySegments(t *testing.T) {
	l := &fakeLog{t: t, store: backup.Folder(t.TempDir())}
	l.grow(14, "own")
	l.lead(0, export.Context{}, 1, 14)
	l.backUp(8)
	segments := l.list("archive/1/")
	foreign := []string{
		"archive/1-2-3", "archive/copy/" + path.Base(segments[0]), segments[0] + ".bak", segments[9] + " copy.pack",
		path.Dir(segments[9]) + "/" + path.Base(segments[0]),
	}
	for _, name := range foreign {
		l.must(put(t.Context(), l.store, name, []byte("not a segment")))
	}
	kept := append(l.list(headsFolder), foreign...)

	m := Maintainer{Store: l.store, Retention: time.Hour, Now: func() time.Time { return time.Unix(86400, 0) }}
	_, err := m.Maintain(t.Context(), m.Now())
	l.must(err)
	kept = append(kept, segments[10]+packSuffix, segments[11], segments[12], segments[13])
	slices.Sort(kept)
	if left := l.list("archive/"); !slices.Equal(left, kept) {
		t.Errorf("left are\n%q, want\n%q", left, kept)
	}
	l.expectWhole(8)
}
