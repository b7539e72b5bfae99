package backups

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/payhub/payhub/internal/platform/retry"
)

// lockSteps lets one step of a restore at a time use a node's data folder. A step on another machine outlives the command that has
// started it, and would otherwise run beside its own repetition. The lock also proves that a replay's work folder there is abandoned.
func (b *backupClient) lockSteps(ctx context.Context, data string) (unlock func() error, err error) {
	folder, err := os.Open(data)
	if errors.Is(err, fs.ErrNotExist) {
		return func() error { return nil }, nil
	}
	if err != nil {
		return nil, err
	}
	lock := func() error { return syscall.Flock(int(folder.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) }
	if err = lock(); errors.Is(err, syscall.EWOULDBLOCK) {
		fmt.Fprintln(b.App.Err, "waiting for another step of a restore, which uses", data)
	}
	for errors.Is(err, syscall.EWOULDBLOCK) && retry.Sleep(ctx, time.Second) {
		err = lock()
	}
	if err == nil {
		err = removeReplayFolders(data)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("lock %s: %w", data, err), folder.Close())
	}
	return folder.Close, nil
}

func removeReplayFolders(data string) error {
	abandoned, err := fs.Glob(os.DirFS(data), replayFolders)
	for _, name := range abandoned {
		err = errors.Join(err, os.RemoveAll(filepath.Join(data, name)))
	}
	return err
}
