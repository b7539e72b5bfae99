package audit_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// paidWithLateReceipt is the journal of a payout whose callback comes after its end, and then once more.
var paidWithLateReceipt = [][3]string{
	{record.JournalClient, "terms", `{"transactionId":"t","tenantId":"green","payeeRail":"acme","rules":1,"kind":"payout","batchId":"b-1",
		"payer":{"partyIdType":"MSISDN","partyIdentifier":"1"},"payee":{"partyIdType":"MSISDN","partyIdentifier":"2"},
		"amount":{"amount":"10.00","currency":"USD"},"callerLabels":{"clientRefId":"order-17"}}`},
	{record.JournalStep, string(contract.StepPrepare), `{}`},
	{record.JournalReport, "", `{"step":2,"lookup":{"legs":{"payer":{"account":"A-1"},"payee":{}}}}`},
	{record.JournalStep, string(contract.StepReserve), `{}`},
	{record.JournalReport, "", `{"step":4,"results":[{"reference":"t:hold","finding":"done"}]}`},
	{record.JournalStep, string(contract.StepDeliver), `{}`},
	{record.JournalReport, "", `{"step":6,"results":[{"reference":"t:payout","finding":"done"}]}`},
	{record.JournalStep, string(contract.StepBook), `{}`},
	{record.JournalReport, "", `{"step":8,"results":[{"reference":"t:book","finding":"done"}]}`},
	{record.JournalEnd, record.InstanceCompleted, `{}`},
	{record.JournalSignal, "callback", `{"reference":"t:payout","notice":{"finding":"done","providerReference":"RECEIPT",
		"charge":{"amount":"0.25","currency":"USD"}}}`},
	{record.JournalSignal, "callback", `{"reference":"t:payout","notice":{"finding":"done","providerReference":"RECEIPT"}}`},
}

func TestALateReceiptIsAnEventOnlyOnRequest(t *testing.T) {
	for _, c := range []struct {
		updates bool
		types   []string
		last    []string
	}{
		{false, []string{"received", "reserved", "committed"}, []string{`"kind":"payout"`, `"reference":"order-17"`, `"batchId":"b-1"`}},
		{true, []string{"received", "reserved", "committed", "updated"}, []string{`"RECEIPT"`, `"0.25"`}},
	} {
		for restart := range paidWithLateReceipt {
			var types []string
			var event struct {
				Type string
				Data json.RawMessage
			}
			for _, item := range exportJournal(t, paidWithLateReceipt, restart, c.updates) {
				if item.ValueType == audit.PaymentEvent && json.Unmarshal(item.JSON, &event) == nil {
					types = append(types, strings.TrimPrefix(event.Type, "payhub.payment."))
				}
			}
			missing := func(text string) bool { return !strings.Contains(string(event.Data), text) }
			if !slices.Equal(types, c.types) || slices.ContainsFunc(c.last, missing) {
				t.Fatalf("updates %t, restart at %d: %v, the last with %s", c.updates, restart, types, event.Data)
			}
		}
	}
}

func TestAnEventNamesTheOperatorWhoDecided(t *testing.T) {
	decided := &payment.Operation{Reference: "t:payout", Decision: &payment.Decision{Decision: contract.DecideDone, By: "grace"}}
	result, _ := json.Marshal(payment.DecisionResult(decided))
	items := exportJournal(t, slices.Concat(paidWithLateReceipt[:6], [][3]string{
		{record.JournalReport, "", `{"step":6,"results":[{"reference":"t:payout","finding":"overdue"}]}`},
		{record.JournalSignal, "decision 1", `{"reference":"t:payout","decision":{"decision":"done","by":"grace"}}`},
		{record.JournalStep, string(contract.StepDeliver), `{}`},
		{record.JournalReport, "", `{"step":9,"results":[` + string(result) + `]}`},
	}), 0, false)
	if last := items[len(items)-1]; last.ValueType != audit.PaymentEvent || !strings.Contains(string(last.JSON), `"decidedBy":"grace"`) {
		t.Errorf("the last item is %s", last.JSON)
	}
}
