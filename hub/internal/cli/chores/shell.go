package chores

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// The files of an installation that read its backups.
const (
	identityFile  = "offline/backup-key.txt"
	publicKeyFile = "audit.pub"
)

// shell runs programs in the installation's folder.
type shell struct {
	kit.Terminal
	dir string
}

// command returns a program whose output goes to standard error. It inherits that file, so a process that it leaves running outlives
// this one.
func (s shell) command(ctx context.Context, name string, args ...string) *exec.Cmd {
	c := exec.CommandContext(ctx, name, args...)
	c.Dir, c.Env, c.Stdout, c.Stderr = s.dir, slices.Clip(s.Environ), s.Err, s.Err
	c.Cancel = func() error { return c.Process.Signal(syscall.SIGTERM) } // Helm then marks its release as failed, and not as pending.
	return c
}

// run names the program in its error, but not the arguments, which may have a password. The program has printed the cause.
func run(c *exec.Cmd) error {
	if err := c.Run(); err != nil {
		return fmt.Errorf("%s has failed: %w", c.Args[0], err)
	}
	return nil
}

func runInto(out io.Writer, c *exec.Cmd) error {
	c.Stdout = out
	return run(c)
}

func (s shell) checkKeys() error {
	for _, name := range []string{identityFile, publicKeyFile} {
		if !exists(filepath.Join(s.dir, name)) {
			return fmt.Errorf("%s is missing: put it back", name)
		}
	}
	return nil
}

// quote returns words as a shell reads them.
func quote(words ...string) string {
	var quoted []string
	for _, word := range words {
		quoted = append(quoted, "'"+strings.ReplaceAll(word, "'", `'\''`)+"'")
	}
	return strings.Join(quoted, " ")
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
