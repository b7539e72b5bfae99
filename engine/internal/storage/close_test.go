package storage

import (
	"errors"
	"path/filepath"
	"sync"
	"testing"

	"github.com/payhub/payhub/engine/record"
)

// onDisk opens a store whose one row only RocksDB has.
func onDisk(t *testing.T) *Store {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "state")
	s := open(t, dir, still())
	s.Apply(1, []record.Row{row(record.RowPut, "a1", "one")})
	closeStore(t, s)
	return open(t, dir, still())
}

// RocksDB aborts the process if it is closed during a read, and reads freed memory after it.
func TestAStoreIsClosedBetweenReads(t *testing.T) {
	for range 10 {
		s := onDisk(t)
		var reading, readers sync.WaitGroup
		for range 4 {
			reading.Add(1)
			readers.Go(func() {
				begun := sync.OnceFunc(reading.Done)
				for found := true; found; begun() {
					lock := s.RLocker()
					lock.Lock()
					_, found = s.Get([]byte("a1"))
					if scanned := dump(s, "a", "b") != ""; scanned != found {
						t.Errorf("under one lock, Get found the row: %v, and Scan: %v", found, scanned)
					}
					lock.Unlock()
				}
			})
		}
		reading.Wait()
		closeStore(t, s)
		readers.Wait()
	}
}

func TestAClosedStoreRejectsEveryOperation(t *testing.T) {
	s := onDisk(t)
	elsewhere := filepath.Join(t.TempDir(), "copy")
	closeStore(t, s)
	_, _, checkpoint := s.Checkpoint(elsewhere)
	_, freeze := s.Freeze()
	for name, err := range map[string]error{"Checkpoint": checkpoint, "Freeze": freeze, "Flush": s.Flush(), "Install": s.Install(elsewhere)} {
		if !errors.Is(err, ErrClosed) {
			t.Errorf("%s returned %v", name, err)
		}
	}
}

func TestAStoreWhoseInstallFailedCanBeReadAndClosed(t *testing.T) {
	s := onDisk(t)
	failure := s.Install(filepath.Join(t.TempDir(), "missing"))
	if failure == nil {
		t.Fatal("a checkpoint that does not exist was installed")
	}
	if _, found := s.Get([]byte("a1")); found {
		t.Error("a row was read from the closed database")
	}
	if got := s.Stats().DiskBytes; got != 0 {
		t.Errorf("the closed database has %d bytes", got)
	}
	if err := s.Close(); !errors.Is(err, failure) {
		t.Errorf("Close returned %v, want %v", err, failure)
	}
}
