package cli

import (
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/connect/systems"
	"github.com/payhub/payhub/hub/internal/server"
)

type closingSystem struct {
	ams.System
	closed *int
}

func (s closingSystem) Close() error {
	*s.closed++
	return nil
}

func TestRegisteredPartsGetTypedSettings(t *testing.T) {
	type settings struct {
		URL    string        `koanf:"url"`
		Limits time.Duration `koanf:"limits"` // the built-in kinds have this key with another type
	}
	var got []settings
	closed := 0
	t.Setenv("PAYHUB_SECRET_URL", "hidden")
	defer server.Register(server.WithAccountSystem("acme", func(_ systems.Tenant, s settings) (ams.System, error) {
		got = append(got, s)
		return closingSystem{closed: &closed}, nil
	}), server.WithConnector("acme", server.Settings[settings]{}, func(_ *server.Host, s settings) ([]sdk.Handler, error) {
		got = append(got, s)
		return nil, nil
	}))()
	check := func(system, connector string) result {
		return payhub(nil, "config", "show", "--hub.tenants", "[{id: a, accountSystem: {"+system+"}}]", "--connectors.custom", "[{"+connector+"}]")
	}
	const good = `kind: acme, url: "{{secrets.URL}}", limits: 5s`
	want := settings{"hidden", 5 * time.Second}
	if r := check(good, good); r.code != 0 || len(got) != 2 || got[0] != want || got[1] != want || closed != 1 || strings.Contains(r.out, "hidden") || strings.Contains(r.out, "limits: 5s") {
		t.Errorf("got %v, closed %d times: %+v", got, closed, r)
	}
	for _, c := range [][3]string{
		{"kind: acme, ulr: x", good, "unknown key ulr (the nearest is url)"},
		{good, "kind: acme, limits: 5", "limits must be a duration"},
		{"kind: acne", good, "must be ledger, fineract, blnk, http, acme"},
		{good, "kind: acne", `"acne", which is unknown`},
		{good, "kind: notify", "notify is built in"},
		{good, "kind: gsma", "gsma is built in: use a tenant's gsma"},
		{"kind: http", good, "without a url"},
		{"kind: http, url: 'http://127.0.0.1:1', tls: {ca: ca.crt}", good, "must begin with https://"},
		{"kind: blnk, url: 'http://127.0.0.1:1', holds: debit", good, "only the kind http"},
	} {
		if r := check(c[0], c[1]); r.code != kit.ExitUsage || !strings.Contains(r.err, c[2]) {
			t.Errorf("%q: %+v", c, r)
		}
	}
}

func TestKeysOfBuiltInAccountSystemsIgnoreLetterCase(t *testing.T) {
	tenants := "[{id: a, accountsystem: {Kind: fineract, URL: 'http://127.0.0.1:1', tenant: default, user: u, password: 1234, timezone: UTC}}]"
	if r := payhub(nil, "config", "show", "--hub.tenants", tenants); r.code != 0 {
		t.Error(r.err)
	}
}
