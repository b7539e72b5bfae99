//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"path"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func expectResponse(t *testing.T, name string, a dev.Answer, status int, want string) {
	t.Helper()
	if got := fmt.Sprint(a.Header, a.Body); a.Status != status || !strings.Contains(got, want) {
		t.Errorf("%s: got %d %s, want %d with %s", name, a.Status, got, status, want)
	}
}

// The requests have the forms that Mifos Gazelle, OpenG2P and Payment Hub EE's Postman collection use.
func TestTheCallersOfPaymentHubEEAreServed(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{})
		number := func(digits string) string { return strings.Replace(dev.TransferBody("7", "USD"), `"7"`, digits, 1) }
		const row = `[{"requestId":"a","subType":"wages","paymentMode":"closedloop","amount":2,"currency":"USD",` +
			`"debitParty":[{"key":"msisdn","value":"27710101999"}],"creditParty":[{"key":"msisdn","value":"27713803912"}]}]`
		for _, c := range []struct {
			name, path, body string
			status           int
			want             string
		}{
			{"a number", "/channel/transfer", number("12.5"), 200, "transactionId"},
			{"a float's error", "/channel/transfer", number("0.30000000000000004"), 400, "decimal places"},
			{"a slash and a query", "/channel/transfer/?x=1", number("1.0"), 200, "transactionId"},
			{"an unread field", "/channel/transfer", `{"executionDate":"2027-01-25",` + number("4")[1:], 200, "reads them: executionDate"},
			{"rows in JSON", "/batchtransactions/?type=raw", row, 202, "PollingPath"},
		} {
			expectResponse(t, c.name, h.Ask(http.MethodPost, c.path, c.body, asJSON, asGreenbank, "X-CorrelationID: "+h.nextID()), c.status, c.want)
		}
		upload := func(payee string) dev.Answer {
			form := "--b\r\nContent-Disposition: form-data; name=\"data\"; filename=\"cycle.csv\"\r\n\r\n" +
				"id,request_id,payment_mode,payer_identifier_type,payer_identifier,payee_identifier_type,payee_identifier,amount,currency,note\n" +
				"0,r-1,closedloop,msisdn,27710101999,msisdn,27713803912,10,USD,grant\n" +
				"1,r-2,mojaloop,msisdn,27710101999," + payee + ",20,USD,grant\n\r\n--b--\r\n"
			return h.Ask(http.MethodPost, "/batchtransactions", form, "Content-Type: multipart/form-data; boundary=b", "Type: type",
				asGreenbank, "X-CorrelationID: "+h.nextID())
		}
		expectResponse(t, "an account at an unnamed bank", upload("accountid,blue-1"), 400, "payee_dfsp_id is missing")
		time.Sleep(time.Second)
		var created struct{ PollingPath string }
		upload("msisdn,27713803912").JSON(t, &created)
		id := path.Base(created.PollingPath)
		h.expectBooks("green-1 950.50")
		time.Sleep(2 * time.Second)
		for target, want := range map[string]string{
			"/batch/detail?pageSize=1000&batchId=" + id:                   `"clientCorrelationId":"r-2"`,
			"/batch?X-CorrelationID=1&batchId=" + id:                      id,
			"/batches?page=1&size=1&sortedBy=requestFile&sortedOrder=asc": id,
			"/batches/" + id + "/subBatches/bluebank?offset=0&limit=10":   "bluebank",
			"/errorcode/": "errorCode",
		} {
			expectResponse(t, target, h.Ask(http.MethodGet, "/api/v1"+target, "", asGreenbank), 200, want)
		}
	})
}

func TestACollectionHonoursConfirmOrWarnsOfIt(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{tenant: `, flows: {collection: "mobile-{scheme}-collection"}`})
		h.DeployRetiredFlows()
		collect := func(scheme string, confirm bool) dev.Answer {
			body := fmt.Sprintf(`{"payer":[{"key":"MSISDN","value":%q},{"key":"ACCOUNTID","value":"green-shop"}],`+
				`"amount":{"amount":"5","currency":"USD"},"confirm":%t}`, wallet, confirm)
			return h.Ask(http.MethodPost, "/channel/collection", body, asJSON, asGreenbank,
				"X-CorrelationID: "+h.nextID(), "X-Payment-Scheme: "+scheme)
		}
		expectResponse(t, "a misspelt rail", collect("acne", false), 400, "[acme simrail]")
		expectResponse(t, "a flow without legs", collect("mpesa", true), 200, "reads them: confirm")
		status, began := "/channel/transfer/"+h.accepted(collect("acme", true)), time.Now()
		expectResponse(t, "the quote", h.Ask(http.MethodGet, status, "", asGreenbank, "Prefer: wait=8"), 200, `"confirmation"`)
		if time.Since(began) >= 8*time.Second {
			t.Error("the quote came only after the whole wait")
		}
		h.expectSends(0)
		expectResponse(t, "the consent", h.Ask(http.MethodPost, status+"/consent", `{"accept":true}`, asJSON, asGreenbank), 200, "")
		h.expectBooks("green-1 1000.00, green-shop 5.00")
	})
}
