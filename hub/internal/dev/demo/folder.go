package demo

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/payhub/payhub/internal/platform/atomicfile"
)

// markFile marks a data folder as a demo's. It has the JSON of the work, which is null until the hub is filled.
const markFile = "demo.json"

// Owns reports whether a data folder is that of a demo.
func Owns(folder string) bool {
	_, err := os.Stat(filepath.Join(folder, markFile))
	return err == nil
}

// claimFolder marks a folder that is missing or empty. It rejects any other that is not a demo's.
func claimFolder(folder string) error {
	if Owns(folder) {
		return nil
	}
	entries, err := os.ReadDir(folder)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if len(entries) > 0 {
		return fmt.Errorf("the data folder %s is not empty, and is not that of a demo", folder)
	}
	if err := os.MkdirAll(folder, 0o700); err != nil {
		return err
	}
	return writeWork(folder, nil)
}

// readWork returns nil if the hub has not been filled.
func readWork(folder string) (left *work, err error) {
	text, err := os.ReadFile(filepath.Join(folder, markFile))
	if errors.Is(err, fs.ErrNotExist) { // A purge has emptied the folder.
		return nil, nil
	}
	if err == nil {
		err = json.Unmarshal(text, &left)
	}
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", markFile, err)
	}
	return left, nil
}

func writeWork(folder string, left *work) error {
	text, _ := json.Marshal(left) // strings cannot fail
	return atomicfile.Write(filepath.Join(folder, markFile), append(text, '\n'))
}
