package backups

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/payhub/payhub/hub/internal/durability/restore"
)

// keptFiles lists the keys and ledgers of an old data folder.
func keptFiles(oldData string) (names []string, err error) {
	entries, err := os.ReadDir(oldData)
	if err != nil {
		return nil, err
	}
	for _, entry := range entries {
		matches := func(pattern string) bool {
			matched, _ := filepath.Match(pattern, entry.Name()) // the patterns are valid
			return matched
		}
		if slices.ContainsFunc(restore.KeptFiles, matches) {
			names = append(names, entry.Name())
		}
	}
	return names, nil
}

// copyFiles copies files of one folder into another, durably and for their owner only.
func copyFiles(names []string, from, to string) error {
	for _, name := range names {
		if err := copyPrivateFile(filepath.Join(from, name), filepath.Join(to, name)); err != nil {
			return fmt.Errorf("copy %s: %w", name, err)
		}
	}
	folder, err := os.Open(to)
	if err != nil {
		return err
	}
	return errors.Join(folder.Sync(), folder.Close())
}

// copyPrivateFile gives the copy its name only when it is whole.
func copyPrivateFile(from, to string) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	out, err := os.CreateTemp(filepath.Dir(to), "copying-")
	if err != nil {
		return err
	}
	_, err = io.Copy(out, in)
	if err = errors.Join(err, out.Sync(), out.Close()); err != nil {
		return errors.Join(err, os.Remove(out.Name()))
	}
	return os.Rename(out.Name(), to)
}
