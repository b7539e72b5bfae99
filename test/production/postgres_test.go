//go:build slow

package production

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"syscall"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/payhub/payhub/internal/platform/freeport"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/ledgertest"
)

const postgresPassword = "s3cret $canary"

// postgres is a server with a password and the default durability, both of which ledgertest's lacks.
type postgres struct {
	t        *testing.T
	bin, dir string
	port     int
	owner    *syscall.Credential
	server   *exec.Cmd
}

func startPostgres(t *testing.T) *postgres {
	found, _ := filepath.Glob("/usr/lib/postgresql/*/bin/initdb") // the pattern is valid
	if path, err := exec.LookPath("initdb"); err == nil {
		found = append([]string{path}, found...)
	}
	if len(found) == 0 {
		t.Skip(ledgertest.ErrNoPostgres)
	}
	dir, err := os.MkdirTemp("", "payhub-postgres") // another user cannot enter t.TempDir
	must(t, err)
	p := &postgres{t: t, bin: filepath.Dir(found[len(found)-1]), dir: dir}
	t.Cleanup(func() {
		p.stop()
		must(t, os.RemoveAll(dir))
	})
	if os.Getuid() == 0 { // PostgreSQL refuses to run as root
		nobody, err := user.Lookup("nobody")
		must(t, err)
		uid, _ := strconv.Atoi(nobody.Uid) // ids are numbers on Unix
		gid, _ := strconv.Atoi(nobody.Gid)
		p.owner = &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}
		must(t, os.Chown(dir, uid, gid))
	}
	p.port, err = freeport.Port()
	must(t, err)
	must(t, os.WriteFile(filepath.Join(dir, "password"), []byte(postgresPassword), 0o644))
	p.run(p.bin+"/initdb", "-D", "primary", "-U", "payhub", "-A", "scram-sha-256", "--pwfile", "password", "-E", "UTF8", "--locale=C", "-N")
	p.start("primary")
	return p
}

func (p *postgres) command(program string, args ...string) *exec.Cmd {
	c := exec.Command(program, args...)
	c.Dir, c.Env, c.SysProcAttr = p.dir, []string{"HOME=" + p.dir, "LC_ALL=C"}, &syscall.SysProcAttr{Credential: p.owner}
	return c
}

func (p *postgres) run(program string, args ...string) {
	p.t.Helper()
	if out, err := p.command(program, args...).CombinedOutput(); err != nil {
		p.t.Fatalf("%s: %v: %s", program, err, out)
	}
}

// start serves one of the data folders.
func (p *postgres) start(data string) {
	p.server = p.command(p.bin+"/postgres", "-D", data, "-h", "127.0.0.1", "-p",
		strconv.Itoa(p.port), "-k", p.dir, "-c", "shared_buffers=32MB")
	must(p.t, p.server.Start())
	testkit.Succeeds(p.t, "PostgreSQL accepts connections", func() error { return p.exec("SELECT 1") })
}

func (p *postgres) stop() {
	if p.server != nil {
		must(p.t, p.server.Process.Signal(syscall.SIGINT))
		_ = p.server.Wait() // a failed shutdown shows at the next start
		p.server = nil
	}
}

func (p *postgres) url() string {
	return fmt.Sprintf("postgres://payhub:s3cret%%20$canary@127.0.0.1:%d/postgres?sslmode=disable", p.port)
}

func (p *postgres) exec(statements string) error {
	conn, err := pgx.Connect(p.t.Context(), p.url())
	if err != nil {
		return err
	}
	defer conn.Close(context.Background())
	_, err = conn.Exec(p.t.Context(), statements)
	return err
}
