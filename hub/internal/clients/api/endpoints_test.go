package api_test

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"

	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/hub/internal/clients/api"
	"github.com/payhub/payhub/internal/testkit"
)

// posts are requests that each endpoint takes, with the headers they need.
var posts = []struct {
	path, body, dearer string
	headers            []string
	flow, api          string
}{
	{path: "/channel/transfer", body: payment, dearer: `"99.00"`, flow: "local-transfer", api: "transfer"},
	{path: "/channel/transactionRequest", body: payment, dearer: `"99.00"`, flow: "request-to-pay", api: "transactionRequest"},
	{
		path: "/channel/collection", flow: "mpesa_flow_roster-greenbank", api: "collection", dearer: `"99.00"`,
		body: `{"payer":[{"key":"MSISDN","value":"27710101999"},{"key":"ACCOUNTID","value":"L-12"}],"amount":{"amount":"10.50","currency":"USD"}}`,
	},
	{
		path: "/channel/collection", flow: "airtel_flow_paygops-greenbank", api: "collection", dearer: `"99.00"`,
		headers: []string{"X-Payment-Scheme: airtel"},

		body: `{"payer":[{"key":"msisdn","value":"27710101999"},{"key":"FOUNDATIONALID","value":"L-12"}],"amount":{"amount":"10.50","currency":"USD"}}`,
	},
	{path: "/channel/gsma/transfer", body: gsma, dearer: `"99.00"`, flow: "gsma_base_transaction-greenbank", api: "gsma.transfer"},
	{path: "/channel/gsma/deposit", body: gsma, dearer: `"99.00"`, flow: "gsma_deposit-greenbank", api: "gsma.deposit"},
	{
		path: "/channel/gsma/transaction", flow: "inbound_transfer_mifos-greenbank", api: "gsma.transaction", dearer: `"99.00"`, headers: []string{"amsName: mifos"},
		body: `{"amount":"10.50","currency":"USD","type":"transfer","subType":"inbound","payer":[{"partyIdType":"MSISDN","partyIdIdentifier":"27710101999"}],"payee":[{"partyIdType":"accountId","partyIdIdentifier":"S123"}]}`,
	},
	{
		path: "/channel/partyRegistration", body: `{"accountId":"10.50","idType":"MSISDN","idValue":"27710101999"}`, dearer: `"99.00"`,
		flow: "PartyRegistration-greenbank", api: "partyRegistration",
	},
	{
		path: "/channel/partyRegistration/bulk", body: `{"parties":[{"accountId":"10.50","idType":"MSISDN","idValue":"27710101999"}]}`, dearer: `"99.00"`,
		flow: "mojaloop-parties-registration", api: "partyRegistration.bulk",
	},
	{
		path: "/channel/partyRegistration/removal", body: `{"idType":"ALIAS","idValue":"10.50"}`, dearer: `"99.00"`,
		flow: "mojaloop-party-removal", api: "partyRegistration.removal",
	},
	{
		path: "/channel/partyRegistration/holder", body: `{"idType":"ALIAS","idValue":"10.50"}`, dearer: `"99.00"`,
		flow: "mojaloop-party-holder", api: "partyRegistration.holder",
	},
	{
		path: "/accounts/validate/msisdn/27713803912", body: `{"customData":[{"key":"amount","value":"10.50"},{"key":"currency","value":"USD"}]}`, dearer: `"99.00"`,
		flow: "account-validation", api: "accountValidation",
	},
}

const gsma = `{"amount":"10.50","currency":"USD","type":"transfer","debitParty":[{"key":"msisdn","value":"27710101999"}],` +
	`"creditParty":[{"key":"walletid","value":"w-1"},{"key":"bankname","value":"Blue"}],"requestingOrganisationTransactionReference":"ref-7","descriptionText":"rent","kyc":{"a":1}}`

