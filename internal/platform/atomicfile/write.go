// Package atomicfile replaces small files so that whatever happens, a crash or the loss of power too, leaves the old
// content or the new one, whole.
package atomicfile

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// Suffix is what the name of a file ends with that a crash may leave behind; the next Write replaces it.
const Suffix = ".tmp"

// Write replaces the content of a file, or makes the file, readable for its owner alone. When it returns nil the content
// is on the disk, and so is its name; at an error the file is as it was, unless the error is of syncing the folder: then
// the new content is there and may be the old one again after a loss of power. A file has one writer at a time.
func Write(name string, content []byte) error { return replace(system{}, name, content) }

// disk is what a file is written to.
type disk interface {
	create(name string) (file, error)
	rename(from, to string) error
	remove(name string) error
	syncFolder(name string) error
}

// file is one that is being written.
type file interface {
	Write(content []byte) (int, error)
	Sync() error
	Close() error
}

func replace(d disk, name string, content []byte) error {
	temporary := name + Suffix
	err := fill(d, temporary, content)
	if err == nil {
		err = d.rename(temporary, name)
	}
	if err != nil {
		return errors.Join(fmt.Errorf("replace %s: %w", name, err), removed(d.remove(temporary)))
	}
	if err := d.syncFolder(filepath.Dir(name)); err != nil {
		return fmt.Errorf("replace %s: %w", name, err)
	}
	return nil
}

// fill writes a file whose content is on the disk when it has a name that counts.
func fill(d disk, name string, content []byte) error {
	f, err := d.create(name)
	if err != nil {
		return err
	}
	if _, err = f.Write(content); err == nil {
		err = f.Sync()
	}
	return errors.Join(err, f.Close())
}

// removed is the error of removing what need not have been made.
func removed(err error) error {
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	return err
}

// system is the real disk.
type system struct{}

func (system) create(name string) (file, error) {
	return os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
}
func (system) rename(from, to string) error { return os.Rename(from, to) }
func (system) remove(name string) error     { return os.Remove(name) }

func (system) syncFolder(name string) error {
	d, err := os.Open(name)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}
