package cli

import (
	"strings"
	"testing"

	"github.com/payhub/payhub/hub/internal/cli/kit"
)

func TestWrongAccessSettingsAreNamed(t *testing.T) {
	const oidc = "mode=oidc oidc.issuer=https://idp.test oidc.audience=payhub "
	for settings, want := range map[string]string{
		"roles=[{role:\tviewer,\tgroups:\t[a]}]":                        "would have no effect",
		"mode=oidc oidc.issuer=http://idp.test":                         "must be an https URL",
		"mode=oidc oidc.issuer=https://idp.test":                        "oidc.audience is empty",
		oidc + "oidc.deviceClientId=payhub":                             "an ID token would pass",
		oidc + "oidc.clientId=console":                                  "oidc.sessionKey needs",
		oidc + "roles=[{role:\tboss,\tgroups:\t[a]}]":                   `no role "boss"`,
		oidc + "roles=[{role:\tviewer}]":                                "neither certificates nor groups",
		oidc + "roles=[{role:\tviewer,\tgroups:\t[a],\ttenant:\t[b]}]":  "tenant",
		oidc + "roles=[{role:\tworker,\tgroups:\t[a],\ttenants:\t[b]}]": "cannot be limited to tenants",
		oidc + "apiKeys=keys.json":                                      "keys.json",
	} {
		args := []string{"config", "show"}
		for setting := range strings.SplitSeq(settings, " ") {
			args = append(args, "--gateway.security."+strings.ReplaceAll(setting, "\t", " "))
		}
		if r := payhub(nil, args...); r.code != kit.ExitUsage || !strings.Contains(r.err, want) {
			t.Errorf("%s: exit code %d, %q; want %q", settings, r.code, r.err, want)
		}
	}
}