// Every POST starts one instance of the flow that the tenant has for it, once, whatever happens in between.
func TestEveryPostStartsItsFlowOnce(t *testing.T) {
	for _, c := range posts {
		t.Run(c.path+" "+c.flow, func(t *testing.T) {
			h := newHub(t)
			first := h.call("POST", c.path, c.body, c.headers...)
			if first.status != 200 || first.header.Get("X-Idempotency-Replayed") != "" {
				t.Fatalf("%d %s", first.status, first.text)
			}
			if got := string(h.only(t).variables["theFlow"]); got != `"`+c.flow+`"` {
				t.Errorf("it starts %s", got)
			}
			spelled := [][]string{{}, {"-X-CorrelationID", "X-Client-Correlation-ID: c-1"}, {"-X-CorrelationID", "X-Correlation-ID: c-1"}, {"-Platform-TenantId", "X-Platform-TenantId: greenbank"}}
			for _, headers := range spelled {
				again := h.call("POST", c.path, c.body, append(headers, c.headers...)...)
				if again.status != 200 || again.text != first.text || again.header.Get("X-Idempotency-Replayed") != "true" {
					t.Errorf("again with %v: %d %s %v", headers, again.status, again.text, again.header)
				}
			}
			other := h.call("POST", c.path, strings.Replace(c.body, `"10.50"`, c.dearer, 1), c.headers...)
			if other.status != 409 || other.json["errorCode"] != "TransactionExists" {
				t.Errorf("another body: %d %s", other.status, other.text)
			}
			none := h.call("POST", c.path, c.body, append([]string{"-X-CorrelationID"}, c.headers...)...)
			if none.status != 400 || none.json["errorCode"] != "MandatoryValueNotSupplied" {
				t.Errorf("no id: %d %s", none.status, none.text)
			}
			unknown := h.call("POST", c.path, c.body, append([]string{"Platform-TenantId: redbank"}, c.headers...)...)
			if unknown.status != 400 || unknown.json["errorCode"] != "PayerFspNotConfigured" {
				t.Errorf("an unknown tenant: %d %s", unknown.status, unknown.text)
			}
			if h.count() != 1 {
				t.Errorf("%d instances", h.count())
			}
		})
	}
}

// A tenant that has no flow for a purpose is told so, and what to do.
func TestATenantWithoutAFlow(t *testing.T) {
	for _, c := range posts[1:] {
		h := newHub(t)
		got := h.call("POST", c.path, c.body, append([]string{"Platform-TenantId: oldbank"}, c.headers...)...)
		if got.status != 501 || got.json["errorCode"] != "NotImplemented" || !strings.Contains(got.text, "for tenant oldbank") || h.count() != 0 {
			t.Errorf("%s: %d %s", c.path, got.status, got.text)
		}
	}
}

// What flows of Payment Hub EE read of a GSMA transaction, and what ours read.
func TestStartVariablesOfAGSMATransaction(t *testing.T) {
	h := newHub(t)
	h.call("POST", "/channel/gsma/transfer", gsma)
	v := h.only(t).variables
	var original, channel string
	if json.Unmarshal(v["gsmaChannelRequest"], &original) != nil || json.Unmarshal(v["channelRequest"], &channel) != nil {
		t.Fatalf("%s %s", v["gsmaChannelRequest"], v["channelRequest"])
	}
	if !strings.Contains(original, `"kyc":{"a":1}`) || !strings.Contains(original, `"debitParty":[`) {
		t.Errorf("gsmaChannelRequest %s", original)
	}
	for _, want := range []string{`"payee":{"partyIdInfo":{"partyIdType":"ACCOUNT_ID","partyIdentifier":"w-1"}}`, `"amount":{"amount":"10.50","currency":"USD"}`} {
		if !strings.Contains(channel, want) {
			t.Errorf("channelRequest %s lacks %s", channel, want)
		}
	}
	for name, want := range map[string]string{
		"payer": `{"partyIdType":"MSISDN","partyIdentifier":"27710101999"}`, "payee": `{"partyIdType":"ACCOUNT_ID","partyIdentifier":"w-1"}`,
		"partyIdType": `"ACCOUNT_ID"`, "partyId": `"w-1"`, "note": `"rent"`, "clientRefId": `"ref-7"`,
		"payeeTenantId": `""`, "scenario": `"TRANSFER"`,
	} {
		if string(v[name]) != want {
			t.Errorf("%s is %s", name, v[name])
		}
	}
}

