package testkit

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// CopyRunning copies a folder that is in use, as a kill would leave it. A copy that overlaps a background write could be a state
// that never existed, so it starts over until no file has changed meanwhile.
func CopyRunning(t T, to, from string) {
	t.Helper()
	Succeeds(t, "a consistent copy of "+from, func() error {
		before, err := listing(from)
		if err := errors.Join(err, os.RemoveAll(to), os.CopyFS(to, os.DirFS(from))); err != nil {
			return err
		}
		if after, err := listing(from); err != nil || after != before {
			return errors.Join(errors.New("files changed meanwhile"), err)
		}
		return nil
	})
}

func listing(dir string) (string, error) {
	var list strings.Builder
	err := filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error {
		if err == nil {
			fmt.Fprintln(&list, path, info.Size(), info.ModTime().UnixNano())
		}
		return err
	})
	return list.String(), err
}
