package contract_test

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/payhub/payhub/flows/contract"
)

func TestAfterLate(t *testing.T) {
	given := contract.Status{State: contract.Aborted, Code: contract.CodeTimeout, Reason: "no answer in time"}
	const open, seen = `{"inbound":{"outcome":"late"}}`, `{"inbound":{"outcome":"late","resolved":"2026-03-29T00:30:00Z"}}`
	for _, c := range []struct {
		message, settling string
		want              contract.State
	}{
		{open, "", contract.InDoubt},
		{seen, "", contract.Aborted},
		{seen, `{"decision":{"action":"compensate"}}`, contract.InDoubt},
		{seen, `{"decision":{"action":"compensate"},"hold":{"outcome":"done"},"book":{"outcome":"unknown"}}`, contract.InDoubt},
		{seen, `{"decision":{"action":"compensate"},"hold":{"outcome":"done"},"book":{"outcome":"done"}}`, contract.Committed},
		{seen, `{"decision":{"action":"refund"},"reversal":{"outcome":"rejected"}}`, contract.InDoubt},
		{seen, `{"decision":{"action":"refund"},"reversal":{"outcome":"done"}}`, contract.Aborted},
		{`{"inbound":7}`, "", contract.InDoubt},
		{seen, `[]`, contract.InDoubt},
	} {
		if got, why := contract.AfterLate(given, []byte(c.message), []byte(c.settling)); got.State != c.want || why == "" || got.State == contract.InDoubt && got.Reason != why {
			t.Errorf("%s %s: %+v, want %s", c.message, c.settling, got, c.want)
		}
	}
}

// A transfer that a scheme brought, and took back when it had been credited, is undone once the credit is reversed.
func TestAfterWhatWasTakenBack(t *testing.T) {
	given := contract.Status{State: contract.Committed, Step: contract.VarCredit}
	for settling, want := range map[string]contract.State{
		"": contract.InDoubt, `{"reversal":{"outcome":"unknown"}}`: contract.InDoubt, `{"reversal":{"outcome":"done"}}`: contract.Aborted,
	} {
		if got, why := contract.AfterLate(given, []byte(`{"inbound":{"outcome":"late"}}`), []byte(settling)); got.State != want || got.Reason != why || why == "" {
			t.Errorf("%s: %+v, want %s", settling, got, want)
		}
	}
}

// What settles a late payment finds in a transfer that a scheme brought what it finds in a payment.
func TestNameIncoming(t *testing.T) {
	variables := map[string]json.RawMessage{}
	if err := json.Unmarshal([]byte(`{"tenantId":"blue","body":{"transferId":"t-1","amount":{"amount":"10.5","currency":"USD"}}}`), &variables); err != nil {
		t.Fatal(err)
	}
	contract.NameIncoming(variables)
	text, err := json.Marshal(variables)
	if err != nil {
		t.Fatal(err)
	}
	var late contract.LatePayment
	if err := json.Unmarshal(text, &late); err != nil || late.TransactionID != "t-1" || late.PayeeTenant != "blue" || late.Tenant != "" || late.Amount.Value != "10.5" {
		t.Errorf("%s: %+v %v", text, late, err)
	}
	contract.NameIncoming(nil) // of a payment that is not known
}

func TestAfterRelease(t *testing.T) {
	for _, c := range []struct {
		payment, scheme, release string
		want                     contract.State
	}{
		{"rejected", "rejected", "done", contract.Aborted},
		{"rejected", "none", "done", contract.Aborted},
		{"rejected", "unknown", "done", contract.Aborted}, // a person ruled the transfer out
		{"rejected", "rejected", "unknown", contract.InDoubt},
		{"rejected", "rejected", "rejected", contract.InDoubt},
		{"rejected", "done", "done", contract.InDoubt},
		{"unknown", "none", "done", contract.InDoubt},
	} {
		check := `{"payment":{"outcome":"` + c.payment + `"},"scheme":{"outcome":"` + c.scheme + `"},"release":{"outcome":"` + c.release + `"}}`
		if got, changed := contract.AfterRelease(contract.Status{State: contract.InDoubt}, []byte(check)); got.State != c.want || changed != got.State.Final() {
			t.Errorf("%s: %+v", check, got)
		}
	}
}

func TestAReversalThatWasGivenUpLeavesThePaymentCommitted(t *testing.T) {
	message, err := json.Marshal(map[string]contract.InboundStatus{"inbound": {Resolved: time.Unix(1, 0)}})
	if got, _ := contract.AfterLate(contract.Status{State: contract.Committed}, message, nil); err != nil || got.State != contract.Committed {
		t.Errorf("%+v, %v", got, err)
	}
}
