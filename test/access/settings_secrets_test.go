//go:build integration || slow

package access

import (
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// startWithSecrets returns a function that makes a dry run of one setting of greenbank. Every part of the secret LONG has the mark Zq7x.
func startWithSecrets(t *testing.T) (*hub, func(setting string) response) {
	dir := t.TempDir()
	for name, value := range map[string]string{"LONG": strings.Repeat("Zq7x", 8) + "/\x01" + strings.Repeat("Zq7x", 8), "LIMIT": "250.00"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(value), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	h := start(t, newProvider(t), "--connectors.secrets", dir)
	return h, func(setting string) response {
		document := "hub.tenants: [{id: greenbank, " + strings.ReplaceAll(setting, "$", "{{secrets.LONG}}") + "}, bluebank, redbank]"
		body, err := json.Marshal(map[string]string{"reason": "test", "document": document})
		h.must(err)
		return h.as("administrator", "POST /api/v1/settings?dryRun=true", string(body))
	}
}

const limitByReference = `payerLimits: [{period: day, amount: "{{secrets.LIMIT}}", currency: USD}]`

func TestADryRunQuotesNoSecret(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h, dryRun := startWithSecrets(t)
		for _, setting := range []string{
			`payerLimits: [{period: day, amount: "$", currency: USD}]`,
			`payerLimits: [{period: day, amount: "1", currency: "$"}]`,
			`payerLimits: [{period: day, count: "$"}]`,
			`payerLimits: [{period: day, amount: "{{secrets.{{secrets.LIMIT}}}}$", currency: USD}]`,
			`scheme: "$"`,
			`routes: [{rails: ["$"]}]`,
			`reconciliation: {daily: "02:00", timeZone: "$"}`,
			`accountSystem: {kind: "$"}`,
			`accountSystem: {kind: fineract, url: "http://127.0.0.1:$", user: a, password: "$"}`,
			`accountSystem: {kind: blnk, url: "http://a:$@127.0.0.1"}`,
			`rails: [{id: a, kind: http, url: "$"}]`,
			`rails: [{id: a, kind: http, url: "http://127.0.0.1:1", tls: {ca: "$"}}]`,
		} {
			got := dryRun(setting)
			if got.status != http.StatusUnprocessableEntity || strings.Contains(strings.ToLower(got.body), "zq7x") {
				t.Errorf("%s: %d %s", setting, got.status, got.body)
			}
		}
		if log := h.log.String(); strings.Contains(log, "Zq7x") {
			t.Errorf("the log has the secret: %s", log)
		}
	})
}

func TestAReferenceIsAcceptedOnlyWhereASecretBelongs(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h, dryRun := startWithSecrets(t)
		got := h.want(http.StatusUnprocessableEntity, dryRun(limitByReference))
		if !strings.Contains(got.body, "greenbank.payerLimits[0].amount is not a secret") {
			t.Error(got.body)
		}
		h.want(http.StatusOK, dryRun(`rails: [{id: a, kind: http, url: "http://127.0.0.1:1/{{secrets.LIMIT}}", `+
			`oauth: {tokenUrl: "http://127.0.0.1:1", clientId: "{{secrets.LIMIT}}", clientSecret: "$"}}]`))
	})
}
