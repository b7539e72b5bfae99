package api_test

import (
	"encoding/json"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"

	"github.com/payhub/payhub/engine/enginepb"
)

const (
	fullExpiration = "2126-01-01T00:00:00.000Z"
	someID         = "b0a19ee0-658a-50dc-a248-6862c6c20576"
)

// full are bodies in which every field is there.
var full = map[string]string{
	"/channel/transfer": `{"clientRefId":"ref-7","payer":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"27710101999","partySubIdOrType":"s","fspId":"greenbank"}},
		"payee":{"partyIdInfo":{"partyIdType":"ALIAS","partyIdentifier":"bob","partySubIdOrType":"s","fspId":"bluebank"}},"amountType":"SEND","amount":{"amount":"10.50","currency":"USD"},
		"transactionType":{"scenario":"TRANSFER","subScenario":"x","initiator":"PAYER","initiatorType":"CONSUMER","balanceOfPayments":"123",
		"refundInfo":{"originalTransactionId":"t-1","refundReason":"broken"}},"geoCode":{"latitude":"+45.4215","longitude":"-75.6972"},
		"extensionList":{"extension":[{"key":"a","value":"b"}]},"authenticationType":"","note":"rent","expiration":"` + fullExpiration + `","payerCurrency":"USD","customData":[{"key":"a","value":"b"}]}`,
	"/channel/collection": `{"clientRefId":"ref-7","payer":[{"key":"MSISDN","value":"27710101999"},{"key":"ACCOUNTID","value":"L-1"}],"amount":{"amount":"10.50","currency":"USD"},
		"transactionType":{"scenario":"TRANSFER","subScenario":"x","initiator":"PAYER","initiatorType":"CONSUMER"},"customData":[{"key":"a","value":"b"}]}`,
	"/channel/gsma/transfer": `{"amount":"10.50","currency":"USD","type":"transfer","subType":"x","requestingOrganisationTransactionReference":"ref-7","descriptionText":"rent","requestDate":"2026",
		"debitParty":[{"key":"msisdn","value":"27710101999"}],"creditParty":[{"key":"walletid","value":"w-1"}],"customData":[{"key":"a","value":"b"}]}`,
	"/channel/gsma/transaction": `{"amount":"10.50","currency":"USD","type":"transfer","subType":"x","requestingOrganisationTransactionReference":"ref-7","descriptionText":"rent","requestDate":"2026",
		"payer":[{"partyIdType":"MSISDN","partyIdIdentifier":"27710101999"}],"payee":[{"partyIdType":"ALIAS","partyIdIdentifier":"bob"}],"customData":[{"key":"a","value":"b"}]}`,
	"/channel/partyRegistration":         `{"accountId":"a-1","idType":"MSISDN","idValue":"27710101999"}`,
	"/channel/partyRegistration/bulk":    `{"parties":[{"accountId":"a-1","idType":"MSISDN","idValue":"27710101999"}]}`,
	"/channel/partyRegistration/removal": `{"idType":"MSISDN","idValue":"27710101999"}`,
	"/channel/partyRegistration/holder":  `{"idType":"MSISDN","idValue":"27710101999"}`,
	"/accounts/validate/accountid/a-1": `{"primaryIdentifier":{"key":"accountid","value":"a-1"},"secondaryIdentifier":{"key":"msisdn","value":"27713803912"},
		"customData":[{"key":"amount","value":"10.50"},{"key":"currency","value":"USD"}]}`,
	"/channel/transfer/" + someID + "/refund": `{"amount":{"amount":"4.00","currency":"USD"},"reason":"broken"}`,
}

func init() {
	full["/channel/transactionRequest"] = strings.NewReplacer("greenbank", "bluebank", "bluebank", "greenbank").Replace(full["/channel/transfer"])
	full["/channel/gsma/deposit"] = full["/channel/gsma/transfer"]
}

// canary stands in every text that is put in; it must never be seen in a log.
const canaryText = "4929123456781234"

// withoutNulls takes away the fields that are null: the API treats them as absent, because many writers of JSON send them so.
func withoutNulls(v any) any {
	switch x := v.(type) {
	case map[string]any:
		for k, inner := range x {
			if x[k] = withoutNulls(inner); inner == nil {
				delete(x, k)
			}
		}
	case []any:
		for i, inner := range x {
			x[i] = withoutNulls(inner)
		}
	}
	return v
}

