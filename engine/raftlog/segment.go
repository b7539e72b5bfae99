package raftlog

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync"
)

// segment is one file of the log. Its whole length is written before it is used.
type segment struct {
	id   uint64
	name string
	size int64

	mu   sync.RWMutex // held for reading while the file is read, for writing to close it
	file File         // nil once closed

	// newest entry that stands here, per partition; guarded by Log.mu
	newest map[uint16]uint64
}

func segmentName(id uint64) string { return fmt.Sprintf("%016d.log", id) }

// segmentID reads a segment's number out of its file name.
func segmentID(name string) (uint64, bool) {
	digits, ok := strings.CutSuffix(name, ".log")
	if !ok || len(digits) != 16 {
		return 0, false
	}
	id, err := strconv.ParseUint(digits, 10, 64)
	return id, err == nil
}

// readAt reads all of b.
func (s *segment) readAt(b []byte, at int64) error {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if s.file == nil {
		return errGone
	}
	_, err := s.file.ReadAt(b, at)
	return err
}

func (s *segment) voidAbove(partition uint16, index uint64) {
	if s.newest[partition] > index {
		s.newest[partition] = index
	}
}

// errGone means that a segment was removed between looking up an entry and reading it.
var errGone = errors.New("raftlog: the segment was removed")

func (s *segment) close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.file == nil {
		return nil
	}
	f := s.file
	s.file = nil
	return f.Close()
}
