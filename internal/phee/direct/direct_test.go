package direct

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"github.com/payhub/payhub/flows/contract"
)

// with returns the variables of a start that has a channelRequest.
func with(request, variables string) string {
	quoted, _ := json.Marshal(request) // a string
	return `{"transactionId":"t-1","channelRequest":` + string(quoted) + variables + `}`
}

const (
	parties = `"payer":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"1"}},` +
		`"payee":{"partyIdInfo":{"partyIdType":"ACCOUNTID","partyIdentifier":"2"}}`
	request = `{` + parties + `,"amount":{"amount":"10.50","currency":"KES"}}`
	paybill = `{"payer":[{"partyIdType":"MSISDN","partyIdIdentifier":"1"}],"payee":[{"partyIdType":"ACCOUNTID","partyIdIdentifier":"2"}],` +
		`"amount":"10.50","currency":"KES"}`
)

func TestEveryFormOfTheChannelGivesTheSameTerms(t *testing.T) {
	want := Start{
		TransactionID: "t-1", Payer: contract.Party{Type: "MSISDN", ID: "1"}, Payee: contract.Party{Type: "ACCOUNTID", ID: "2"},
		Amount: contract.Amount{Value: "10.50", Currency: "KES"},
	}
	for name, variables := range map[string]string{
		"transfer":       with(request, `,"amount":{"amount":10.50,"currency":"KES"},"clientCorrelationId":null`),
		"collection":     with(request, `,"amount":"10.50","currency":"KES"`),
		"request to pay": with(request, ""),
		"paybill":        with(paybill, `,"amount":"10.50"`),
		"the hub's own": `{"transactionId":"t-1","payer":{"partyIdType":"MSISDN","partyIdentifier":"1"},` +
			`"payee":{"partyIdType":"ACCOUNTID","partyIdentifier":"2"},"amount":{"amount":"10.50","currency":"KES"}}`,
	} {
		got, err := Read(variables)
		if got.variables = nil; err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %+v, %v", name, got, err)
		}
	}
}

func TestAStartThatIsNoClearPaymentIsRejected(t *testing.T) {
	for variables, want := range map[string]string{
		"":                      "needs the variable transactionId",
		"[]":                    "not a JSON object",
		`{"transactionId":"t"}`: "positive amount",
		with("?", ""):           "must be a JSON object in a string",
		with(strings.Replace(request, "10.50", "-1", 1), ""):    "positive amount",
		with(request, `,"amount":"11"`):                         "differs",
		with(request, `,"amount":"10.50","currency":"USD"`):     "differs",
		with(request, `,"Credit":{"outcome":"done"}`):           "variable Credit",
		with(request, `,"paymentHooks":[]`):                     "variable paymentHooks",
		with(request, `,"originalTransactionId":"another one"`): "variable originalTransactionId",
	} {
		if _, err := Read(variables); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", variables, err, want)
		}
	}
}

func TestTheChannelsVariablesWinOverTheHubs(t *testing.T) {
	start, _ := Read(with(request, `,"amount":"10.50","batchId":null`))
	got, err := start.Variables(map[string]any{"amount": start.Amount, "timer": "PT45S"})
	if err != nil || string(got["amount"]) != `"10.50"` || string(got["timer"]) != `"PT45S"` {
		t.Errorf("%s, %v", got, err)
	}
}
