package ledgertest

import (
	"bytes"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams/amstest"
	"github.com/payhub/payhub/internal/platform/freeport"
)

// ErrNoPostgres says that this machine has no PostgreSQL server to start.
var ErrNoPostgres = errors.New("no PostgreSQL server is installed (apt-get install postgresql), or none that may be started here")

// Postgres is a PostgreSQL server on loopback that belongs to a test.
type Postgres struct {
	folder string
	port   int
	server *exec.Cmd
	owner  *syscall.Credential
	admin  *sql.DB
	next   atomic.Int64
}

var testSettings = []string{"-c", "fsync=off", "-c", "max_connections=200", "-c", "shared_buffers=32MB"}

// StartPostgres starts a server of its own in a folder that Stop removes. The error is ErrNoPostgres when there is none.
func StartPostgres(ctx context.Context) (*Postgres, error) {
	return startPostgres(ctx, memoryDisk(), testSettings...)
}

// StartDurablePostgres is like StartPostgres, with the server's default settings and with its files below a folder.
func StartDurablePostgres(ctx context.Context, parent string) (*Postgres, error) {
	return startPostgres(ctx, parent)
}

// PID returns the id of the server's main process.
func (p *Postgres) PID() int { return p.server.Process.Pid }

func startPostgres(ctx context.Context, parent string, settings ...string) (*Postgres, error) {
	initdb, server := program("initdb"), program("postgres")
	if initdb == "" || server == "" {
		return nil, ErrNoPostgres
	}
	folder, err := os.MkdirTemp(parent, "payhub-postgres-")
	if err != nil {
		return nil, err
	}
	p := &Postgres{folder: folder}
	if err := p.start(ctx, initdb, server, settings); err != nil {
		return nil, errors.Join(err, p.Stop())
	}
	return p, nil
}

// PostgresFor starts a server that ends with the test, which is skipped, and says so, where there is none.
func PostgresFor(t testing.TB) *Postgres {
	t.Helper()
	p, err := StartPostgres(t.Context())
	if errors.Is(err, ErrNoPostgres) {
		t.Skip(err)
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := p.Stop(); err != nil {
			t.Error(err)
		}
	})
	return p
}

// program finds a program of the server: on the PATH or where Debian puts it.
func program(name string) string {
	found, _ := filepath.Glob("/usr/lib/postgresql/*/bin/" + name)
	if len(found) > 0 {
		return found[len(found)-1]
	}
	path, _ := exec.LookPath(name)
	return path
}

func (p *Postgres) start(ctx context.Context, initdb, server string, settings []string) error {
	if err := p.own(); err != nil {
		return err
	}
	if err := p.createData(ctx, initdb); err != nil {
		return err
	}
	return p.serve(ctx, server, settings)
}

// serve starts the server on its data folder and a free port.
func (p *Postgres) serve(ctx context.Context, server string, settings []string) error {
	data := filepath.Join(p.folder, "data")
	port, err := freeport.Port()
	if err != nil {
		return err
	}
	p.port = port
	p.server = p.command(context.WithoutCancel(ctx), server, "-D", data, "-h", "127.0.0.1", "-p", strconv.Itoa(port), "-k", "")
	p.server.Args = append(p.server.Args, settings...)
	var log bytes.Buffer
	p.server.Stdout, p.server.Stderr = &log, &log
	if err := p.server.Start(); err != nil {
		return err
	}
	if p.admin, err = sql.Open("pgx", p.URL("")); err != nil {
		return err
	}
	for deadline := time.Now().Add(30 * time.Second); ; time.Sleep(50 * time.Millisecond) {
		if err := p.admin.PingContext(ctx); err == nil {
			return nil
		} else if time.Now().After(deadline) {
			return fmt.Errorf("the server is not there after 30 s: %w", err)
		}
	}
}

// own gives the folder to a user that PostgreSQL runs as: it refuses to be root.
func (p *Postgres) own() error {
	if os.Getuid() != 0 {
		return nil
	}
	for _, name := range []string{"postgres", "nobody"} {
		found, err := user.Lookup(name)
		if err != nil {
			continue
		}
		uid, err := strconv.Atoi(found.Uid)
		gid, err2 := strconv.Atoi(found.Gid)
		if err := errors.Join(err, err2); err != nil {
			return err
		}
		p.owner = &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}
		return os.Chown(p.folder, uid, gid)
	}
	return ErrNoPostgres
}

func (p *Postgres) command(ctx context.Context, name string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Dir = p.folder
	cmd.Env = append(os.Environ(), "HOME="+p.folder, "LC_ALL=C")
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: p.owner}
	return cmd
}

// URL is the address of books of their own: a schema of the server's database. An empty name is the server's own schema.
func (p *Postgres) URL(schema string) string {
	address := fmt.Sprintf("postgres://payhub@127.0.0.1:%d/postgres?sslmode=disable", p.port)
	if schema != "" {
		address += "&search_path=" + schema
	}
	return address
}

// Schema makes an empty schema and gives its address.
func (p *Postgres) Schema(ctx context.Context) (string, error) {
	name := fmt.Sprintf("books_%d", p.next.Add(1))
	_, err := p.admin.ExecContext(ctx, "CREATE SCHEMA "+name)
	return p.URL(name), err
}

// Stop ends the server and removes its folder.
func (p *Postgres) Stop() error {
	var all error
	if p.admin != nil {
		all = p.admin.Close()
	}
	if p.server != nil && p.server.Process != nil && p.server.ProcessState == nil { // Kill may have ended it
		all = errors.Join(all, p.server.Process.Signal(syscall.SIGQUIT)) // at once; nothing in it is needed
		_ = p.server.Wait()                                              // it says that it was told to
	}
	return errors.Join(all, os.RemoveAll(p.folder))
}

// New is the amstest.Factory of ledgers on this server.
func (p *Postgres) New() (amstest.Subject, error) {
	address, err := p.Schema(context.Background())
	if err != nil {
		return nil, err
	}
	s := &Subject{address: address}
	s.now.Store(time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC).UnixMilli())
	return s, s.open()
}

// Break ends every connection that books have, as a server that fails over does.
func (p *Postgres) Break(ctx context.Context) error {
	_, err := p.admin.ExecContext(ctx, `SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE pid <> pg_backend_pid() AND datname IS NOT NULL`)
	return err
}
