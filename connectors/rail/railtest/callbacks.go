package railtest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/platform/faultproxy"
)

var callbackRules = []rule{
	{"an operation ends although its callback is lost", "let a query find the outcome, or make the provider call back again", lostCallback},
	{"a callback may come before the response", "find the operation without the provider's reference, or report an error", earlyCallback},
	{"a late or repeated callback changes nothing", "return the same outcome and the same receipt each time", repeatedCallback},
	{
		"a callback that contradicts the provider is not believed",
		"check that the callback is about this operation, or confirm it by a query", contradictingCallback,
	},
}

var incomingRules = []rule{
	{
		"an incoming payment is reported under one reference",
		"report the provider's receipt as providerReference, with the payer's type and the amount, and declare an issuer", reportsIncoming,
	},
	{
		"an incoming payment that the hub has not stored is not acknowledged",
		"respond to the provider with an error unless payhub has returned 200", keepsIncoming,
	},
}

var errNoHub = unproven{"the kit has no address for callbacks", "if the provider calls back, pass --listen"}

const (
	noCallback skip = "the provider did not call back, so payhub will only poll"
	// callbackWait is how long the kit waits for the callback of an operation that has ended.
	callbackWait = 5 * time.Second
	// relayWait takes its place if the provider has not got the address, so that only the adapter can call it.
	relayWait = 500 * time.Millisecond
)

func isFinal(r rail.Result) bool {
	return r.State == rail.Done || r.State == rail.Rejected || r.State == rail.Returned
}

// query is payhub's: what callbacks have proved takes the place of the rail's query.
func (t trial) query(ctx context.Context, op rail.Operation) rail.Result {
	if pushed, found := t.lastPush(op); found && t.can.NoQuery {
		return pushed
	}
	reader, reads := t.Rail.(rail.CallbackReader)
	if !reads || t.Hub == nil {
		return t.queryRail(ctx, op)
	}
	var fresh []callback
	var notice rail.Result
	t.Hub.edit(op, func(in *inbox) { fresh, in.read, notice = in.callbacks[in.read:], len(in.callbacks), in.notice })
	var unreadable *rail.Result
	for _, c := range fresh {
		proven := reader.ReadCallback(ctx, op, c.request, c.body)
		if proven.State == rail.Unknown {
			unreadable = &proven
		} else if !isFinal(notice) || proven.State == rail.Done && notice.State == rail.Rejected || proven.State == rail.Returned {
			notice = proven
		}
	}
	t.Hub.edit(op, func(in *inbox) { in.notice = notice })
	if isFinal(notice) || notice.State == rail.Mismatch {
		return notice
	}
	op.ProviderReference = cmp.Or(op.ProviderReference, notice.ProviderReference)
	result := t.queryRail(ctx, op)
	if unreadable != nil && !isFinal(result) {
		return *unreadable
	}
	return result
}

// deliver returns what payhub learns from one callback alone.
func (t trial) deliver(ctx context.Context, op rail.Operation, c callback) rail.Result {
	if reader, reads := t.Rail.(rail.CallbackReader); reads {
		if proven := reader.ReadCallback(ctx, op, c.request, c.body); proven.State != rail.Unknown {
			return proven
		}
	}
	return t.queryRail(ctx, op)
}

// awaitCallback returns the first callback of an operation. If there is none, it has queried the operation until that has ended.
func (t trial) awaitCallback(ctx context.Context, op rail.Operation, poll bool) (first callback, err error) {
	var giveUp time.Time
	wait, next := callbackWait, poller{hub: t.Hub}
	if t.pattern != nil && !faultproxy.Contain(t.record.exchangesOf(op), path.Base(op.CallbackURL)) {
		wait = relayWait
	}
	for ctx.Err() == nil && (giveUp.IsZero() || time.Now().Before(giveUp)) {
		t.Hub.edit(op, func(in *inbox) {
			if len(in.callbacks) > 0 {
				first, in.read = in.callbacks[0], max(in.read, 1)
			}
		})
		if first.request != nil {
			return first, nil
		}
		next.wait(ctx)
		if giveUp.IsZero() && poll && isFinal(t.queryRail(ctx, op)) {
			giveUp = time.Now().Add(wait)
		}
	}
	return first, noCallback
}

// calledBack sends an operation for a party and takes its first callback, which the rail has not seen.
func (t trial) calledBack(ctx context.Context, party contract.Party) (op rail.Operation, sent rail.Result, first callback, err error) {
	if t.envelopes != nil {
		return op, sent, first, skip("a member of a submission has no callback address")
	}
	if t.Hub == nil {
		return op, sent, first, errNoHub
	}
	if party.ID == "" {
		return op, sent, first, noParty("--pending-party")
	}
	if t.pushes() {
		return op, sent, first, skip("the rail pushes its results instead")
	}
	op = t.operation(party)
	sent = t.send(ctx, op)
	op.ProviderReference = sent.ProviderReference
	if sent, err = t.act(ctx, op, sent); err != nil {
		return op, sent, first, err
	}
	_, reads := t.Rail.(rail.CallbackReader) // its queries may cause callbacks of their own
	first, err = t.awaitCallback(ctx, op, !reads)
	return op, sent, first, err
}