// A request to pay runs with the payer's ledger first, and its state is that of the transfer which follows.
func TestARequestToPay(t *testing.T) {
	h := newHub(t)
	id, _ := h.call("POST", "/channel/transactionRequest", payment).json["transactionId"].(string)
	v := h.only(t).variables
	if string(v["tenantId"]) != `"bluebank"` || string(v["payeeTenantId"]) != `"greenbank"` || string(v["isRtpRequest"]) != "true" || string(v["partyId"]) != `"27710101999"` {
		t.Errorf("%s", v)
	}
	state := func(want, code string) {
		t.Helper()
		for _, path := range []string{"/channel/transfer/" + id, "/channel/txnState/c-1?requestType=transactionsReq"} {
			got := h.call("GET", path, "")
			reason, _ := got.json["errorInformation"].(map[string]any)
			if got.json["transferState"] != want || code != "" && reason["errorCode"] != code {
				t.Errorf("%s: %d %s, want %s %s", path, got.status, got.text, want, code)
			}
		}
	}
	state("RECEIVED", "")
	h.set(t, "payerLookup", `{"outcome":"done"}`)
	state("RECEIVED", "")
	h.set(t, "consent", `{"outcome":"rejected","code":"PAYER_REJECTED","reason":"no"}`)
	state("ABORTED", "GenericPayerError")
	h.set(t, "consent", `{"outcome":"done"}`)
	h.set(t, "transfer", `{"outcome":"done","transactionId":"t-1"}`)
	state("RESERVED", "IN_DOUBT") // there is no such transfer
	h.mu.Lock()
	h.once["bluebank\x00transfer\x00t-1"] = &instance{variables: map[string]json.RawMessage{"hold": json.RawMessage(`{"outcome":"done"}`)}, state: enginepb.InstanceState_INSTANCE_STATE_ACTIVE}
	h.once["greenbank\x00transactionRequest\x00"+id].state = enginepb.InstanceState_INSTANCE_STATE_COMPLETED
	h.mu.Unlock()
	state("RESERVED", "")
	h.mu.Lock()
	of := h.once["bluebank\x00transfer\x00t-1"].variables
	of["credit"], of["book"] = json.RawMessage(`{"outcome":"done"}`), json.RawMessage(`{"outcome":"done"}`)
	h.mu.Unlock()
	state("COMMITTED", "")
}

func TestThePayerAnswersOnce(t *testing.T) {
	h := newHub(t)
	id, _ := h.call("POST", "/channel/transactionRequest", payment).json["transactionId"].(string)
	path := "/channel/transactionRequest/" + id + "/consent"
	request := h.only(t) // the record of the answer will be a second instance
	for _, c := range []struct {
		path, body, tenant string
		status             int
		code               string
	}{
		{path, `{}`, "bluebank", 400, "MandatoryValueNotSupplied"},
		{path, `{"accept":"yes"}`, "bluebank", 400, "FormatError"},
		{path, `{"accept":true}`, "greenbank", 404, "TransactionIdNotFound"}, // who asks does not answer
		{path, `{"accept":true}`, "oldbank", 404, "TransactionIdNotFound"},
		{strings.Replace(path, id[:4], "0000", 1), `{"accept":true}`, "bluebank", 404, "TransactionIdNotFound"},
		{path, `{"accept":true}`, "bluebank", 409, "TransactionIdNotFound"}, // it does not wait yet
	} {
		if got := h.call("POST", c.path, c.body, "Platform-TenantId: "+c.tenant); got.status != c.status || got.json["errorCode"] != c.code {
			t.Errorf("%+v: %d %s", c, got.status, got.text)
		}
	}
	h.waiting = "payer-consent " + id
	if got := h.call("POST", path, `{"accept":true}`, "Platform-TenantId: bluebank"); got.status != 200 || h.published != `{"consent":{"accept":true}}` {
		t.Errorf("%d %s, published %s", got.status, got.text, h.published)
	}
	request.variables["consent"] = []byte(`{"outcome":"done"}`)
	if got := h.call("POST", path, `{"accept":true}`, "Platform-TenantId: bluebank"); got.status != 200 || got.header.Get("X-Idempotency-Replayed") != "true" {
		t.Errorf("again: %d %s", got.status, got.text)
	}
	if got := h.call("POST", path, `{"accept":false}`, "Platform-TenantId: bluebank"); got.status != 409 || got.json["errorCode"] != "TransactionExists" {
		t.Errorf("otherwise: %d %s", got.status, got.text)
	}
}

