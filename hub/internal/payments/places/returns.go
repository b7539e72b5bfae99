package places

import (
	"cmp"
	"context"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/payments/executor"
	"github.com/payhub/payhub/internal/payment"
)

// noteReturn deals with a callback about a done operation, which may have been returned. Unless the callback says so itself, it
// causes a query. If that gets no response, the journal gets a signal and the settlement repeats the query, because the provider may
// not call again.
func (c Callbacks) noteReturn(ctx context.Context, owner int64, p *payment.Payment, o *payment.Operation, proven rail.Result) error {
	signal := payment.Signal{Reference: o.Reference}
	if proven.State == rail.Unknown {
		proven = c.queryDone(ctx, owner, p, o)
	}
	switch proven.State {
	case rail.Returned:
		returned := executor.ReturnOf(o, *cmp.Or(proven.Return, &rail.Return{}))
		if payment.FindReturn(p, returned) != nil {
			return nil
		}
		signal.Returns = []payment.Return{returned}
	case rail.Rejected, rail.Unknown, rail.NotSent:
		signal.Requery = true
	default:
		return nil
	}
	if signal.Requery && o.Unverified && p.Signals >= maxSignalsWhilePolled { // the settlement is still querying
		return nil
	}
	if p.Signals >= maxSignals {
		return errTooManySignals
	}
	_, _, err := c.Engine.AppendJournal(ctx, sdk.Append{Instance: owner, Name: payment.SignalCallback, Variables: signal, Signal: true})
	return err
}

// queryDone queries a done operation, unless the rail reads its callbacks itself.
func (c Callbacks) queryDone(ctx context.Context, owner int64, p *payment.Payment, o *payment.Operation) rail.Result {
	at := p.PlaceOf(o)
	on := c.Rails.Find(at.Tenant, at.Rail)
	if on == nil || on.Gate.Down() {
		return rail.Result{}
	}
	if _, reads := on.Rail.(rail.CallbackReader); reads {
		return rail.Result{State: rail.Done}
	}
	if _, quotes := on.Rail.(rail.Quoter); quotes { // its query needs the executor's memos
		return rail.Result{}
	}
	ctx, cancel := context.WithTimeout(ctx, callbackTimeout/2) // the rest is for storing the result
	defer cancel()
	return on.Query(ctx, executor.RailOperation(owner, p, o))
}
