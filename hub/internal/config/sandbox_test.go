package config

import (
	"slices"
	"strings"
	"testing"
)

const withLogin = "PAYHUB_GATEWAY_SECURITY_MODE=oidc PAYHUB_GATEWAY_SECURITY_CERT=c PAYHUB_GATEWAY_SECURITY_KEY=k "

func TestOnlyASandboxSkipsApprovalsAndTheListOfHosts(t *testing.T) {
	for _, c := range []struct {
		environ                  string
		isDev, approves, isLocal bool
	}{
		{environ: "", approves: true},
		{environ: "PAYHUB_OPERATIONS_FOUR_EYES=none"},
		{environ: "", isDev: true, isLocal: true},
		{environ: withLogin + "PAYHUB_HTTP_LISTEN=0.0.0.0:8080", isDev: true, approves: true},
	} {
		l, err := Load(Sources{Environ: strings.Fields(c.environ), Simulators: c.isDev})
		if err != nil {
			t.Fatal(err)
		}
		approves := slices.Contains(l.Operations.FourEyes, "refund") && slices.Contains(l.Operations.FourEyes, "engine")
		if approves != c.approves || (len(l.ModelHosts()) > 0) != c.isLocal || slices.Contains(l.Operations.FourEyes, "revoke-key") {
			t.Errorf("%+v has the approvals %q and the hosts %q", c, l.Operations.FourEyes, l.ModelHosts())
		}
	}
}

func TestASecretAloneDoesNotProtectTheTrafficBetweenNodes(t *testing.T) {
	const cluster = withLogin + "PAYHUB_ENGINE_CLUSTER_SIZE=3 PAYHUB_OPERATIONS_STORE=none PAYHUB_NODE_LISTEN=0.0.0.0:26501 "
	for environ, isValid := range map[string]bool{
		"PAYHUB_ENGINE_SECRET=s":                                    false,
		"PAYHUB_NODE_ENCRYPTED_NETWORK=true":                        false,
		"PAYHUB_ENGINE_SECRET=s PAYHUB_NODE_ENCRYPTED_NETWORK=true": true,
	} {
		_, err := Load(Sources{Environ: strings.Fields(cluster + environ)})
		if (err == nil) != isValid || err != nil && !strings.Contains(err.Error(), "node.encryptedNetwork: true") {
			t.Errorf("%s: %v", environ, err)
		}
	}
}
