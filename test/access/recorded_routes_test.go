//go:build integration || slow

package access

import (
	"fmt"
	"maps"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"

	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// unrecorded matches the routes that need no access record of their own although they have a writing method: lookups, simulators, and
// /v2, whose commands are recorded as RPCs and have tests of their own.
var unrecorded = regexp.MustCompile(`^POST /(accounts/validate/|v1/payments/check$|api/v1/lint$)|^/sim/|^(\w+ )?/v2/`)

// startAudited exports and masks as payhub init does.
func startAudited(t *testing.T, flags ...string) (h *hub, dir string) {
	dir = t.TempDir()
	audited := []string{"--exporters", "[{kind: file, dir: " + dir + ", payments: true}]"}
	return start(t, newProvider(t), append(audited, flags...)...), dir
}

// downloads returns the routes for which the operations API describes a file, except those that have no data of payments.
func (h *hub) downloads() (patterns []string) {
	described, err := openapi3.NewLoader().LoadFromData([]byte(h.as("viewer", "GET /api/v1/openapi.yaml", "").body))
	h.must(err)
	withoutData := []string{"/api/v1/batches/template.csv", "/api/v1/definitions/{key}/xml", "/api/v1/events"}
	for path, item := range described.Paths.Map() {
		for method, operation := range item.Operations() {
			success := operation.Responses.Value("200")
			if success == nil || slices.Contains(withoutData, path) {
				continue
			}
			for mediaType := range success.Value.Content {
				if mediaType != "application/json" {
					patterns = append(patterns, method+" "+path)
				}
			}
		}
	}
	return patterns
}

func TestEveryChangeAndDownloadIsRecordedWithItsActor(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h, dir := startAudited(t)
		send := func(request, body string) response {
			return h.send(http.DefaultClient, h.HTTP, request, body,
				"Authorization", h.tokenOfEveryRole(), "Platform-TenantId", "greenbank", "Idempotency-Key", "recorded")
		}
		var records []string
		expect := func(pattern, query string) {
			request := requestFor(pattern)
			send(request+query, "?")
			what := strings.ReplaceAll(regexp.QuoteMeta(request), "/1", `/(1|\*\*\*)`)
			records = append(records, `"who":"root","via":"token","what":"`+what+`","remote":"[^"]+","outcome":"completed","status":"\d+"`)
		}
		for _, pattern := range slices.Sorted(maps.Keys(auth.HTTPRules)) {
			exempt := auth.HTTPRules[pattern].Public() || readsOnly.MatchString(pattern) || unrecorded.MatchString(pattern)
			if !exempt && !slices.Contains(auth.Starts, pattern) {
				expect(pattern, "")
			}
		}
		downloads := h.downloads()
		if !slices.Contains(downloads, "GET /api/v1/batch/detail") {
			t.Fatalf("the downloads are only %v", downloads)
		}
		for _, pattern := range append(downloads, "GET /v1/batches/{id}/result.csv") {
			expect(pattern, "?command=download")
		}
		h.want(http.StatusCreated, send("POST /v1/payments", orderToBlue("1")))
		h.pay("through the channel")
		h.want(http.StatusCreated, h.keyOf("greenbank", "payroll")("POST /v1/batches", batchToBlue(""), "Idempotency-Key", "batch"))
		webhook := h.want(http.StatusCreated, send("POST /v1/webhooks", `{"url":"`+hubtest.NewServer(t, http.NotFoundHandler()).URL+`"}`))
		h.as("worker", "POST /v2/process-instances/2251799813685249/cancellation", "{}")
		h.wantExported(dir, append(records,
			`"createdBy":"token:root"`, `"createdBy":"token:green-client"`, `"createdBy":"key:payroll"`,
			"webhook "+webhook.field("id"), `"who":"worker","via":"token","what":"[^"]*CancelProcessInstance"`)...)
	})
}

func TestRecordsOfKeysRolesAndSettingsShowWhatChanged(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h, dir := startAudited(t)
		h.apikey("create", "seller", "--tenant", "greenbank", "--account", "MSISDN/"+greenPhone, "--read-only", "--owner", "ada@bank.example")
		content, err := os.ReadFile(h.keyFile())
		h.must(err)
		h.must(os.WriteFile(h.keyFile(), []byte(strings.Replace(string(content), "MSISDN/"+greenPhone, "ACCOUNT_ID/green-shop", 1)), 0o600))
		const change = `{"reason":"test","document":"hub.tenants: [greenbank, bluebank, {id: redbank, clients: [eve@red.example]}]"}`
		h.want(http.StatusOK, h.as("administrator", "POST /api/v1/settings", change))
		h.wantExported(dir,
			`of seller added".*\+ owner is \\"ada@bank.example.*\+ readOnly is true.*"accountsAdded":\[{"partyIdType":"MSISDN"`,
			`of seller changed".*"accountsRemoved":\[{"partyIdType":"MSISDN".*"accountsAdded":\[{"partyIdType":"ACCOUNT_ID"`,
			`"what":"roles at start".*\+ group green-viewer is viewer for the tenants \[\\"greenbank`,
			`"who":"administrator","via":"action","what":"settings version 1 applied.*\+ redbank.clients\[0\] is \\"eve@red.example`)
		if strings.Contains(h.exported(dir)+h.log.String(), greenPhone) {
			t.Error("the stream or the log has the phone number of a key's account")
		}
	})
}

func batchToBlue(more string) string {
	return fmt.Sprintf(`{"payments":[%s]%s}`, orderToBlue("2"), more)
}