func lostCallback(ctx context.Context, t trial) error {
	op, sent, _, err := t.calledBack(ctx, t.Pending)
	if err != nil {
		return err
	}
	result, err := t.settle(ctx, op, sent)
	return cmp.Or(err, expect("the operation", result, rail.Done))
}

func earlyCallback(ctx context.Context, t trial) error {
	op, _, first, err := t.calledBack(ctx, t.Pending)
	if err != nil {
		return err
	}
	op.ProviderReference = ""
	result := t.deliver(ctx, op, first)
	if result.State == rail.Rejected || result.State == rail.Mismatch || result.State == rail.None && !t.can.Idempotent {
		return fmt.Errorf("after its callback, and without the provider's reference, the operation is %s", describe(result))
	}
	return nil
}

func repeatedCallback(ctx context.Context, t trial) error {
	op, _, first, err := t.calledBack(ctx, t.Pending)
	if err != nil {
		return err
	}
	done, err := t.settle(ctx, op, t.deliver(ctx, op, first))
	if err := cmp.Or(err, expect("the operation", done, rail.Done)); err != nil {
		return err
	}
	op.ProviderReference = done.ProviderReference
	again := t.deliver(ctx, op, first)
	if again.State == rail.Done && again.ProviderReference != done.ProviderReference {
		return fmt.Errorf("one operation has the two receipts %s and %s", done.ProviderReference, again.ProviderReference)
	}
	return expect("the operation after a second callback", again, rail.Done)
}

// contradictingCallback gives a rejected operation the callback of one that was paid.
func contradictingCallback(ctx context.Context, t trial) error {
	if t.Rejected.ID == "" {
		return noParty("--rejected-party")
	}
	_, _, success, err := t.calledBack(ctx, t.Pending)
	if err != nil {
		return err
	}
	op := t.operation(t.Rejected)
	sent := t.send(ctx, op)
	op.ProviderReference = sent.ProviderReference
	if result := t.deliver(ctx, op, success); result.State == rail.Done {
		return errors.New("an operation that the provider rejects is done after the callback of another one")
	}
	return nil
}

// notify makes the provider notify the rail of a payment, and returns what reached the hub.
func (t trial) notify(ctx context.Context, hubDown bool) (reported []rail.Incoming, acknowledged bool, err error) {
	if t.Notify == nil && t.can.Issuer == "" {
		return nil, false, skip("the rail names no issuer, so it reports no incoming payments")
	}
	if t.Hub == nil || t.Notify == nil {
		return nil, false, unproven{"no notification of an incoming payment is given", "pass --listen, --notify and --notification"}
	}
	t.Hub.reset(hubDown)
	acknowledged, err = t.Notify(ctx)
	reported = t.Hub.reset(false)
	if err == nil && len(reported) == 0 {
		err = errors.New("no report with a bearer token reached the hub at " + t.Hub.Address + IncomingPath + "TENANT/RAIL")
	}
	return reported, acknowledged, err
}

func reportsIncoming(ctx context.Context, t trial) error {
	var first rail.Incoming
	for i := range 2 {
		var reported []rail.Incoming
		var acknowledged bool
		var err error
		seen := cmp.Or(t.Webhooks, &Proxy{}).During(faultproxy.Plan{}, func() { reported, acknowledged, err = t.notify(ctx, false) })
		if err != nil {
			return err
		}
		in := reported[0]
		switch {
		case t.can.Issuer == "":
			return errors.New("the capabilities name no issuer, so payhub would reject the report")
		case !acknowledged:
			return errors.New("the hub stored the payment, and the provider got an error")
		case in.ProviderReference == "" || in.Payer.Type == "" || !in.Amount.IsPositive():
			return errors.New("the report lacks its providerReference, its payer's partyIdType, or an amount as a decimal string")
		case i > 0 && (in.ProviderReference != first.ProviderReference || in.Amount != first.Amount):
			return fmt.Errorf("one notification was reported as %s and as %s, so it would be credited twice",
				first.ProviderReference, in.ProviderReference)
		}
		if err := t.sameIncomingAmount(in, seen); err != nil {
			return finding{err, unitHint}
		}
		first = in
	}
	return nil
}

// sameIncomingAmount compares a report with the provider's notification, if that has the amount's digits.
func (t trial) sameIncomingAmount(in rail.Incoming, notification []faultproxy.Exchange) error {
	shown, err := sought(in.Amount).Check(notification, faultproxy.Unit(t.Unit))
	if err == nil || t.Unit == "" || errors.Is(err, faultproxy.ErrNoAmount) {
		return nil
	}
	return fmt.Errorf("the notification %s, in %s units, was reported as %s", shown, t.Unit, in.Amount)
}

func keepsIncoming(ctx context.Context, t trial) error {
	_, acknowledged, err := t.notify(ctx, true)
	if err == nil && acknowledged {
		return errors.New("the hub returned an error, and the provider got a success")
	}
	return err
}
