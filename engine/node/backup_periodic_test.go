//go:build integration || slow

package node

import (
	"context"
	"io"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/payhub/payhub/engine/backup"
)

func TestOlderBackupsAreThinnedToOneADay(t *testing.T) {
	const day = 24 * time.Hour
	now := time.Date(2026, 3, 31, 12, 30, 0, 0, time.UTC)
	for _, c := range []struct {
		config BackupConfig
		want   int
	}{
		{BackupConfig{}, 720},
		{BackupConfig{Retention: 7 * day}, 168},
		{BackupConfig{Retention: 7 * day, ThinAfter: day}, 24 + 6},
		{BackupConfig{ThinAfter: day}, 24 + 29},
		{BackupConfig{Retention: time.Minute, ThinAfter: time.Minute}, 1},
	} {
		kept, next := 0, time.Time{}
		for created := now.Truncate(time.Hour); now.Sub(created) < 30*day; created, next = created.Add(-time.Hour), created {
			if !c.config.expired(created, next, now) {
				kept++
			}
		}
		if kept != c.want {
			t.Errorf("%+v keeps %d of a month's hourly backups, want %d", c.config, kept, c.want)
		}
	}
}

// hinderedStore can be full, or hang in the next upload of a part.
type hinderedStore struct {
	backup.Folder
	isFull, hangsOnce atomic.Bool
	repaired          <-chan struct{}
}

type hungContent struct {
	io.ReadSeeker
	repaired <-chan struct{}
}

func (c hungContent) Read([]byte) (int, error) {
	<-c.repaired
	return 0, syscall.EIO
}

func (s *hinderedStore) Put(ctx context.Context, name string, content io.ReadSeeker, size int64) error {
	if s.isFull.Load() {
		return syscall.ENOSPC
	}
	if strings.Contains(name, "/data/") && s.hangsOnce.Swap(false) {
		content = hungContent{content, s.repaired}
	}
	return s.Folder.Put(ctx, name, content, size)
}

func TestScheduledBackupsOutliveAHungUploadAndExpireInAFullStore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		repaired := make(chan struct{})
		store := &hinderedStore{Folder: backup.Folder(t.TempDir()), repaired: repaired}
		store.hangsOnce.Store(true)
		defer synctest.Wait()
		defer close(repaired)
		n, err := Open(t.Context(), Config{
			Data: t.TempDir(), Cluster: Cluster{ID: "test", Size: 1, Partitions: 1, Factor: 1}, MinFree: 1 << 20,
			Logger: slog.New(slog.DiscardHandler), Fatal: func(err error) { t.Error(err) },
			Backups: BackupConfig{Store: store, Interval: time.Minute, Retention: 3 * time.Minute},
		})
		if err != nil {
			t.Fatal(err)
		}
		defer close1(t, n)
		expectAfter := func(pause time.Duration, want ...backup.State) {
			t.Helper()
			time.Sleep(pause)
			list, err := n.Backups().List(t.Context())
			if err != nil || !slices.EqualFunc(list, want, func(s backup.Status, state backup.State) bool { return s.State == state }) {
				t.Fatalf("want %v: %+v, %v", want, list, err)
			}
		}
		expectAfter(80*time.Second, backup.InProgress)
		expectAfter(20*time.Second, backup.Failed)
		expectAfter(100*time.Second, backup.Failed, backup.Completed, backup.Completed)
		store.isFull.Store(true)
		expectAfter(5*time.Minute, backup.Completed)
	})
}
