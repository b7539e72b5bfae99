//go:build integration || slow

package rails

import (
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

const (
	oneRail       = `rails: [{id: acme, kind: http, url: "https://acme.example"`
	furtherSystem = `accountSystems: [{id: b, kind: http, url: "https://b.example"`
)

// wrongSettings has settings of greenbank, each with a part of its error.
var wrongSettings = map[string]string{
	"scheme: swift":              "must be local, mojaloop",
	"clients: [shop]":            "requires no certificate",
	"country: Kenya":             "two capital letters",
	"defaultPayee: redbank":      "is not a tenant",
	"conflictStatus: 500":        "neither 409 nor 400",
	"times: {answerTime: -1s}":   "answerTime is -1s",
	"fees: {rounding: nearest}":  "fees.rounding",
	"flows: {payment: mine}":     "not a known purpose",
	`flows: {refund: "mine@0"}`:  "write a version from 1 on",
	"suspenseAccounts: {usd: s}": "suspenseAccounts",
	"routes: [{rails: [acme]}]":  "is no rail of tenant greenbank",

	"hooks: {payer: {notification: {decision: d}}}":                 "must name a process",
	`checks: {exchangeRates: [{from: USD, to: KES, min: "2"}]}`:     "checks.exchangeRates",
	"payerLimits: [{period: year, count: 1}]":                       "period must be",
	"grants: [{name: cashback}]":                                    "set process",
	"directory: {programs: [{id: pensions}]}":                       "needs an id, and an account",
	`directory: {url: "https://directory.example"}`:                 "need each other",
	"paymentHubEE: {notifySuccess: true}":                           "no effect without enabled",
	"rails: [{id: acme, kind: http}]":                               "has no url",
	"rails: [{id: acme, kind: pigeon}]":                             `the kind "pigeon" is unknown`,
	"rails: [{id: acme, kind: gsma, urll: true}]":                   "urll",
	`rails: [{id: bluebank, kind: http, url: "https://a.example"}]`: "has the id of a tenant",
	oneRail + ", lowBalance: plenty}]":                              "lowBalance must be",
	oneRail + ", statementRows: {withinDays: 11}}]":                 "withinDays must be",
	oneRail + `, references: {rules: [{match: "(", account: a}]}}]`: "needs a regular expression",

	"accountSystem: {kind: abacus}": "must be ledger, fineract, blnk, http",

	"accountSystem: {kind: blnk}":                                                                         "without a url",
	"accountSystems: [{id: b}]":                                                                           "must be http, fineract or blnk",
	furtherSystem + `, match: "("}]`:                                                                      "no regular expression",
	furtherSystem + "}], collectionKeys: {ID: c}":                                                         "must be default, b",
	furtherSystem + `}], suspenseAccounts: {USD: "b:1"}`:                                                  "must be at accountSystem",
	`accountSystems: [{id: loan, kind: http, url: "https://b.example"}]`:                                  "and none of",
	`accountSystems: [{id: b, kind: blnk, url: "https://b.example", creditOnly: true}]`:                   "only the kind http",
	`accountSystem: {kind: fineract, url: "https://core.example", timeZone: Nowhere}`:                     "must be a time zone",
	`accountSystem: {kind: http, url: "https://b.example", creditOnly: true}, suspenseAccounts: {USD: s}`: "cannot pay that money out",
	"country: KE}, {id: greenbank":                                                                        "occurs twice",
}

// payingScenario pays within the limit of the right settings.
const payingScenario = `settings: payhub.yaml
cases: [{payment: {amount: 1 USD}, expect: {state: COMMITTED}}]`

// verdicts gives a file to config apply, lint and a scenario.
func verdicts(t *testing.T, h *hub, file string) map[string]dev.Result {
	var applied dev.Result
	applied.Code, applied.Out, applied.Err = h.Command("config", "apply", file, "--dry-run")
	scenario := writeFile(t, filepath.Join(filepath.Dir(file), "pay.test.yaml"), payingScenario)
	model := filepath.Join(dev.Root(), "flows", "payment", "payment-checks.bpmn")
	return map[string]dev.Result{
		"config apply": applied,
		"lint":         dev.Run(t, nil, "lint", model, "--settings", file),
		"a scenario":   dev.Run(t, nil, "flow", "test", scenario),
	}
}

func TestEveryReaderOfSettingsGivesTheSameVerdict(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		adapter := hubtest.NewServer(t, http.NotFoundHandler()).URL
		h := startDev(t)
		for _, right := range []string{
			"scheme: local",
			dailyLimit + `, country: KE, fees: {rounding: down, accounts: {USD: fees}}, times: {answerTime: 45s}`,
			acmeAt(adapter) + `, routes: [{prefix: "2547", rails: [acme]}], directory: {programs: [{id: pensions, account: green-1}]}`,
		} {
			file := settingsFile(t, tenantsWith(right))
			startDev(t, "--config", file) // It fails the test unless the hub gets ready.
			for reader, result := range verdicts(t, h, file) {
				if result.Code != 0 {
					t.Errorf("%s rejects %s: %+v", reader, right, result)
				}
			}
		}
		for wrong, want := range wrongSettings {
			file := settingsFile(t, tenantsWith(wrong))
			all := verdicts(t, h, file)
			all["a hub"] = dev.Run(t, nil, append([]string{"dev", "--data", t.TempDir(), "--config", file}, dev.FreePorts()...)...)
			for reader, result := range all {
				if result.Code == 0 || !strings.Contains(result.Err, want) {
					t.Errorf("%s, for %s: %+v, want %q", reader, wrong, result, want)
				}
			}
		}
	})
}
