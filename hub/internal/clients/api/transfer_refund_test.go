package api_test

import (
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/enginepb"
)

func TestEachKeyMakesOneRefund(t *testing.T) {
	h := newHub(t)
	const original = "b0a19ee0-658a-50dc-a248-6862c6c20576"
	path := "/channel/transfer/" + original + "/refund"
	first := h.call("POST", path, `{"amount":{"amount":"4.00","currency":"USD"}}`)
	id, _ := first.json["transactionId"].(string)
	v := h.only(t).variables
	if first.status != 200 || string(v["originalTransactionId"]) != `"`+original+`"` || string(v["tenantId"]) != `"greenbank"` || string(v["amount"]) != `{"amount":"4.00","currency":"USD"}` {
		t.Fatalf("%d %s: %s", first.status, first.text, v)
	}
	if more := h.call("POST", path, `{}`); more.status != 409 {
		t.Errorf("another amount: %d %s", more.status, more.text)
	}
	h.set(t, "refundCheck", `{"outcome":"rejected","code":"NOT_REVERSIBLE","reason":"the payment is ABORTED"}`)
	if got := h.call("GET", "/channel/transfer/"+id, ""); got.json["transferState"] != "ABORTED" || !strings.Contains(got.text, "the payment is ABORTED") {
		t.Errorf("%d %s", got.status, got.text)
	}

	// One that gave nothing back can be followed by another, which its caller knows by another id.
	h.end(t, enginepb.InstanceState_INSTANCE_STATE_COMPLETED)
	if same := h.call("POST", path, `{"amount":{"amount":"4.00","currency":"USD"}}`); same.status != 200 || same.json["transactionId"] != id {
		t.Errorf("the refused one once more: %d %s", same.status, same.text)
	}
	next := h.call("POST", path, `{}`, "X-CorrelationID: a new try")
	if next.status != 200 || next.json["transactionId"] == id {
		t.Fatalf("a new try: %d %s", next.status, next.text)
	}
	for caller, want := range map[string]any{"a new try": next.json["transactionId"], "c-1": id} {
		body := `{}`
		if caller == "c-1" {
			body = `{"amount":{"amount":"4.00","currency":"USD"}}`
		}
		if got := h.call("POST", path, body, "X-CorrelationID: "+caller); got.status != 200 || got.json["transactionId"] != want {
			t.Errorf("%s: %d %s, want %s", caller, got.status, got.text, want)
		}
	}
	third := h.call("POST", path, `{"amount":{"amount":"4.00","currency":"USD"}}`, "X-CorrelationID: a third")
	if third.status != 200 || third.json["transactionId"] == id || h.count() != 3 {
		t.Errorf("an equal part under another key, while the second runs: %d %s", third.status, third.text)
	}
}

func TestRefundsThatAreRefused(t *testing.T) {
	for body, field := range map[string]string{
		`{"amount":{"amount":"0","currency":"USD"}}`:       "amount.amount",
		`{"amount":{"amount":"1.001","currency":"USD"}}`:   "amount.amount",
		`{"amount":{"amount":"1.00","currency":"DOLLAR"}}`: "amount.currency",
		`{"amount":7}`: "amount",
		`{"reason":"` + strings.Repeat("x", 257) + `"}`: "reason",
	} {
		h := newHub(t)
		if got := h.call("POST", "/channel/transfer/b0a19ee0-658a-50dc-a248-6862c6c20576/refund", body); got.status != 400 || !strings.Contains(got.text, field) {
			t.Errorf("%s: %d %s, want 400 about %s", body, got.status, got.text, field)
		}
	}
	h := newHub(t)
	if got := h.call("POST", "/channel/transfer/%01/refund", `{}`); got.status != 404 {
		t.Errorf("no id: %d %s", got.status, got.text)
	}
}