// A payment in another currency shows its rate, and the payer agrees to it once, or does not.
func TestThePayerAgreesToARate(t *testing.T) {
	h := newHub(t)
	if got := h.call("POST", "/channel/transfer", strings.Replace(payment, "{", `{"payerCurrency":"KES",`, 1)); got.status != 400 || !strings.Contains(got.text, "payerCurrency") {
		t.Errorf("without a scheme that exchanges: %d %s", got.status, got.text)
	}
	id, _ := h.call("POST", "/channel/transfer", strings.Replace(payment, "{", `{"payerCurrency":"USD",`, 1)).json["transactionId"].(string)
	h.set(t, "exchange", `{"provider":"fxbank","source":{"amount":"0.8","currency":"USD"},"target":{"amount":"100","currency":"KES"},"rate":"125","expiration":"2030-01-01T00:00:00.000Z"}`)
	shown := func(agreed bool) {
		t.Helper()
		if x, _ := h.call("GET", "/channel/transfer/"+id, "").json["exchange"].(map[string]any); x["rate"] != "125" || x["agreed"] != agreed {
			t.Errorf("shown %v", x)
		}
	}
	shown(false)
	path := "/channel/transfer/" + id + "/consent"
	if got := h.call("POST", path, `{"accept":true}`, "Platform-TenantId: bluebank"); got.status != 404 {
		t.Errorf("another tenant: %d %s", got.status, got.text)
	}
	if got := h.call("POST", path, `{"accept":true}`); got.status != 409 {
		t.Errorf("while nothing waits: %d %s", got.status, got.text)
	}
	h.waiting = "payer-consent " + id
	if got := h.call("POST", path, `{"accept":true}`); got.status != 200 || h.published != `{"consent":{"accept":true}}` {
		t.Errorf("%d %s, published %s", got.status, got.text, h.published)
	}
	h.set(t, "consent", `{"outcome":"done"}`)
	shown(true)
	if got := h.call("POST", path, `{"accept":false}`); got.status != 409 {
		t.Errorf("otherwise: %d %s", got.status, got.text)
	}
}

// A request that came over a scheme is answered in the same place.
func TestThePayerAnswersARequestOfAScheme(t *testing.T) {
	const id = "b0a19ee0-658a-50dc-a248-6862c6c20576"
	h := newHub(t)
	h.once["greenbank\x00mojaloop.transactionRequests\x00"+id] = &instance{variables: map[string]json.RawMessage{"tenantId": json.RawMessage(`"greenbank"`)}}
	h.waiting = "payer-consent " + id
	if got := h.call("POST", "/channel/transactionRequest/"+id+"/consent", `{"accept":false}`); got.status != 200 || h.published != `{"consent":{"accept":false}}` {
		t.Errorf("%d %s, published %s", got.status, got.text, h.published)
	}
	if got := h.call("POST", "/channel/transactionRequest/"+id+"/consent", `{"accept":false}`, "Platform-TenantId: bluebank"); got.status != 404 {
		t.Errorf("another tenant: %d %s", got.status, got.text)
	}
}

