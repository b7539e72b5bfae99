package ledgertest

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"
)

// Kill ends the server at once, as a crash does; its data stay. Start starts it again, at the same address.
func (p *Postgres) Kill() error {
	if err := p.server.Process.Signal(syscall.SIGQUIT); err != nil {
		return err
	}
	_ = p.server.Wait() // it says that it was told to
	return nil
}

// Start starts the server after Kill, and returns when it answers.
func (p *Postgres) Start(ctx context.Context) error {
	again := p.command(context.WithoutCancel(ctx), p.server.Path, p.server.Args[1:]...)
	if err := again.Start(); err != nil {
		return err
	}
	p.server = again
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
		if err := p.admin.PingContext(ctx); err == nil {
			return nil
		} else if time.Now().After(deadline) {
			return fmt.Errorf("the server is not there after a minute: %w", err)
		}
	}
}

// Exec runs a statement as the server's owner.
func (p *Postgres) Exec(ctx context.Context, text string) error {
	_, err := p.admin.ExecContext(ctx, text)
	return err
}

// BackUp copies the server's files, for which it restarts the server. restore restarts it on that copy, and can be called once.
func (p *Postgres) BackUp(t testing.TB) (restore func()) {
	data, backup := filepath.Join(p.folder, "data"), filepath.Join(p.folder, "backup")
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	must(p.Kill())
	must(p.command(t.Context(), "cp", "-a", data, backup).Run())
	must(p.Start(t.Context()))
	return func() {
		must(p.Kill())
		must(os.RemoveAll(data))
		must(os.Rename(backup, data))
		must(p.Start(t.Context()))
	}
}
