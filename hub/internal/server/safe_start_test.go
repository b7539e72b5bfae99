package server

import (
	"strings"
	"testing"

	"github.com/payhub/payhub/hub/internal/config"
)

func TestAServerNamesTheLinesThatItLacks(t *testing.T) {
	const (
		tenant  = "PAYHUB_HUB_TENANTS=[greenbank];"
		trusted = "PAYHUB_GATEWAY_SECURITY_MODE=none;"
		mtls    = "PAYHUB_GATEWAY_SECURITY_MODE=mtls;PAYHUB_GATEWAY_SECURITY_CERT=c;PAYHUB_GATEWAY_SECURITY_KEY=k;PAYHUB_GATEWAY_SECURITY_CA=a;"
	)
	for environ, want := range map[string]string{
		"PAYHUB_ROLES=engine,gateway":                                                  "",
		tenant + "PAYHUB_AUDIT_WAIVED=true":                                            "gateway.security.mode is not set",
		tenant + trusted + "PAYHUB_AUDIT_WAIVED=true":                                  "",
		tenant + trusted + "PAYHUB_EXPORTERS=[]":                                       "no exporter writes the audit stream",
		tenant + trusted + "PAYHUB_EXPORTERS=[{kind: file}]":                           "",
		tenant + trusted + "PAYHUB_EXPORTERS=[{kind: file, filter: {include: [JOB]}}]": "no exporter writes the audit stream",
		mtls + "PAYHUB_LOG_LEVEL=info":                                                 "gateway.security.roles is empty",
		mtls + "PAYHUB_OPERATIONS_OPERATORS=ada":                                       "",
	} {
		loaded, err := config.Load(config.Sources{Environ: strings.Split(environ, ";")})
		if err != nil {
			t.Fatal(err)
		}
		if err := checkSafeStart(t.Context(), loaded); (err == nil) != (want == "") || err != nil && !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%s: %v, want %q", environ, err, want)
		}
	}
}
