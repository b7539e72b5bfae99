package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/payhub/payhub/hub/internal/cli/kit"
)

func TestConfigShowRejectsWhatAStartRejects(t *testing.T) {
	dir := t.TempDir()
	data := filepath.Join(dir, "data")
	for _, c := range []struct{ flag, value, want string }{
		{"exporters", "[{kind: kafak}]", "no exporter of the kind"},
		{"exporters", "[{kind: file, dri: audit}]", "unknown key dri"},
		{"operations.fourEyes", "refunds", "there is no action"},
		{"operations.source", "kafka", "operations.source is kafka"},
		{"tracing.endpoint", "localhost:4318", "tracing.endpoint"},
		{"backup.store", "ftp://127.0.0.1/backups", "backup.store"},
		{"backup.recipients", "age1", "backup.recipients"},
		{"gateway.security.mode", "oidc", "oidc.issuer"},
		{"hub.peers", "[{name: b, url: nowhere}]", "hub.peers"},
		{"hub.tenants", "green bank", "an id has 1 to 31"},
		{"hub.tenants", "[{id: a, defaultPayee: b}]", "default payee"},
		{"hub.tenants", "[{id: a, flows: {payment: x}}]", "not a known purpose"},
		{"hub.tenants", "[{id: a, accountSystem: {kind: fineract, url: 'http://127.0.0.1:1', timeZone: Nowhere}}]", "timeZone"},
		{"hub.tenants", "[{id: a, mpesa: {url: 'http://127.0.0.1:1'}}]", "hub.tenants: a"},
		{"hub.tenants", "[{id: a, signature: {mode: jws, key: " + dir + "/none.pem}}]", "signature.key"},
		{"hub.tenants", "[{id: a, scheme: mojaloop, mojaloop: {hub: 'http://127.0.0.1:1', unsigned: true, secret: short}}]", "at least 32 bytes"},
		{"connectors.http.certificates", "[{host: a.test, ca: " + dir + "/none.pem}]", "none.pem"},
	} {
		args := []string{"config", "show", "--engine.data", data, "--scheme-listen", "127.0.0.1:0"}
		if strings.HasPrefix(c.flag, "backup.") {
			args = append(args, "--backup.store", dir, "--backup.interval", "0s", "--backup.archive", "none", "--backup.recipients", "[]")
		}
		r := payhub(nil, append(args, "--"+c.flag, c.value)...)
		if r.code != kit.ExitUsage || !strings.Contains(r.err, c.want) {
			t.Errorf("--%s %s: exit code %d, %q; want %q", c.flag, c.value, r.code, r.err, c.want)
		}
	}
	r := payhub(nil, "config", "show", "--engine.data", data, "--scheme-listen", "127.0.0.1:0", "--hub.tenants",
		"[{id: a, scheme: mojaloop, mojaloop: {hub: 'http://127.0.0.1:1', unsigned: true}, signature: {mode: jws, key: "+dir+"/mounted/a.pem}}]")
	if r.code != 0 || !strings.Contains(r.err, "a start on this machine would fail") {
		t.Errorf("a file of another machine: exit code %d, %q", r.code, r.err)
	}
	if _, err := os.Stat(data); err == nil {
		t.Error("config show created the data folder")
	}
}
