package install

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// Write puts files into a folder that is empty or does not exist, so that it never replaces a key. Only the folder's owner can enter it.
func Write(dir string, files map[string][]byte) error {
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if len(entries) > 0 {
		return fmt.Errorf("%s is not empty, so nothing was written", dir)
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	if err := os.Chmod(dir, 0o700); err != nil {
		return err
	}
	for name, content := range files {
		folder, file := filepath.Split(dir + "/" + name)
		if err := os.MkdirAll(folder, 0o700); err != nil {
			return err
		}
		if file == "" {
			continue
		}
		if err := writeFile(folder+file, content); err != nil {
			return err
		}
	}
	return nil
}

func writeFile(name string, content []byte) error {
	mode := fs.FileMode(0o600)
	switch {
	case strings.HasSuffix(name, ".sh"):
		mode = 0o700
	case strings.HasSuffix(name, ".sql"): // PostgreSQL's container reads it as another user
		mode = 0o644
	}
	if err := os.WriteFile(name, content, mode); err != nil {
		return err
	}
	return os.Chmod(name, mode) // whatever the umask
}
