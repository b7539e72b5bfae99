package tenant

import (
	"strings"
	"testing"

	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/internal/platform/failure"
)

func TestTenantsBeyondTheLimitCanStayButNotGrow(t *testing.T) {
	for _, c := range []struct {
		count, inForce int
		accepted       bool
	}{
		{maxTenants, 2, true},
		{maxTenants + 1, maxTenants, false},
		{maxTenants + 5, maxTenants + 5, true},
		{maxTenants + 4, maxTenants + 5, true},
		{maxTenants + 6, maxTenants + 5, false},
	} {
		if err := checkTenantCount(c.count, c.inForce); (err == nil) != c.accepted {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

func TestANodeDoesNotStartWithTooManyTenants(t *testing.T) {
	var c config.Loaded
	c.Hub.Tenants = make([]tenant.Tenant, maxTenants+1)
	if err := run(t.Context(), Options{Config: &c}, nil); !failure.IsUsage(err) || !strings.Contains(err.Error(), "at most 1000") {
		t.Errorf("got %v", err)
	}
}
