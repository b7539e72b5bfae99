package logarchive

import (
	"context"
	"errors"
	"io"
	"path"
	"slices"
	"syscall"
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

func TestALongArchiveCountsFromTheNewestCompleteBackup(t *testing.T) {
	l := &fakeLog{t: t, store: backup.Folder(t.TempDir())}
	taken := time.UnixMilli(5000)
	l.must(backup.Begin(t.Context(), l.store, backup.Cluster{ID: 1, Partitions: 1, Created: taken.UnixMilli()}))
	l.must(backup.Upload(t.Context(), l.store, backup.Manifest{ID: 1, Partition: 1, Position: 100}, t.TempDir(), taken.UnixMilli))
	var first, added Head
	first.End.Position, added.End.Position = 150, 7
	heads := Heads{1: first, 2: added}
	m := Maintainer{Store: l.store}
	for newest, want := range map[time.Time]int64{taken: 57, taken.Add(time.Second): 0} { // The later backup is under way.
		if got, err := m.recordsAfter(t.Context(), heads, newest); err != nil || got != want {
			t.Errorf("%d records follow the backup of %s, want %d: %v", got, newest, want, err)
		}
	}
}

func TestPackingAndExpiryDeleteOnlySegments(t *testing.T) {
	l := &fakeLog{t: t, store: backup.Folder(t.TempDir())}
	l.grow(14, "own")
	l.lead(0, export.Context{}, 1, 14)
	l.renameAsReleased(0)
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
	l.must(m.Pack(t.Context(), m.Now()))
	l.must(m.Expire(t.Context(), m.Now()))
	kept = append(kept, segments[10]+packSuffix, segments[11], segments[12], segments[13])
	slices.Sort(kept)
	if left := l.list("archive/"); !slices.Equal(left, kept) {
		t.Errorf("left are\n%q, want\n%q", left, kept)
	}
	l.expectWhole(8)
}

// hookedStore calls a function before each read, write and deletion.
type hookedStore struct {
	backup.Store
	before func(call, name string) error
}

func (s hookedStore) Get(ctx context.Context, name string) (io.ReadCloser, error) {
	if err := s.before("get", name); err != nil {
		return nil, err
	}
	return s.Store.Get(ctx, name)
}

func (s hookedStore) Put(ctx context.Context, name string, content io.ReadSeeker, size int64) error {
	if err := s.before("put", name); err != nil {
		return err
	}
	return s.Store.Put(ctx, name, content, size)
}

func (s hookedStore) Delete(ctx context.Context, name string) error {
	if err := s.before("delete", name); err != nil {
		return err
	}
	return s.Store.Delete(ctx, name)
}

// Each call takes a minute, and a run ends before it could read and pack the four segments of a range.
func TestInterruptedPackingMakesProgress(t *testing.T) {
	l := &fakeLog{t: t, store: backup.Folder(t.TempDir())}
	l.grow(12, "own")
	l.lead(0, export.Context{}, 1, 12)
	var now, deadline time.Time
	slow := hookedStore{l.store, func(string, string) error {
		if now = now.Add(time.Minute); now.After(deadline) {
			return context.DeadlineExceeded
		}
		return nil
	}}
	m := Maintainer{Store: slow, Now: func() time.Time { return now }}
	err := context.DeadlineExceeded
	for run := 0; err != nil && run < 30; run++ {
		deadline = now.Add(5 * time.Minute)
		err = m.Pack(t.Context(), now)
		l.expectWhole(1)
	}
	if left := l.list("archive/1/"); err != nil || len(left) != 4 {
		t.Errorf("three packs and a segment should be left: %q, %v", left, err)
	}
}

func TestSegmentsExpireInAFullStore(t *testing.T) {
	l := &fakeLog{t: t, store: backup.Folder(t.TempDir())}
	l.grow(12, "own")
	l.lead(0, export.Context{}, 1, 12)
	l.backUp(8)
	full := hookedStore{l.store, func(call, _ string) error { return map[string]error{"put": syscall.ENOSPC}[call] }}
	m := Maintainer{Store: full, Retention: time.Hour, Now: func() time.Time { return time.Unix(86400, 0) }}
	if err := m.Pack(t.Context(), m.Now()); !errors.Is(err, syscall.ENOSPC) {
		t.Errorf("packing: %v", err)
	}
	l.must(m.Expire(t.Context(), m.Now()))
	if left := l.list("archive/1/"); len(left) != 5 {
		t.Errorf("five segments should be left: %q", left)
	}
	l.expectWhole(8)
}
