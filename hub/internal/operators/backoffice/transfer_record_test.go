package backoffice

import (
	"encoding/json"
	"reflect"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
)

func TestRefundedAndRefundableAmounts(t *testing.T) {
	refund := func(amount string, state contract.State) recordedRefund {
		return recordedRefund{Amount: amount, State: state}
	}
	for _, c := range []struct {
		name                 string
		state                contract.State
		refunds              []recordedRefund
		refunded, refundable string
	}{
		{"no refund", contract.Committed, nil, "", "10.50"},
		{"not paid", contract.Aborted, nil, "", ""},
		{"aborted refund", contract.Committed, []recordedRefund{refund("10.50", contract.Aborted)}, "", "10.50"},
		{"a part", contract.Committed, []recordedRefund{refund("3", contract.Committed)}, "3.00", "7.50"},
		{
			"a refund in doubt reserves", contract.Committed,
			[]recordedRefund{refund("3", contract.Committed), refund("0.1", contract.InDoubt)},
			"3.00", "7.40",
		},
		{"in full", contract.Committed, []recordedRefund{refund("10", contract.Committed), refund("0.50", contract.Committed)}, "10.50", ""},
	} {
		r := paymentRecord{Refunds: c.refunds}
		r.addBalanceWithoutLegs(ops.Transfer{Amount: "10.50", Currency: "USD", State: string(c.state)})
		if r.Refunded != c.refunded || r.Refundable != c.refundable {
			t.Errorf("%s: refunded %q and refundable %q, want %q and %q", c.name, r.Refunded, r.Refundable, c.refunded, c.refundable)
		}
	}
}

func TestCallbackListsAttemptsAndHidesCredentials(t *testing.T) {
	view := sdk.InstanceView{Variables: []byte(`{"callback":{"url":"https://user:secret@shop.example/paid?token=secret"}}`)}
	got := callbackOf(view, []ops.Event{
		{Kind: ops.Left, At: 1, ElementID: "check"},
		{Kind: ops.Left, At: 2, ElementID: deliverElement},
		{Kind: ops.Failed, At: 3, ElementID: deliverElement, Value: json.RawMessage(`"status 503"`)},
	})
	want := recordedCallback{URL: "https://shop.example/paid", State: "RETRYING", Attempts: []callbackAttempt{{At: 2, Delivered: true}, {At: 3, Error: "status 503"}}}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
