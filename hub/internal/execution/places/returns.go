package places

import (
	"cmp"
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/execution/executor"
	"github.com/payhub/payhub/internal/payment"
)

// noteReturn deals with a callback about a done operation, which may have been returned. Unless the callback says so itself, it
// causes a query. If that gets no response, the journal gets a signal and the settlement repeats the query, because the provider may
// not call again.
func (c Callbacks) noteReturn(ctx context.Context, owner int64, p *payment.Payment, o *payment.Operation, proven rail.Result) error {
	if proven.State == rail.Unknown {
		proven = c.queryDone(ctx, owner, p, o)
	}
	switch proven.State {
	case rail.Returned:
		return c.reportReturn(ctx, p, o, proven)
	case rail.Rejected, rail.Unknown, rail.NotSent, rail.None: // a query that lacks a done operation is lagging
	default:
		return nil
	}
	if o.Unverified && p.Signals >= maxSignalsWhilePolled { // the settlement is still querying
		return nil
	}
	if p.Signals >= maxSignals {
		return errTooManySignals
	}
	signal := payment.Signal{Reference: o.Reference, Requery: true}
	_, _, err := c.Engine.AppendJournal(ctx, sdk.Append{Instance: owner, Name: payment.SignalCallback, Variables: signal, Signal: true})
	return err
}

// needsReport reports whether a notice alone would leave its return unread. No task reads one while the flow of a COMMITTED payment
// waits, and none judges a return that is booked already.
func needsReport(p *payment.Payment, r payment.Return) bool {
	return p.History.Final == contract.Committed && (!p.Flow.Ended || payment.FindReturn(p, r) != nil)
}

func (c Callbacks) reportReturn(ctx context.Context, p *payment.Payment, o *payment.Operation, proven rail.Result) error {
	returned := executor.ReturnOf(o, *cmp.Or(proven.Return, &rail.Return{}))
	if !payment.IsNewReport(p, returned) {
		return nil
	}
	if p.Signals >= maxSignals {
		return errTooManySignals
	}
	_, err := c.Report(ctx, p, returned, "")
	return err
}

// Requery repeats the query that a callback or a decision has left open, for a COMMITTED payment whose flow has no task to do that.
func (c Callbacks) Requery(ctx context.Context, owner int64, p *payment.Payment) error {
	o := payment.Returnable(p)
	if o == nil || !o.Unverified {
		return nil
	}
	switch queried := c.queryDone(ctx, owner, p, o); {
	case queried.State == rail.Returned:
		return c.reportReturn(ctx, p, o, queried)
	case queried.State == rail.Rejected && o.ByOperator:
		return c.signal(ctx, owner, p, o, queried)
	}
	return nil
}

// queryDone queries a done operation, unless the rail reads its callbacks itself or has no query.
func (c Callbacks) queryDone(ctx context.Context, owner int64, p *payment.Payment, o *payment.Operation) rail.Result {
	at := p.PlaceOf(o)
	on := c.Rails.Find(at.Tenant, at.Rail)
	if on == nil || on.Gate.Down() {
		return rail.Result{}
	}
	if provesOutcomes(ctx, on, o) {
		return rail.Result{State: rail.Done}
	}
	if _, quotes := on.Rail.(rail.Quoter); quotes { // its query needs the executor's memos
		return rail.Result{}
	}
	ctx, cancel := context.WithTimeout(ctx, callbackTimeout/2) // the rest is for storing the result
	defer cancel()
	return on.Query(ctx, executor.RailOperation(owner, p, o))
}

// provesOutcomes reports whether the outcomes of an operation come with its rail's callbacks, so that a query would add nothing.
func provesOutcomes(ctx context.Context, on *Configured, o *payment.Operation) bool {
	_, reads := on.Rail.(rail.CallbackReader)
	can, _ := on.Capabilities(ctx) // without them, a query is tried
	inBulk := can.Submissions != nil && (!can.Submissions.SinglePayouts || o.Member != payment.Membership{})
	return reads || can.NoQuery || inBulk && o.Kind == payment.Payout
}

var errNoResponse = errors.New("the rail has not responded to the query that the callback needs")

// requeryRejected queries an operation whose rejection was pushed, if a later callback has no outcome. The executor uses that rejection
// in place of a query, so it would never see a late success. Nor does it run while the flow of a final payment waits, so an outcome
// that the rail may still overturn is queried here too.
func (c Callbacks) requeryRejected(
	ctx context.Context, owner int64, p *payment.Payment, o *payment.Operation, proven rail.Result,
) (rail.Result, error) {
	wasPushed := o.Notice != nil && o.Notice.Finding == payment.FoundRejected
	needsQuery := wasPushed || payment.MayRepeat(p)
	waitsForFlow := p.History.Final != "" && !p.Flow.Ended && (o.State == payment.Rejected || o.ByOperator)
	if proven.State != rail.Unknown || !needsQuery && !waitsForFlow {
		return proven, nil
	}
	at := p.PlaceOf(o)
	on := c.Rails.Find(at.Tenant, at.Rail)
	if on == nil || provesOutcomes(ctx, on, o) {
		return proven, nil
	}
	if _, quotes := on.Rail.(rail.Quoter); quotes && !needsQuery { // Its query needs the executor's memos.
		return proven, nil
	}
	ctx, cancel := context.WithTimeout(ctx, callbackTimeout/2) // the rest is for storing the result
	defer cancel()
	queried := on.Query(ctx, executor.RailOperation(owner, p, o))
	if queried.State == rail.Unknown && needsQuery { // Otherwise the settlement queries it, once the flow has ended.
		return queried, errNoResponse
	}
	return queried, nil
}

// applyExpired takes news about an operation whose payment has left the engine. It books a return, and accepts a repeated success.
// Anything else gives errNoOperation, and so reaches an operator. from has no rail if the news may be of any rail of its tenant.
func (c Callbacks) applyExpired(
	ctx context.Context, from payment.Place, reference string, read func(*payment.Payment, *payment.Operation) rail.Result,
) (instance int64, err error) {
	brief, cancel := context.WithTimeout(ctx, archiveTimeout)
	defer cancel()
	p, instance, err := c.Archive.ExpiredPayment(brief, transactionOf(reference), func(p *payment.Payment) bool {
		o := payment.Returnable(p)
		if o == nil || o.Reference != reference {
			return false
		}
		at := p.PlaceOf(o)
		return at.OnRail() && at == payment.Place{Tenant: from.Tenant, Rail: cmp.Or(from.Rail, at.Rail)}
	})
	if err != nil { // the inbox keeps the news, also while the store is down
		return 0, errNoOperation
	}
	o := payment.Returnable(p)
	proven := read(p, o)
	if proven.State == rail.Unknown {
		proven = c.queryDone(ctx, instance, p, o)
	}
	switch proven.State {
	case rail.Done:
		return instance, nil
	case rail.Returned:
		_, err := c.Report(ctx, p, executor.ReturnOf(o, *cmp.Or(proven.Return, &rail.Return{})), "")
		if err == nil {
			return instance, nil
		}
		c.Log.Warn("a return cannot be booked yet, so it goes to the inbox", "transactionId", p.Terms.TransactionID, "error", err)
	}
	return 0, errNoOperation
}
