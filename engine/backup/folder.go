package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Folder is a store in a folder, which all nodes of a cluster share. An object is a file, written
// beside its place and moved there when it is safe on the disk.
type Folder string

// unfinished begins the names of files that are being written.
const unfinished = ".unfinished-"

// String is the path.
func (f Folder) String() string { return string(f) }

// path is the file of an object.
func (f Folder) path(name string) (string, error) {
	local := filepath.FromSlash(name)
	if !filepath.IsLocal(local) {
		return "", fmt.Errorf("%q is not an object name", name)
	}
	return filepath.Join(string(f), local), nil
}

// Put implements Store.
func (f Folder) Put(ctx context.Context, name string, content io.ReadSeeker, size int64) error {
	return f.call(ctx, name, func(w *watchdog) error { return f.put(name, &watchedUpload{content: content, watchdog: w}, size) })
}

func (f Folder) put(name string, content io.Reader, size int64) error {
	path, err := f.path(name)
	if err != nil {
		return err
	}
	out, err := createBeside(path)
	if err != nil {
		return err
	}
	written, err := copyAndSync(out, content)
	if err == nil && written != size {
		err = fmt.Errorf("%s has %d bytes instead of %d", name, written, size)
	}
	if e := out.Close(); err == nil {
		err = e
	}
	if err == nil {
		err = os.Rename(out.Name(), path)
	}
	if err != nil {
		os.Remove(out.Name()) //nolint:errcheck // the error before counts
		return err
	}
	return syncFolder(filepath.Dir(path))
}

// createBeside makes a file in a folder, which Delete may just be removing because it is empty.
func createBeside(path string) (out *os.File, err error) {
	for range 100 {
		if err = makeFolders(filepath.Dir(path)); err == nil {
			out, err = os.CreateTemp(filepath.Dir(path), unfinished)
		}
		if !errors.Is(err, fs.ErrNotExist) {
			break
		}
	}
	return out, err
}

// progressStep is the most bytes that one sync writes. A single sync of a large file on a slow mount would look like a stall.
const progressStep = 4 << 20

func copyAndSync(out *os.File, content io.Reader) (written int64, err error) {
	for {
		n, err := io.Copy(out, io.LimitReader(content, progressStep))
		written += n
		if err == nil {
			err = out.Sync()
		}
		if err != nil || n < progressStep {
			return written, err
		}
	}
}

// makeFolders makes a folder and those above it that are missing, so that they outlive a crash.
func makeFolders(dir string) error {
	if _, err := os.Stat(dir); err == nil || !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	parent := filepath.Dir(dir)
	if err := makeFolders(parent); err != nil {
		return err
	}
	if err := os.Mkdir(dir, 0o755); err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	return syncFolder(parent)
}

func syncFolder(dir string) error {
	d, err := os.Open(dir)
	if err != nil {
		return err
	}
	defer d.Close()
	return d.Sync()
}

// Get implements Store.
func (f Folder) Get(ctx context.Context, name string) (io.ReadCloser, error) {
	path, err := f.path(name)
	if err != nil {
		return nil, err
	}
	// If an abandoned call still opens the file, the garbage collector closes it.
	in, err := callFiles(ctx, f, name, func(*watchdog) (*os.File, error) { return os.Open(path) })
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%s: %w", name, ErrNotFound)
	}
	if err != nil {
		return nil, err
	}
	return &folderReader{ctx: ctx, folder: f, name: name, file: in}, nil
}

// List implements Store.
func (f Folder) List(ctx context.Context, prefix string) (names []string, err error) {
	return callFiles(ctx, f, prefix, func(w *watchdog) ([]string, error) { return f.list(w, prefix) })
}

func (f Folder) list(w *watchdog, prefix string) (names []string, err error) {
	// Only the folder that the prefix names is walked: a store holds many files.
	dir := filepath.Join(string(f), filepath.FromSlash(prefix[:strings.LastIndexByte(prefix, '/')+1]))
	err = filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrNotExist) { // removed meanwhile, or nothing is there yet
			return nil
		}
		if err != nil || d.IsDir() || strings.HasPrefix(d.Name(), unfinished) {
			return errors.Join(err, w.renew())
		}
		relative, err := filepath.Rel(string(f), path)
		if err != nil {
			return err
		}
		if name := filepath.ToSlash(relative); strings.HasPrefix(name, prefix) {
			names = append(names, name)
		}
		return w.renew()
	})
	slices.Sort(names)
	return names, err
}

// Folders implements Store.
func (f Folder) Folders(ctx context.Context) (names []string, err error) {
	entries, err := callFiles(ctx, f, "", func(*watchdog) ([]os.DirEntry, error) { return os.ReadDir(string(f)) })
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, e := range entries {
		if e.IsDir() {
			names = append(names, e.Name())
		}
	}
	return names, err
}

// Delete implements Store. Folders that become empty go too.
func (f Folder) Delete(ctx context.Context, name string) error {
	return f.call(ctx, name, func(*watchdog) error { return f.delete(name) })
}

func (f Folder) delete(name string) error {
	path, err := f.path(name)
	if err != nil {
		return err
	}
	if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	for dir := filepath.Dir(path); dir != string(f); dir = filepath.Dir(dir) {
		if os.Remove(dir) != nil { // it is not empty
			return syncExisting(dir)
		}
	}
	return syncExisting(string(f))
}

// syncExisting makes a removal safe, unless the folder went meanwhile too.
func syncExisting(dir string) error {
	if err := syncFolder(dir); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}