// schemaOf is the schema of the body of a POST.
func schemaOf(t *testing.T, doc *openapi3.T, path string) *openapi3.Schema {
	t.Helper()
	router, err := described()
	if err != nil {
		t.Fatal(err)
	}
	route, _, err := router.FindRoute(httptest.NewRequest("POST", path, nil))
	if err != nil {
		t.Fatal(err)
	}
	return doc.Paths.Value(route.Path).Post.RequestBody.Value.Content["application/json"].Schema.Value
}

// Every header of every endpoint: too long, with a line end, twice with two values. Nothing is started.
func TestEveryHeaderOfEveryEndpoint(t *testing.T) {
	headers := []string{
		"X-BatchID", "X-Registering-Institution-ID", "X-Program-ID", "X-CallbackURL", "X-CorrelationID", "Platform-TenantId",
	}
	more := map[string][]string{
		"/channel/collection": {"X-Payment-Scheme"}, "/channel/gsma/transaction": {"amsName", "X-PayeeDFSP-ID"},
		"/channel/transfer": {"X-PayeeDFSP-ID"}, "/channel/gsma/transfer": {"X-PayeeDFSP-ID"},
	}
	for path, body := range full {
		for _, header := range append(slices.Clone(headers), more[path]...) {
			for what, value := range map[string]string{
				"too long": strings.Repeat("x", 3000), "a control character": canaryText + "\x01", "not UTF-8": canaryText + "\xff", "a strange name": "../../" + canaryText,
			} {
				h := newHub(t)
				got := h.call("POST", path, body, header+": "+value)
				free := what == "a strange name" && !slices.Contains([]string{"X-Payment-Scheme", "amsName", "X-PayeeDFSP-ID", "X-CallbackURL", "Platform-TenantId"}, header)
				if free && got.status != 200 || !free && (got.status != 400 || h.count() != 0) {
					t.Errorf("%s %s %s: %d %s", path, header, what, got.status, got.text)
				}
				if strings.Contains(h.log.String(), canaryText) {
					t.Errorf("%s %s %s: the log has the value", path, header, what)
				}
			}
		}
	}
}

// Mistakes are reported in the order of Payment Hub EE's GSMA checks, whatever the order of the fields.
func TestTheOrderOfMistakes(t *testing.T) {
	parties := `"debitParty":[{"key":"msisdn","value":"27710101999"}],"creditParty":[{"key":"msisdn","value":"27710101999"}]`
	for body, want := range map[string]string{
		`{"amount":"-1","currency":"usd",` + parties + `}`:                   "MandatoryValueNotSupplied", // no type
		`{"amount":"-1","currency":"USD","type":"a b",` + parties + `}`:      "FormatError",
		`{"amount":"-1","currency":"USD","type":"transfer",` + parties + `}`: "NegativeValue",
		`{"amount":"0","currency":"USD","type":"transfer",` + parties + `}`:  "NegativeValue",
		`{"amount":"1","currency":"USD","type":"transfer",` + parties + `}`:  "SamePartiesError",
	} {
		for _, path := range []string{"/channel/gsma/transfer", "/channel/gsma/deposit"} {
			if got := newHub(t).call("POST", path, body); got.status != 400 || got.json["errorCode"] != want {
				t.Errorf("%s %s: %s, want %s", path, body, got.text, want)
			}
		}
	}
}

// The state in a callback is the one that the API answers with.
func TestAStatusForCallbacks(t *testing.T) {
	h := newHub(t)
	e, a := h.engine, newAPI(h.client, h.orders)
	e.once["greenbank\x00transfer\x00t-1"] = &instance{variables: map[string]json.RawMessage{"credit": json.RawMessage(`{"outcome":"unknown"}`)}, state: enginepb.InstanceState_INSTANCE_STATE_ACTIVE}
	s, err := a.Status(t.Context(), "greenbank", "transfer", "t-1")
	text, _ := json.Marshal(s.Answer)
	if err != nil || s.State != "IN_DOUBT" || s.Ended || s.Since.IsZero() || !strings.Contains(string(text), `"transferState":"RESERVED","errorInformation":{"errorCode":"IN_DOUBT"`) {
		t.Errorf("%+v %s %v", s, text, err)
	}
	if _, err := a.Status(t.Context(), "greenbank", "transfer", "t-2"); err == nil {
		t.Error("a payment that is not there")
	}
}