func TestWhatTheAccountSystemSays(t *testing.T) {
	const path, body = "/accounts/validate/accountid/a-1", `{"secondaryIdentifier":{"key":"MSISDN","value":"27713803912"},"customData":[{"key":"currency","value":"USD"},{"key":"amount","value":"1.00"}]}`
	h := newHub(t)
	got := h.call("POST", path, body)
	if got.json["reconciled"] != true || got.json["msisdn"] != "27713803912" || got.json["amsName"] != "ledger" || got.json["accountHoldingInstitutionId"] != "greenbank" {
		t.Error(got.text)
	}
	if v := h.only(t).variables; string(v["payee"]) != `{"partyIdType":"ACCOUNT_ID","partyIdentifier":"a-1"}` || string(v["primaryIdentifier"]) != `{"key":"accountid","value":"a-1"}` {
		t.Errorf("%s", v)
	}
	h = newHub(t)
	h.lookup = `{"outcome":"rejected","code":"ACCOUNT_NOT_FOUND","reason":"there is no such account"}`
	if got := h.call("POST", path, body); got.status != 200 || got.json["reconciled"] != false || !strings.Contains(got.text, "PayeeNotFound") {
		t.Error(got.text)
	}
	// The timeout is real, so a slow machine repeats each request as a client would.
	h = newHub(t, api.Patience(200*time.Millisecond))
	h.lookup = ""
	testkit.Eventually(t, "a timeout after the start", func() bool { return h.call("POST", path, body).status == 504 && h.count() == 1 })
	h.set(t, "payeeLookup", `{"outcome":"done"}`)
	testkit.Eventually(t, "the replayed result", func() bool {
		got := h.call("POST", path, body)
		return got.status == 200 && got.header.Get("X-Idempotency-Replayed") == "true"
	})
	h = newHub(t)
	if got := h.call("POST", path, body, "amsUrl: https://example.com"); got.status != 400 || !strings.Contains(got.text, "amsUrl") || h.count() != 0 {
		t.Error(got.text)
	}
	if got := h.call("POST", path, body, "-Platform-TenantId", "accountHoldingInstitutionId: greenbank"); got.status != 200 {
		t.Error(got.text)
	}
}

// The status of every payment is found by its id and by the caller's own, of whatever endpoint it is.
func TestEveryPaymentIsFound(t *testing.T) {
	for _, c := range posts[:7] {
		h := newHub(t)
		answer := h.call("POST", c.path, c.body, c.headers...)
		id, _ := answer.json["transactionId"].(string)
		if id == "" {
			id, _ = answer.json["serverCorrelationId"].(string)
		}
		kind := ""
		if c.api == "transactionRequest" {
			kind = "?requestType=transactionsReq"
		}
		for _, path := range []string{"/channel/transfer/" + id, "/channel/txnState/c-1" + kind} {
			if got := h.call("GET", path, ""); got.status != http.StatusOK || got.json["transactionId"] != id || got.json["transferState"] != "RECEIVED" {
				t.Errorf("%s: %s: %d %s", c.path, path, got.status, got.text)
			}
		}
		if got := h.call("GET", "/channel/txnState/c-1?requestType=transfers", "", "requestType: transactionsReq"); got.status != 400 {
			t.Errorf("two types: %s", got.text)
		}
	}
}

// Together with what it is about, a callback is started; a repeat starts what is missing.
func TestCallbacksAreStartedWithThePayment(t *testing.T) {
	for _, header := range []string{"X-CallbackURL", "X-Callback-URL"} {
		h := newHub(t)
		id, _ := h.pay(header + ": https://hooks.example.com/x").json["transactionId"].(string)
		h.mu.Lock()
		started := h.once["greenbank\x00callback\x00"+id]
		h.mu.Unlock()
		if h.count() != 2 || started == nil || string(started.variables["theFlow"]) != `"callback-delivery"` ||
			string(started.variables["callback"]) != `{"api":"transfer","transactionId":"`+id+`","url":"https://hooks.example.com/x","correlationId":"c-1"}` || string(started.variables["pause"]) != "0.2" {
			t.Errorf("%s: %+v", header, started)
		}
		if got := h.pay(header + ": https://hooks.example.com/y"); got.status != 409 {
			t.Errorf("another address is another request: %d %s", got.status, got.text)
		}
	}
	h := newHub(t)
	h.fail(codes.OK, codes.ResourceExhausted) // between the two
	if got := h.pay("X-CallbackURL: https://hooks.example.com/x"); got.status != 429 || h.count() != 1 {
		t.Errorf("%d %s", got.status, got.text)
	}
	if got := h.pay("X-CallbackURL: https://hooks.example.com/x"); got.status != 200 || got.header.Get("X-Idempotency-Replayed") != "true" || h.count() != 2 {
		t.Errorf("%d %s", got.status, got.text)
	}
}

