package ledgertest

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/platform/freeport"
)

// PgBouncerFor starts a PgBouncer in front of the server, which ends with the test. settings are lines of pgbouncer.ini. The result
// turns an address of the server into the same one behind PgBouncer.
func (p *Postgres) PgBouncerFor(t testing.TB, settings ...string) (pooled func(address string) string) {
	t.Helper()
	path, err := exec.LookPath("pgbouncer")
	if err != nil {
		path, err = exec.LookPath("/usr/sbin/pgbouncer")
	}
	if err != nil && os.Getenv("CI") == "true" {
		t.Fatal("PgBouncer is not installed, although make setup-test installs it")
	}
	if err != nil {
		t.Skip("PgBouncer is not installed (apt-get install pgbouncer)")
	}
	port, err := freeport.Port()
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(p.folder, fmt.Sprintf("pgbouncer-%d.ini", port))
	content := fmt.Sprintf("[databases]\npostgres = host=127.0.0.1 port=%d user=payhub\n"+
		"[pgbouncer]\nlisten_addr = 127.0.0.1\nlisten_port = %d\nunix_socket_dir =\nauth_type = any\n%s\n",
		p.port, port, strings.Join(settings, "\n"))
	if err := os.WriteFile(file, []byte(content), 0o644); err != nil {
		t.Fatal(err)
	}
	pooler := p.command(context.Background(), path, file)
	if err := pooler.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = pooler.Process.Kill() // it has no data
		_ = pooler.Wait()
	})
	direct, listening := fmt.Sprintf("127.0.0.1:%d", p.port), fmt.Sprintf("127.0.0.1:%d", port)
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(10 * time.Millisecond) {
		conn, err := net.Dial("tcp", listening)
		if err == nil {
			_ = conn.Close() // nothing was sent
			return func(address string) string { return strings.Replace(address, direct, listening, 1) }
		}
		if time.Now().After(deadline) {
			t.Fatalf("PgBouncer does not listen after a minute: %v", err)
		}
	}
}
