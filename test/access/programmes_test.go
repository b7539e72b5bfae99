//go:build integration || slow

package access

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// programmeRequests returns the bodies of the /v1 requests that pay the beneficiary N-1 from greenPhone, by their request lines.
// field and value are added to each request.
func programmeRequests(field, value string) map[string]string {
	order := fmt.Sprintf(`"from":{"type":"MSISDN","id":%q},"to":{"type":"PERSONAL_ID","id":"N-1"},"amount":"1","currency":"USD"`, greenPhone)
	scope := fmt.Sprintf("%q:%q", field, value)
	tomorrow := time.Now().Add(24 * time.Hour).UTC().Format(time.RFC3339)
	file := "request_id,payer_identifier_type,payer_identifier,payee_identifier_type,payee_identifier,amount,currency\n" +
		fmt.Sprintf("1,MSISDN,%s,PERSONAL_ID,N-1,2,USD\n", greenPhone)
	return map[string]string{
		"POST /v1/payments":       fmt.Sprintf(`{%s,%s}`, order, scope),
		"POST /v1/payments/check": fmt.Sprintf(`{%s,%s}`, order, scope),
		"POST /v1/batches":        fmt.Sprintf(`{"payments":[{%s}],"executeAt":%q,%s}`, order, tomorrow, scope),

		"POST /v1/batches/upload?" + field + "=" + value: file,
	}
}

func TestOnlyAKeyThatMayPayFromAProgrammeNamesIt(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		var resolutions atomic.Int64
		adapter := hubtest.NewServer(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			resolutions.Add(1)
			fmt.Fprintf(w, `{"beneficiaries":[{"type":"PERSONAL_ID","id":"N-1","payee":{"type":"MSISDN","id":%q,"institution":"bluebank"}}]}`,
				bluePhone)
		}))
		const tenants = `[{id: greenbank, directory: {url: %q, beneficiaryTypes: [PERSONAL_ID], programs: [` +
			`{id: welfare, account: budget, beneficiaryTypes: [PERSONAL_ID]}, {id: pensions, account: budget}, ` +
			`{id: unfunded, beneficiaryTypes: [ALIAS]}]}}, bluebank, redbank]`
		h := startWith(t, newProvider(t), "--hub.tenants", fmt.Sprintf(tenants, adapter.URL))
		bank := h.keyOf("greenbank", "bank")
		shop := h.keyOf("greenbank", "shop", "--account", "MSISDN/"+greenPhone)
		ministry := h.keyOf("greenbank", "ministry", "--account", "MSISDN/"+greenPhone, "--account", "ACCOUNT_ID/budget")
		sent := 0
		for _, c := range []struct {
			name         string
			caller       func(request, body string, header ...string) response
			field, value string
			// deniedFor is the field that the rejection names. It is empty if the request is allowed.
			deniedFor string
		}{
			{"a key without the programme's account", shop, "program", "welfare", "program"},
			{"a key with the programme's account", ministry, "program", "welfare", ""},
			{"a limited key, and a type of the tenant", shop, "purpose", "SALA", "to.type"},
			{"a limited key, and a type that its programme does not list", ministry, "program", "pensions", "to.type"},
			{"an unlimited key, and a type of the tenant", bank, "purpose", "SALA", ""},
			{"a limited key, and a programme without an account", ministry, "program", "unfunded", "program"},
			{"an unlimited key, and a programme without an account", bank, "program", "unfunded", ""},
			{"a limited key that selects a register", ministry, "registeringInstitution", "health", "registeringInstitution"},
			{"an unlimited key that selects a register", bank, "registeringInstitution", "health", ""},
		} {
			for request, body := range programmeRequests(c.field, c.value) {
				sent++
				header := []string{"Idempotency-Key", fmt.Sprint("key-", sent)}
				if strings.Contains(request, "upload") {
					header = append(header, "Content-Type", "text/csv")
				}
				before := resolutions.Load()
				got := c.caller(request, body, header...)
				resolved := resolutions.Load() > before
				accepted := got.status == http.StatusOK || got.status == http.StatusCreated
				denied := got.status == http.StatusForbidden && strings.Contains(got.body, c.deniedFor)
				if allowed := c.deniedFor == ""; resolved != allowed || accepted != allowed || denied == allowed {
					t.Errorf("%s: %s gets %d %s; the directory got a request: %t", c.name, request, got.status, got.body, resolved)
				}
			}
		}
		for _, request := range []string{"POST /channel/transfer", "POST /batchtransactions"} {
			h.want(http.StatusForbidden, shop(request, transferBody, "X-Program-ID", "welfare"))
		}
	})
}
