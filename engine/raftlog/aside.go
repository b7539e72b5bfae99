package raftlog

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// MoveAside moves everything that a node which is not running has in its data folder into a new
// folder in it, whose name is returned: damaged data is kept to be looked at, and the node starts as
// a new generation that gets everything from the others. A node that is alone needs its backup.
func MoveAside(data string) (to string, err error) {
	lock, err := lockFile(data)
	if err != nil {
		return "", err
	}
	defer lock.Close()
	if to, err = asideFolder(data); err != nil {
		return "", err
	}
	// The identity goes first: what is left without it is never taken for the node it was.
	for _, name := range []string{"node.json", "log", "partitions"} {
		err := os.Rename(filepath.Join(data, name), filepath.Join(to, name))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return "", fmt.Errorf("raftlog: move damaged data aside: %w", err)
		}
		if err := (Disk{}).SyncDir(data); err != nil {
			return "", err
		}
	}
	return to, nil
}

// CheckUnused fails if a node runs in a data folder, or if this user could not lock it. It creates nothing.
func CheckUnused(data string) error {
	if _, err := os.Stat(filepath.Join(data, "LOCK")); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	lock, err := lockFile(data)
	if err != nil {
		return err
	}
	return lock.Close()
}

// MovePartitionAside is Forget for a damaged copy: its state is kept in a new folder in the data folder, whose name is returned.
func (n *Node) MovePartitionAside(partition uint16) (to string, err error) {
	if to, err = asideFolder(n.data); err != nil {
		return "", err
	}
	err = os.Rename(n.partitionDir(partition), filepath.Join(to, fmt.Sprint("partition-", partition)))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", fmt.Errorf("raftlog: move damaged data aside: %w", err)
	}
	if err := (Disk{}).SyncDir(filepath.Dir(n.partitionDir(partition))); err != nil {
		return "", err
	}
	return to, n.Forget(partition)
}

// asideFolder makes the first of the folders damaged-1, damaged-2 … that is not there yet.
func asideFolder(data string) (string, error) {
	for i := 1; ; i++ {
		to := filepath.Join(data, fmt.Sprintf("damaged-%d", i))
		if err := os.Mkdir(to, 0o755); err == nil {
			return to, nil
		} else if !errors.Is(err, fs.ErrExist) {
			return "", fmt.Errorf("raftlog: move damaged data aside: %w", err)
		}
	}
}
