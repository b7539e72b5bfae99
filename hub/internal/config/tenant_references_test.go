package config

import (
	"maps"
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

func TestPinsAreSplitFromFlows(t *testing.T) {
	flows, pins, err := Tenant{
		ID: "a", Flows: map[string]string{"payout": "out-{dfspid}@3", "refund": "back@v1.2", "collection": "in"},
	}.BoundFlows()
	wantFlows := map[string]string{"payout": "out-{dfspid}", "refund": "back", "collection": "in"}
	if err != nil || !maps.Equal(flows, wantFlows) || !maps.Equal(pins, map[string]string{"out-a": "3", "back": "v1.2"}) {
		t.Errorf("got %v, %v, %v", flows, pins, err)
	}
	for _, wrong := range []string{"x@", "x@0", "x@-1", "x-{scheme}@1", "pay@2", "pay"} {
		if _, _, err := (Tenant{Flows: map[string]string{"payout": "pay@1", "refund": wrong}}).BoundFlows(); err == nil {
			t.Errorf("%s is accepted", wrong)
		}
	}
}
