package install

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/payhub/payhub/internal/platform/atomicfile"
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

func modeOf(name string) fs.FileMode {
	switch {
	case strings.HasSuffix(name, ".sh"):
		return 0o700
	case strings.HasSuffix(name, ".sql"): // PostgreSQL's container reads it as another user
		return 0o644
	}
	return 0o600
}

func writeFile(name string, content []byte) error {
	if err := os.WriteFile(name, content, modeOf(name)); err != nil {
		return err
	}
	return os.Chmod(name, modeOf(name)) // whatever the umask
}

// Replace writes a file atomically and durably. If root replaces one, its owner and mode stay, so that a node can still read it.
func Replace(name string, content []byte) error {
	staged, mode := name+".new", modeOf(name)
	if err := atomicfile.Write(staged, content); err != nil {
		return err
	}
	defer os.Remove(staged)
	if old, err := os.Stat(name); err == nil && os.Geteuid() == 0 {
		owner := old.Sys().(*syscall.Stat_t)
		if err := os.Chown(staged, int(owner.Uid), int(owner.Gid)); err != nil {
			return err
		}
		mode = old.Mode().Perm()
	}
	if err := os.Chmod(staged, mode); err != nil {
		return err
	}
	if err := os.Rename(staged, name); err != nil {
		return err
	}
	folder, err := os.Open(filepath.Dir(name))
	if err != nil {
		return err
	}
	return errors.Join(folder.Sync(), folder.Close())
}
