package inbox_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/orders/inbox"
	"github.com/payhub/payhub/hub/internal/phee/lateresults"
	"github.com/payhub/payhub/internal/phee/observer"
)

// onePayment is an engine with a payment, which notes what is bound and started.
type onePayment struct {
	inbox.Engine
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
func (e *onePayment) act(t *testing.T, action contract.InboxAction, facts contract.Facts, more ...inbox.Option) error {
	more = append(more, inbox.WrapLateResults(lateresults.Wrap), inbox.Collections("collection"),
		inbox.Action(contract.InboxCompensate, "booking"), inbox.Action(contract.InboxRefund, "reversal"))
	_, err := inbox.New(e, more...).Act(t.Context(), action, contract.Inbound{Channel: contract.ChannelMojaloop, Facts: facts}, 7)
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
			isRejected := errors.Is(err, inbox.ErrNotDone)
			if e.started != c.starts || isRejected != (c.refusal != "") || err != nil && !strings.Contains(err.Error(), c.refusal) {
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
	if err := e.act(t, contract.InboxCompensate, contract.Facts{State: "COMMITTED"}); e.started != "" || !errors.Is(err, inbox.ErrNotDone) {
		t.Errorf("started %q: %v", e.started, err)
	}
}

// A refund starts and finds its transfer COMMITTED, just after it was looked for: the payee must not be debited twice.
func TestARefundThatOvertakesAReversal(t *testing.T) {
	e := &onePayment{view: sdk.InstanceView{Ended: true, Variables: []byte(`{"tenantId":"blue","body":{"transferId":"t-1"},"credit":{"outcome":"done"}}`)}}
	refunds := inbox.Refunds(func(context.Context, string, string) (string, contract.Status, error) {
		if !e.bound {
			return "", contract.Status{}, sdk.ErrNotFound
		}
		return "r-1", contract.Status{State: contract.Reserved}, nil
	})
	err := e.act(t, contract.InboxRefund, contract.Facts{}, refunds)
	if e.started != "" || !errors.Is(err, inbox.ErrNotDone) {
		t.Errorf("started %q: %v", e.started, err)
	}
}

// The scheme's error came while the credit was held up, and its transfer led to no instance yet.
func TestAnOrphanFindsItsPaymentLater(t *testing.T) {
	e := &onePayment{view: sdk.InstanceView{Instance: sdk.Instance{Key: 7}, Ended: true, Variables: []byte(`{"tenantId":"blue","incomingTransferId":"t-1"}`)}}
	box := inbox.New(e, inbox.WrapLateResults(lateresults.Wrap), inbox.Action(contract.InboxRefund, "reversal"))
	m := contract.Inbound{Channel: contract.ChannelMojaloop, Aliases: []contract.Alias{{Key: "t-1"}}}
	if s, err := box.Act(t.Context(), contract.InboxRefund, m, 0); err != nil || e.started != "reversal" || s.After != 7 {
		t.Errorf("started %q, about %d: %v", e.started, s.After, err)
	}
}
