package mojaloop

import (
	"net/http"
	"strings"
	"testing"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// A payment that was given up and paid after all is not REJECTED: the payee would ask for the money once more.
func TestAPaymentThatSucceededLateIsNotRejected(t *testing.T) {
	late, settled := map[string]any{"inbound": map[string]any{"outcome": "late"}}, map[string]any{"book": map[string]any{"outcome": "done"}}
	reversed := map[string]any{"decision": map[string]any{"action": "refund"}, "reversal": map[string]any{"outcome": "done"}}
	for name, c := range map[string]struct {
		message, settling map[string]any
		want              string
	}{
		"nothing came":                     {nil, nil, "REJECTED"},
		"nobody has decided yet":           {late, nil, "PENDING"},
		"the payer was debited after all":  {late, settled, "COMPLETED"},
		"the scheme was asked, and booked": {nil, settled, "COMPLETED"},
		"the credit was reversed":          {late, reversed, "REJECTED"},
	} {
		b := newBench(t, nil)
		payment := sdk.OnceKey{Tenant: "bluebank", API: apiTransfer, Key: anID}
		b.log.views[payment] = sdk.InstanceView{Ended: true, EndedAt: noon, Variables: []byte(
			`{"payeeLookup":{"fspId":"greenbank"},"hold":{"outcome":"done"},"credit":{"outcome":"rejected","code":"TIMEOUT"},"release":{"outcome":"done"}}`)}
		for api, variables := range map[string]map[string]any{contract.APILate: c.message, contract.APILateSettled: c.settling} {
			if variables != nil {
				b.log.set(sdk.OnceKey{Tenant: "bluebank", API: api, Key: anID}, variables)
			}
		}
		b.ask("GET", "/transactions/"+anID, "", nil)
		if sent := b.hub.sent(); len(sent) != 1 || !strings.Contains(sent[0], `"transactionState":"`+c.want+`"`) {
			t.Errorf("%s: sent %v, want %s", name, sent, c.want)
		}
	}
}

// A payment that was stopped with its money held may still be made, until the hold is released.
func TestACancelledPaymentIsRejectedOnceItsHoldIsReleased(t *testing.T) {
	for release, want := range map[string]string{"unknown": "PENDING", "done": "REJECTED"} {
		b := newBench(t, nil)
		b.log.views[sdk.OnceKey{Tenant: "bluebank", API: apiTransfer, Key: anID}] = sdk.InstanceView{
			Ended: true, EndedAt: noon, Variables: []byte(`{"payeeLookup":{"fspId":"greenbank"},"hold":{"outcome":"done"}}`),
		}
		b.log.set(sdk.OnceKey{Tenant: "bluebank", API: contract.APIHoldCheck, Key: contract.Key(anID, contract.OpHold)},
			map[string]any{"payment": map[string]any{"outcome": "rejected"}, "release": map[string]any{"outcome": release}})
		b.ask("GET", "/transactions/"+anID, "", nil)
		if sent := b.hub.sent(); len(sent) != 1 || !strings.Contains(sent[0], `"transactionState":"`+want+`"`) {
			t.Errorf("the release is %s: sent %v, want %s", release, sent, want)
		}
	}
}

// The institution of a payee who has asked for money is told what became of the payment, and nobody else is.
func TestThePayeesInstitutionAsksForAPayment(t *testing.T) {
	for name, c := range map[string]struct {
		knows  map[string]any
		source string
		want   string
	}{
		"on its way":    {map[string]any{}, "greenbank", ` {"transactionState":"PENDING"}`},
		"paid":          {map[string]any{"credit": map[string]any{"outcome": "done"}, "book": map[string]any{"outcome": "done"}}, "greenbank", ` {"transactionState":"COMPLETED"}`},
		"failed":        {map[string]any{"hold": map[string]any{"outcome": "rejected", "code": "INSUFFICIENT_FUNDS"}}, "greenbank", ` {"transactionState":"REJECTED"}`},
		"another one's": {map[string]any{}, "evilbank", `/error {"errorInformation":{"errorCode":"3207"`},
	} {
		b := newBench(t, nil)
		c.knows["payeeLookup"] = map[string]any{"fspId": "greenbank"}
		b.log.set(sdk.OnceKey{Tenant: "bluebank", API: apiTransfer, Key: anID}, c.knows)
		w := b.ask("GET", "/transactions/"+anID, "", func(h http.Header) { h.Set(fspiop.HeaderSource, c.source) })
		if sent := b.hub.sent(); w.Code != http.StatusAccepted || len(sent) != 1 || !strings.HasPrefix(sent[0], "PUT /transactions/"+anID+c.want) {
			t.Errorf("%s: answered %d, sent %v", name, w.Code, sent)
		}
	}
}
