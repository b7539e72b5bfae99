package api_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/enginepb"
)

// While a payer's institution asks for a one-time password, the request shows it, and what the payer did goes there.
func TestThePayerEntersAPassword(t *testing.T) {
	h := newHub(t)
	if got := h.call("POST", "/channel/transactionRequest", strings.Replace(payment, "{", `{"authenticationType":"OTP",`, 1)); got.status != 400 || !strings.Contains(got.text, "authenticationType") {
		t.Errorf("without a scheme: %d %s", got.status, got.text)
	}
	id, _ := h.call("POST", "/channel/transactionRequest", payment).json["transactionId"].(string)
	path := "/channel/transactionRequest/" + id + "/authorization"
	shown := func(want string) {
		t.Helper()
		if text, _ := json.Marshal(h.call("GET", "/channel/transfer/"+id, "").json["authorization"]); string(text) != want {
			t.Errorf("shown %s, want %s", text, want)
		}
	}
	h.set(t, "authenticationType", `"OTP"`)
	shown("null")
	question := func(n, variables string) {
		var v map[string]json.RawMessage
		if err := json.Unmarshal([]byte(variables), &v); err != nil {
			t.Fatal(err)
		}
		h.once["greenbank\x00mojaloop.authorizations\x00"+id+"/"+n] = &instance{variables: v, state: enginepb.InstanceState_INSTANCE_STATE_ACTIVE}
	}
	question("0", `{"body":{"retriesLeft":3,"amount":{"amount":"10.5","currency":"USD"}}}`)
	shown(`{"amount":{"amount":"10.5","currency":"USD"},"retriesLeft":3}`)
	question("0", `{"entry":{"response":"ENTERED"},"body":{"retriesLeft":3}}`)
	shown("null")
	question("1", `{"body":{"retriesLeft":2,"amount":{"amount":"10.5","currency":"USD"}}}`)
	shown(`{"amount":{"amount":"10.5","currency":"USD"},"retriesLeft":2}`)

	for _, c := range []struct {
		body, tenant string
		status       int
		code         string
	}{
		{`{}`, "greenbank", 400, "MandatoryValueNotSupplied"},
		{`{"response":"MAYBE"}`, "greenbank", 400, "FormatError"},
		{`{"response":"ENTERED"}`, "greenbank", 400, "MandatoryValueNotSupplied"},
		{`{"response":"ENTERED","otp":"12a"}`, "greenbank", 400, "FormatError"},
		{`{"response":"RESEND","otp":"1234"}`, "greenbank", 400, "FormatError"},
		{`{"response":"RESEND"}`, "bluebank", 404, "TransactionIdNotFound"},
		{`{"response":"RESEND"}`, "greenbank", 409, "TransactionIdNotFound"}, // nobody waits
	} {
		if got := h.call("POST", path, c.body, "Platform-TenantId: "+c.tenant); got.status != c.status || got.json["errorCode"] != c.code {
			t.Errorf("%+v: %d %s", c, got.status, got.text)
		}
	}
	h.waiting = "password-entry greenbank/" + id
	if got := h.call("POST", path, `{"response":"ENTERED","otp":"493817"}`); got.status != 200 || h.published != `{"entry":{"response":"ENTERED","otp":"493817"}}` {
		t.Errorf("%d %s, published %s", got.status, got.text, h.published)
	}
	if strings.Contains(h.log.String(), "493817") {
		t.Error("the password is in the log")
	}
}
