package file

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
)

// closeFile compresses the file that was written to and notes it in the manifest. Whatever interrupts it, it can be
// done again.
func (s *sink) closeFile(ctx context.Context) error {
	if s.current == nil || s.held.Count == 0 {
		return nil
	}
	closed, open := s.held, filepath.Join(s.dir, s.held.Name)
	extension, write := gzipExtension, writeGzip
	if s.settings.Compact {
		extension, write = compactExtension, writeCompact
	}
	closed.Name += extension
	size, err := compress(ctx, filepath.Join(s.dir, closed.Name), io.NewSectionReader(s.current, 0, s.held.Bytes), write)
	if err != nil {
		return err
	}
	closed.Size = size
	next := s.manifest
	next.Files = append(next.Files[:len(next.Files):len(next.Files)], closed)
	if err := next.write(s.dir); err != nil {
		return err
	}
	s.manifest = next
	if err := errors.Join(s.Close(), os.Remove(open)); err != nil {
		return err
	}
	return s.retain()
}

// compress writes a file that has its name only when it is whole and on the disk.
func compress(ctx context.Context, name string, from io.Reader, write func(io.Writer, io.Reader) error) (size int64, err error) {
	f, err := os.OpenFile(name+".tmp", os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o600)
	if err != nil {
		return 0, err
	}
	defer f.Close()
	if err := write(f, patient{ctx, from}); err != nil {
		return 0, err
	}
	if err := f.Sync(); err != nil {
		return 0, err
	}
	about, err := f.Stat()
	if err != nil {
		return 0, err
	}
	if err := os.Rename(name+".tmp", name); err != nil {
		return 0, err
	}
	return about.Size(), syncFolder(filepath.Dir(name))
}

// patient reads until its context ends.
type patient struct {
	ctx  context.Context
	from io.Reader
}

func (p patient) Read(b []byte) (int, error) {
	if err := p.ctx.Err(); err != nil {
		return 0, err
	}
	return p.from.Read(b)
}

// retain deletes closed files that are too old or too many. The manifest says so before it happens; the newest closed
// file always stays.
func (s *sink) retain() error {
	files, gone := s.manifest.Files, 0
	for ; gone < len(files) && files[gone].Removed; gone++ {
		if err := s.remove(files[gone].Name); err != nil { // a crash may have left it
			return err
		}
	}
	total, newest := int64(0), files[len(files)-1].Until
	for _, f := range files[gone:] {
		total += f.Size
	}
	first := gone
	for ; gone < len(files)-1; gone++ {
		old := s.settings.Keep > 0 && newest-files[gone].Until > s.settings.Keep.Milliseconds()
		if !old && (s.settings.KeepMiB == 0 || total <= int64(s.settings.KeepMiB)<<20) {
			break
		}
		total -= files[gone].Size
	}
	if gone == first {
		return nil
	}
	next := s.manifest
	next.Files = append([]File(nil), files[max(0, first-1):]...)
	for i := range next.Files[:gone-max(0, first-1)] {
		next.Files[i].Removed = true
	}
	if err := next.write(s.dir); err != nil {
		return err
	}
	s.manifest = next
	for _, f := range files[first:gone] {
		if err := s.remove(f.Name); err != nil {
			return err
		}
	}
	return nil
}

func (s *sink) remove(name string) error {
	if err := os.Remove(filepath.Join(s.dir, name)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}
