package validator

import (
	"reflect"
	"strconv"
	"strings"
	"testing"

	"github.com/payhub/payhub/hub/internal/config"
)

type acmeSettings struct {
	Port int `koanf:"port"`
}

func load(tenants string, isDev bool, environ ...string) (*config.Loaded, error) {
	acme := map[string]reflect.Type{"acme": reflect.TypeFor[acmeSettings]()}
	return config.Load(config.Sources{
		Environ: append(environ, "PAYHUB_HUB_TENANTS="+tenants), Simulators: isDev,
		Validate: func(c *config.Loaded) error { return Tenants(c, config.Kinds{AccountSystems: acme, Rails: acme}) },
	})
}

func TestRulesThatDependOnTheNodeOrItsBinary(t *testing.T) {
	const gateway, anyRole = "[gateway]", "[engine, gateway, hub, connectors]"
	for _, c := range []struct {
		settings, roles string
		isDev           bool
		want            string
	}{
		{"scheme: mojaloop", anyRole, false, "must be the scheme's address"},
		{"scheme: mojaloop", anyRole, false, "scheme.listen is empty"},
		{"clients: [green]", anyRole, false, "hub.tenants (from environment PAYHUB_HUB_TENANTS): tenant \"greenbank\": it has clients"},
		{"scheme: mojaloop", anyRole, true, ""},
		{"routes: [{rails: [simrail]}]", anyRole, false, "is no rail"},
		{"routes: [{rails: [simrail]}]", anyRole, true, ""},
		{"rails: [{id: r, kind: simulated}]", anyRole, false, "is unknown"},
		{"rails: [{id: r, kind: simulated}]", anyRole, true, ""},
		{"rails: [{id: r, kind: other}]", gateway, false, ""},
		{"rails: [{id: r, kind: acme, port: many}]", anyRole, false, "port must be a whole number"},
		{`rails: [{id: r, kind: acme, port: "{{secrets.PORT}}"}]`, anyRole, false, ""},
		{"accountSystem: {kind: acme, port: 1}", anyRole, false, ""},
		{"accountSystem: {kind: acme, prot: 1}", anyRole, false, "unknown key prot"},
	} {
		_, err := load("[{id: greenbank, "+c.settings+"}]", c.isDev, "PAYHUB_ROLES="+c.roles)
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

func TestOnlyStoredSettingsMayHaveTooManyTenants(t *testing.T) {
	var ids []string
	var stored config.Document
	for i := range 1001 {
		ids = append(ids, "bank"+strconv.Itoa(i))
		stored = append(stored, map[string]any{"id": ids[i]})
	}
	if _, err := load(strings.Join(ids, ","), false); err == nil || !strings.Contains(err.Error(), "at most 1000") {
		t.Errorf("a file: %v", err)
	}
	node, err := load("greenbank", false)
	if err == nil {
		_, err = node.WithDocument(stored)
	}
	if err != nil {
		t.Errorf("stored settings: %v", err)
	}
}
