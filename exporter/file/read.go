package file

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/exporter/audit"
)

// resume goes on with the file that was written to, if there is one.
func (s *sink) resume(ctx context.Context) error {
	names, err := openFiles(s.dir)
	if err != nil {
		return err
	}
	for _, name := range names {
		path := filepath.Join(s.dir, name)
		if s.manifest.has(name) { // it was closed, and payhub stopped before it was removed
			if err := os.Remove(path); err != nil {
				return err
			}
			continue
		}
		f, err := os.OpenFile(path, os.O_RDWR, 0o600)
		if err != nil {
			return err
		}
		s.current, s.held = f, File{Name: name}
		if err := s.scan(ctx); err != nil {
			return fmt.Errorf("%s: %w", path, err)
		}
	}
	return nil
}

// openFiles lists the files of a folder that are not closed: one, or none.
func openFiles(dir string) (names []string, err error) {
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		if strings.HasSuffix(e.Name(), openSuffix) {
			names = append(names, e.Name())
		}
	}
	return names, err
}

// scan finds what of the file is whole. Each delivery ends with a seal, so what follows the last one was not all written;
// and what does not follow by its hash is what a loss of power has left.
func (s *sink) scan(ctx context.Context) error {
	in := bufio.NewReaderSize(patient{ctx, s.current}, 1<<20)
	var pending []audit.Item
	last := s.manifest.head()
	size := int64(0)
	for {
		line, err := in.ReadBytes('\n')
		if err != nil && !errors.Is(err, io.EOF) {
			return err
		}
		if err != nil {
			break
		}
		size += int64(len(line))
		record, link, seal, bad := audit.ReadDocument(line)
		if bad != nil || seal == nil && audit.Next(last, record) != link {
			break
		}
		last = link
		item := audit.Item{Link: link, Seal: seal}
		if len(pending) == 0 || seal != nil {
			item.Timestamp = timestamp(record)
		}
		if pending = append(pending, item); seal != nil {
			s.held.add(pending, size-s.held.Bytes)
			pending = pending[:0]
		}
	}
	end, err := s.current.Seek(0, io.SeekEnd)
	if err != nil {
		return err
	}
	if end > s.held.Bytes && s.stream.Log != nil {
		s.stream.Log.Warn("a file ends in a partial write; it is truncated and the records are exported again", "file", s.current.Name(), "bytes", end-s.held.Bytes)
	}
	s.dirty = true // the next delivery cuts it and goes on there
	return nil
}

// timestamp is when a record was decided.
func timestamp(text []byte) int64 {
	var r struct {
		Timestamp int64     `json:"timestamp"`
		Time      time.Time `json:"time"` // of a payment event
	}
	_ = json.Unmarshal(text, &r) // 0 where it is none
	if !r.Time.IsZero() {
		return r.Time.UnixMilli()
	}
	return r.Timestamp
}

// Streams lists the folders of streams below the folder of an exporter's settings.
func Streams(dir string) (folders []string, err error) {
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		if e.IsDir() {
			folders = append(folders, filepath.Join(dir, e.Name()))
		}
	}
	return folders, err
}

// Read calls visit with each document of a stream's folder, in the order in which they were written; audit.ReadDocument
// takes one apart. The text is valid during the call only. A file that the manifest names and that is not there is an
// error that names it. What is being written at this moment is left out.
func Read(folder string, visit func(document []byte) error) error {
	m, err := readManifest(folder)
	if err != nil {
		return err
	}
	for _, f := range m.Files {
		if f.Removed {
			continue
		}
		if err := readFile(filepath.Join(folder, f.Name), visit); err != nil {
			return err
		}
	}
	names, err := openFiles(folder)
	if err != nil {
		return err
	}
	for _, name := range slices.DeleteFunc(names, m.has) {
		if err := readFile(filepath.Join(folder, name), visit); err != nil {
			return err
		}
	}
	return nil
}

// openOrClosed opens a file, which may have been closed since it was listed.
func openOrClosed(name string) (*os.File, error) {
	f, err := os.Open(name)
	for _, extension := range []string{gzipExtension, compactExtension} {
		if errors.Is(err, fs.ErrNotExist) && !isClosed(name) {
			f, err = os.Open(name + extension)
		}
	}
	return f, err
}

func readFile(name string, visit func([]byte) error) error {
	f, err := openOrClosed(name)
	if err != nil {
		return err
	}
	defer f.Close()
	from, err := linesOf(f.Name(), f)
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	for in := bufio.NewReaderSize(from, 1<<20); ; {
		line, err := in.ReadBytes('\n')
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		if err := visit(bytes.TrimSuffix(line, []byte("\n"))); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
}
