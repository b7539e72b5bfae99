package inbox

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/observer"
)

// onePayment is an engine with a payment, which notes what is bound and started.
type onePayment struct {
	Engine
	view    sdk.InstanceView
	bound   bool
	started string
}

func (e *onePayment) LookupInstance(context.Context, int64) (sdk.InstanceView, error) {
	return e.view, nil
}

func (e *onePayment) Lookup(context.Context, sdk.OnceKey) (sdk.InstanceView, error) {
	return e.view, nil
}

func (e *onePayment) Bind(context.Context, sdk.OnceKey, int64) error {
	e.bound = true
	return nil
}

func (e *onePayment) CreateOnce(_ context.Context, once sdk.Once) (sdk.Instance, bool, error) {
	e.started = once.ProcessID
	return sdk.Instance{}, true, nil
}

// act has an action carried out about a message of the payment.
func (e *onePayment) act(t *testing.T, action contract.InboxAction, facts contract.Facts, more ...Option) error {
	box := New(e, append(more, Action(contract.InboxCompensate, "booking"), Action(contract.InboxRefund, "reversal"), Collections("collection"))...)
	w := &work{Inbox: box, m: contract.Inbound{Channel: contract.ChannelMojaloop, Facts: facts}, s: contract.InboundStatus{Instance: 7}}
	_, err := w.act(t.Context(), contract.InboxDecision{Action: action})
	return err
}

func TestOnlyWhatMakesTheBooksAgreeIsStarted(t *testing.T) {
	const (
		compensate, refund = contract.InboxCompensate, contract.InboxRefund
		held               = `"hold":{"outcome":"done"}`
		released           = held + `,"release":{"outcome":"done"}`
		credited           = held + `,"credit":{"outcome":"done"}`
		asked              = `"hold":{"outcome":"unknown"}`
	)
	success := contract.Facts{State: "COMMITTED"}
	for _, c := range []struct {
		name, steps     string
		runs            bool
		facts           contract.Facts
		action          contract.InboxAction
		starts, refusal string
	}{
		{name: "a success is booked", steps: released, facts: success, action: compensate, starts: "booking"},
		{name: "or reversed", steps: released, facts: success, action: refund, starts: "reversal"},
		{name: "a person may know what a message means", steps: released, action: compensate, starts: "booking"},
		{name: "a collection is credited", steps: asked, facts: contract.Facts{State: "done", Collected: true}, action: compensate, starts: "collection"},
		{name: "a failure", steps: released, facts: contract.Facts{State: "ERROR 3303"}, action: compensate, refusal: "does not report"},
		{name: "a failed collection", steps: asked, facts: contract.Facts{State: "rejected", Collected: true}, action: compensate, refusal: "does not report"},
		{name: "a payer without an account", steps: `"payerLookup":{"outcome":"rejected"}`, facts: success, action: compensate, refusal: "no known account"},
		{name: "a payment that runs", steps: held, runs: true, facts: success, action: refund, refusal: "still runs"},
		{name: "cancelled with its booking on the way", steps: credited, facts: success, action: refund, refusal: "may have been"},
		{name: "committed", steps: credited + `,"book":{"outcome":"done"}`, facts: success, action: compensate, refusal: "COMMITTED already"},
	} {
		t.Run(c.name, func(t *testing.T) {
			e := &onePayment{view: sdk.InstanceView{Ended: !c.runs, Variables: []byte(`{"transactionId":"t-1","tenantId":"green","payeeTenantId":"blue",` + c.steps + `}`)}}
			err := e.act(t, c.action, c.facts)
			if e.started != c.starts || errors.Is(err, errNotDone) != (c.refusal != "") || err != nil && !strings.Contains(err.Error(), c.refusal) {
				t.Errorf("started %q: %v", e.started, err)
			}
		})
	}
}

// The operator has settled it outside, so a late booking would debit the payer twice.
func TestAPaymentThatAnOperatorDecidedIsNotBookedLate(t *testing.T) {
	const steps = `"payerLookup":{"outcome":"done"},"hold":{"outcome":"done"},"credit":{"outcome":"unknown"},"release":{"outcome":"done"}`
	const terms = `"transactionId":"t-1","tenantId":"green"`
	e := &onePayment{view: sdk.InstanceView{Ended: true, Variables: []byte(`{` + terms + `,` + steps + `}`), Journal: []sdk.JournalEntry{
		{Sequence: 1, Kind: record.JournalClient, Name: observer.Terms{}.Journal().Name, Variables: []byte(`{` + terms + `}`)},
		{Sequence: 2, Kind: record.JournalSet, Variables: []byte(`{` + steps + `}`)},
		{Sequence: 3, Kind: record.JournalEnd},
		{Sequence: 4, Kind: record.JournalClient, Name: observer.EntryDecision + "1", Variables: []byte(`{"decision":"done"}`)},
	}}}
	if err := e.act(t, contract.InboxCompensate, contract.Facts{State: "COMMITTED"}); e.started != "" || !errors.Is(err, errNotDone) {
		t.Errorf("started %q: %v", e.started, err)
	}
}

// A refund starts and finds its transfer COMMITTED, just after it was looked for: the payee must not be debited twice.
func TestARefundThatOvertakesAReversal(t *testing.T) {
	e := &onePayment{view: sdk.InstanceView{Ended: true, Variables: []byte(`{"tenantId":"blue","body":{"transferId":"t-1"},"credit":{"outcome":"done"}}`)}}
	err := e.act(t, contract.InboxRefund, contract.Facts{}, Refunds(func(context.Context, string, string) (string, contract.Status, error) {
		if !e.bound {
			return "", contract.Status{}, sdk.ErrNotFound
		}
		return "r-1", contract.Status{State: contract.Reserved}, nil
	}))
	if e.started != "" || !errors.Is(err, errNotDone) {
		t.Errorf("started %q: %v", e.started, err)
	}
}

// The payee's institution knows the fulfilment of its quote, also when the payer had too little.
func TestNoPolicyBelievesTheSuccessOfWhatWasNeverSent(t *testing.T) {
	success := contract.Inbound{Name: contract.MessageTransfers, Variables: []byte(`{"answer":{"condition":"C1"}}`)}
	for _, hold := range []contract.Outcome{contract.Done, contract.Rejected, ""} {
		payment := standing{Steps: contract.Steps{Hold: contract.Result{Outcome: hold}}, Terms: contract.Terms{Condition: "C1"}}
		if why := payment.unproven(success); (why == "") != (hold == contract.Done) {
			t.Errorf("hold %q: %q", hold, why)
		}
		payment.Credit = contract.Result{Outcome: contract.Rejected, Source: contract.SourceScheme}
		if payment.unproven(success) == "" {
			t.Errorf("hold %q: it is believed against the scheme", hold)
		}
	}
}

// The scheme's error came while the credit was held up, and its transfer led to no instance yet.
func TestAnOrphanFindsItsPaymentLater(t *testing.T) {
	e := &onePayment{view: sdk.InstanceView{Instance: sdk.Instance{Key: 7}, Ended: true, Variables: []byte(`{"tenantId":"blue","incomingTransferId":"t-1"}`)}}
	w := &work{Inbox: New(e, Action(contract.InboxRefund, "reversal")), m: contract.Inbound{Channel: contract.ChannelMojaloop, Aliases: []contract.Alias{{Key: "t-1"}}}}
	if _, err := w.act(t.Context(), contract.InboxDecision{Action: contract.InboxRefund}); err != nil || e.started != "reversal" || w.s.After != 7 {
		t.Errorf("started %q, about %d: %v", e.started, w.s.After, err)
	}
}
