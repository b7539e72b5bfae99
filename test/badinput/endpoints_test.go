//go:build slow

package badinput_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/test/payments/dev"
)

// canary is in what is sent, and must not be in the log.
const canary = "4929123456781234"

// Requests to every endpoint of the channel beside transfers, against the binary: the right answer, nothing started,
// nothing personal in the log.
func TestEndpointsThatRefuse(t *testing.T) {
	t.Parallel()
	p := dev.Start(t, "")
	gsma := `{"amount":"10.50","currency":"USD","type":"transfer","debitParty":[{"key":"msisdn","value":"27710101999"}],"creditParty":[{"key":"msisdn","value":"27713803912"}]}`
	request := func(old, new string) string { return strings.Replace(gsma, old, new, 1) }
	for i, c := range []struct {
		path, body string
		status     int
		want       []string
	}{
		{"/channel/transactionRequest", with(`"10.50"`, `"-1"`), 400, []string{"NegativeValue", "amount.amount"}},
		{"/channel/transactionRequest", with("MSISDN", canary), 400, []string{"FormatError", "payer.partyIdInfo.partyIdType"}},
		{"/channel/collection", `{"payer":[],"amount":{"amount":"1","currency":"USD"}}`, 400, []string{"MandatoryValueNotSupplied", `"payer"`}},
		{"/channel/collection", `{"payer":[{"key":"MSISDN","value":"27710101999"},{"key":"` + canary + `","value":"1"}],"amount":{"amount":"1","currency":"USD"}}`, 400, []string{"payer.key"}},
		{"/channel/gsma/deposit", gsma, 501, []string{"no flow for gsma-deposit is configured for tenant greenbank"}},
		{"/channel/gsma/transfer", request(`"10.50"`, `"0"`), 400, []string{"NegativeValue", `"amount"`}},
		{"/channel/gsma/transfer", request(`27713803912`, `27710101999`), 400, []string{"SamePartiesError"}},
		{"/channel/gsma/transfer", request(`"key":"msisdn"`, `"key":"`+canary+`"`), 400, []string{"debitParty.key"}},
		{"/channel/gsma/deposit", request(`"type":"transfer",`, ``), 400, []string{"MandatoryValueNotSupplied", `"type"`}},
		{"/channel/gsma/transaction", gsma, 400, []string{"MandatoryValueNotSupplied", "subType"}},
		{"/channel/partyRegistration", `{"accountId":"","idType":"MSISDN","idValue":"` + canary + canary + `"}`, 400, []string{"accountId", "idValue"}},
		{"/accounts/validate/passport/" + canary, `{"customData":[{"key":"currency","value":"USD"}]}`, 400, []string{"idName"}},
		{"/channel/transaction/" + canary + "/resolve", `{}`, 404, []string{"TransactionIdNotFound"}},
		{"/channel/job/resolve", `{"incident":{"key":4,"jobKey":5,"newRetries":1}}`, 404, []string{"IdNotFound", "incident.key"}},
		{"/channel/workflow/resolve", `{"incident":{"key":4}}`, 404, []string{"IdNotFound", "incident.key"}},
		{"/channel/workflow/4/cancel", ``, 404, []string{"IdNotFound"}},
		{"/channel/workflow/" + canary + "1234/cancel", ``, 400, []string{"FormatError"}},
	} {
		id := fmt.Sprint("refused-", i)
		a := p.Ask(http.MethodPost, c.path, c.body, headers(id, "")...)
		if c.status == http.StatusNotFound && a.Status == http.StatusAccepted { // an operator's action outlasted its request
			testkit.Eventually(t, "an action ends within its request", func() bool {
				a = p.Ask(http.MethodPost, c.path, c.body, headers(id, "")...)
				return a.Status != http.StatusAccepted
			})
		}
		expectProblem(t, c.path+" "+c.body, a, c.status, c.want...)
		for _, kind := range []string{"transfers", "transactionsReq"} {
			if shown := p.Ask(http.MethodGet, "/channel/txnState/"+id, "", "Platform-TenantId: "+dev.PayerBank, "requestType: "+kind); shown.Status != http.StatusNotFound {
				t.Errorf("%s %s: after the refusal it is there: %d %s", c.path, c.body, shown.Status, shown.Body)
			}
		}
	}
	expectUntouched(t, p)
	expectPayment(t, p, "after all")
	for _, personal := range []string{canary, dev.Payer, dev.Payee} {
		if strings.Contains(p.Log(), personal) {
			t.Errorf("the log has %s", personal)
		}
	}
}
