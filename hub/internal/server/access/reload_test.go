package access

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/internal/auth"
)

func TestRolesAndClientsChangeWithoutARestart(t *testing.T) {
	operator := []config.RoleBinding{{Role: "operator", Certificates: []string{"ada"}}}
	c := &config.Config{Gateway: config.Gateway{Security: config.Security{Mode: "mtls", Roles: operator}}}
	a, err := Open(c, Options{Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	may := func(action auth.Action, tenant string) bool {
		return a.Guard.Policy().Certificate("ada").Check(action, auth.Resource{Tenant: tenant}) == nil
	}
	for _, step := range []struct {
		name             string
		roles            []config.RoleBinding
		invalid, mayRead bool
	}{
		{name: "an invalid role changes nothing", roles: []config.RoleBinding{{Role: "king"}}, invalid: true, mayRead: true},
		{name: "the last role is removed"},
		{name: "it is given back", roles: operator, mayRead: true},
	} {
		if err := a.SetRoles(step.roles); (err != nil) != step.invalid || may(auth.Read, "") != step.mayRead {
			t.Errorf("%s: error %v, may read: %t", step.name, err, may(auth.Read, ""))
		}
	}
	a.SetTenants([]tenant.Tenant{{ID: "redbank", Clients: []string{"ada"}}})
	if !may(auth.Pay, "redbank") {
		t.Error("the client of a new tenant may not pay")
	}
}

func TestAChangeOfRolesIsRecordedAsItsDifference(t *testing.T) {
	roles := []config.RoleBinding{{Role: "viewer"}, {Role: "approver", Certificates: []string{"grace"}}}
	for n := range 100 {
		roles[0].Certificates = append(roles[0].Certificates, fmt.Sprint("support-", n))
	}
	var log strings.Builder
	c := &config.Config{Gateway: config.Gateway{Security: config.Security{Mode: "mtls", Roles: roles}}}
	a, err := Open(c, Options{Log: slog.New(slog.NewTextHandler(&log, nil))})
	if err == nil {
		err = a.SetRoles([]config.RoleBinding{roles[0], {Role: "approver", Certificates: []string{"eve"}}})
	}
	if want := `"- certificate grace is approver; + certificate eve is approver"`; err != nil || !strings.Contains(log.String(), want) {
		t.Errorf("the log has %s (%v)", log.String(), err)
	}
}
