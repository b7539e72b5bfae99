package raftlog

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/hashicorp/raft"

	"github.com/payhub/payhub/engine/dataformat"
	"github.com/payhub/payhub/engine/internal/storage"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// Extension turns the folder of a checkpoint into that of a later one, by applying the entries that followed it. It keeps them all for
// the exporters. Nothing else may use the folder, which is unusable unless [Extension.Finish] succeeds.
type Extension struct {
	dir     string
	info    CheckpointInfo
	store   *storage.Store
	term    uint64
	file    *os.File
	entries *bufio.Writer
	span    span
}

// CreateCheckpoint makes dir the checkpoint of a partition that has no entry yet.
func CreateCheckpoint(dir string, partition uint16) (CheckpointInfo, error) {
	info := CheckpointInfo{Format: dataformat.Known().Oldest, Partition: partition, Hash: fmt.Sprintf("%x", [record.HashSize]byte{})}
	if err := os.Mkdir(dir, 0o755); err != nil {
		return info, err
	}
	if err := os.WriteFile(filepath.Join(dir, entriesName), span{first: 1}.header(), 0o644); err != nil {
		return info, err
	}
	return info, writeCheckpointInfo(dir, info)
}

// Extend opens a checkpoint. The caller must close the result.
func Extend(dir string) (*Extension, error) {
	info, err := ReadCheckpoint(dir)
	if err != nil {
		return nil, err
	}
	e := &Extension{dir: dir, info: info}
	if e.store, err = storage.Open(filepath.Join(dir, checkpointState), storage.Options{Ordered: state.Ordered}); err != nil {
		return nil, err
	}
	if err := e.openEntries(); err != nil {
		return nil, errors.Join(fmt.Errorf("raftlog: extend the checkpoint in %s: %w", dir, err), e.Close())
	}
	return e, nil
}

func (e *Extension) openEntries() error {
	note, err := parseNote(e.store.Note())
	if err != nil {
		return err
	}
	if note.term == 0 { // The checkpoint is empty, and Raft's terms begin at 1.
		note.term = 1
		e.store.Renote(note.append(nil))
	}
	if e.file, err = os.OpenFile(filepath.Join(e.dir, entriesName), os.O_RDWR, 0); err != nil {
		return err
	}
	header := make([]byte, entriesHeader)
	if _, err := io.ReadFull(e.file, header); err != nil {
		return err
	}
	if e.span, err = parseSpan(header); err != nil {
		return err
	}
	e.term, e.entries = note.term, bufio.NewWriterSize(e.file, 64<<10)
	_, err = e.file.Seek(0, io.SeekEnd)
	return err
}

// Read calls a function with the state as it is now.
func (e *Extension) Read(read func(*state.View)) {
	lock := e.store.RLocker()
	lock.Lock()
	defer lock.Unlock()
	read(state.NewView(e.store, nil))
}

// Apply applies a committed batch. The indexes that it skips were Raft's own entries.
func (e *Extension) Apply(index uint64, entry []byte) error {
	rows, err := record.DecodeRows(entry)
	if err != nil {
		return err
	}
	decidedIn := binary.BigEndian.AppendUint64(nil, e.term)
	if err := e.append(raft.Log{Index: index, Type: raft.LogCommand, Data: entry, Extensions: decidedIn}, rows); err != nil {
		return err
	}
	e.info.Hash = fmt.Sprintf("%x", entry[len(entry)-record.HashSize:])
	return nil
}

// SkipKeys leaves a number of keys unused. It takes an entry of the log, so it must come last.
func (e *Extension) SkipKeys(count int64) error {
	overlay := state.NewOverlay(e.store)
	e.Read(func(view *state.View) {
		meta := view.Meta()
		meta.NextKey += count
		state.NewTables(overlay, nil).PutMeta(&meta)
	})
	return e.append(raft.Log{Index: e.span.last + 1, Type: raft.LogNoop}, overlay.Rows())
}

func (e *Extension) append(entry raft.Log, rows []record.Row) error {
	if entry.Index <= e.span.last {
		return fmt.Errorf("raftlog: the checkpoint already has entry %d", entry.Index)
	}
	for e.span.last < entry.Index {
		e.span.last++
		next := raft.Log{Index: e.span.last, Type: raft.LogNoop}
		if next.Index == entry.Index {
			next = entry
		}
		next.Term, next.AppendedAt = e.term, time.Unix(0, 0)
		coded := entryRec(e.info.Partition, &next)
		if _, err := e.entries.Write(coded.append(nil)); err != nil {
			return err
		}
	}
	e.store.Apply(entry.Index, rows)
	return e.store.Err()
}

// Finish makes the folder a whole checkpoint, and closes it.
func (e *Extension) Finish() (CheckpointInfo, error) {
	e.info.Index = e.span.last
	e.Read(func(view *state.View) { e.info.Format = view.Format() })
	flushed := e.entries.Flush()
	_, err := e.file.WriteAt(e.span.header(), 0)
	if err := errors.Join(flushed, err, e.Close()); err != nil {
		return e.info, err
	}
	return e.info, writeCheckpointInfo(e.dir, e.info)
}

// Close may be called more than once.
func (e *Extension) Close() (err error) {
	if e.file != nil {
		err, e.file = e.file.Close(), nil
	}
	if e.store != nil {
		err, e.store = errors.Join(err, e.store.Close()), nil
	}
	return err
}
