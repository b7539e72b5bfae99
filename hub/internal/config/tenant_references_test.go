package config

import (
	"strings"
	"testing"
)

func TestARoleOfAnUnknownTenantIsRejected(t *testing.T) {
	environ := []string{
		"PAYHUB_GATEWAY_SECURITY_MODE=oidc", "PAYHUB_GATEWAY_SECURITY_ROLES=[{role: viewer, groups: [g], tenants: [grenbank]}]",
	}
	if _, err := Load(Sources{Environ: environ}); err != nil {
		t.Errorf("a gateway without tenants: %v", err)
	}
	_, err := Load(Sources{Environ: append(environ, "PAYHUB_HUB_TENANTS=[greenbank, bluebank]")})
	if err == nil || !strings.Contains(err.Error(), `"grenbank" in entry 1, which is not in hub.tenants (the nearest is greenbank)`) {
		t.Errorf("got %v", err)
	}
}