func TestCallbacksThatAreRefused(t *testing.T) {
	for _, url := range []string{"http://hooks.example.com/", "https://127.0.0.1/", "https://10.0.0.1/", "https://[::1]/", "https://localhost/x", "https://user@example.com/", "nonsense", "https://0x7f.1/"} {
		h := newHub(t)
		got := h.pay("X-CallbackURL: " + url)
		if got.status != 400 || got.json["errorCode"] != "FormatError" || !strings.Contains(got.text, `"value":"X-CallbackURL"`) || h.count() != 0 {
			t.Errorf("%s: %d %s", url, got.status, got.text)
		}
	}
	h := newHub(t)
	if got := h.pay("X-CallbackURL: https://a.example/", "X-Callback-URL: https://b.example/"); got.status != 400 || h.count() != 0 {
		t.Errorf("two addresses: %s", got.text)
	}
	if got := h.call("POST", "/channel/partyRegistration", `{"accountId":"1","idType":"ALIAS","idValue":"x"}`, "X-CallbackURL: https://a.example/"); got.status != 400 || h.count() != 0 {
		t.Errorf("%s", got.text)
	}
}

// A caller's trace goes on in the payment's jobs; one that is none is left out.
func TestTheCallersTraceGoesOn(t *testing.T) {
	const parent = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"
	for header, want := range map[string]string{parent: `"` + parent + `"`, "00-nothing-at-all": ""} {
		h := newHub(t)
		if got := h.call("POST", "/channel/transfer", payment, "traceparent: "+header); got.status != 200 {
			t.Fatalf("%d %s", got.status, got.text)
		}
		if got := string(h.only(t).variables["traceparent"]); got != want {
			t.Errorf("%s: the payment begins with %q, want %q", header, got, want)
		}
	}
}

// The tenant's policy for late successes is fixed with the payment; without one a person decides.
func TestThePolicyForLateSuccesses(t *testing.T) {
	for id, want := range map[string]string{"oldbank": `"book"`, "greenbank": ""} {
		h := newHub(t)
		if got := h.call("POST", "/channel/transfer", payment, "Platform-TenantId: "+id); got.status != 200 {
			t.Fatalf("%d %s", got.status, got.text)
		}
		if got := string(h.only(t).variables["latePolicy"]); got != want {
			t.Errorf("%s: %q, want %q", id, got, want)
		}
	}
}

// A tenant's limits are variables of its payments. Only a request to pay has one for the payer's consent: it is told from a payment by that.
func TestTheTenantsLimits(t *testing.T) {
	for _, c := range []struct{ tenant, path, answer, transfer, consent string }{
		{"patientbank", "/channel/transfer", `"PT45S"`, "20", ""},
		{"patientbank", "/channel/transactionRequest", `"PT45S"`, "20", `"PT600S"`},
		{"greenbank", "/channel/transfer", "", "", ""},
		{"greenbank", "/channel/transactionRequest", "", "", `"PT3600S"`},
	} {
		h := newHub(t)
		if got := h.call("POST", c.path, payment, "Platform-TenantId: "+c.tenant); got.status != 200 {
			t.Fatalf("%s of %s: %d %s", c.path, c.tenant, got.status, got.text)
		}
		v := h.only(t).variables
		if string(v["answerTime"]) != c.answer || string(v["transferTimeout"]) != c.transfer || string(v["consentTime"]) != c.consent {
			t.Errorf("%s of %s begins with %s, %s, %s", c.path, c.tenant, v["answerTime"], v["transferTimeout"], v["consentTime"])
		}
	}
}
