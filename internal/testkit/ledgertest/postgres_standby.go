package ledgertest

import (
	"os"
	"path/filepath"
	"testing"
)

// StandbyFor starts a synchronous standby that ends with the test. It restarts p, whose commits then wait for that standby.
func (p *Postgres) StandbyFor(t testing.TB) *Postgres {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	folder, err := os.MkdirTemp(filepath.Dir(p.folder), "payhub-standby-")
	must(err)
	standby := &Postgres{folder: folder}
	t.Cleanup(func() {
		if err := standby.Stop(); err != nil {
			t.Error(err)
		}
	})
	must(standby.own())
	backup := standby.command(t.Context(), program("pg_basebackup"), "-d", p.URL(""), "-D", "data", "-R", "-N", "-c", "fast")
	if text, err := backup.CombinedOutput(); err != nil {
		t.Fatalf("pg_basebackup: %v: %s", err, text)
	}
	must(p.Exec(t.Context(), `ALTER SYSTEM SET synchronous_standby_names = '*'`))
	must(p.Kill()) // a reload would take effect at an unknown time
	must(p.Start(t.Context()))
	must(standby.serve(t.Context(), p.server.Path, testSettings))
	return standby
}
