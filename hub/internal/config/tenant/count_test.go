package tenant

import "testing"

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
		if err := CheckCount(c.count, c.inForce); (err == nil) != c.accepted {
			t.Errorf("%+v: %v", c, err)
		}
	}
}
