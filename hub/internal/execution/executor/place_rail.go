package executor

import (
	"cmp"
	"context"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

type railPlace struct {
	*delivery
	rail rail.Rail
}

func (r railPlace) traits(ctx context.Context) rail.Capabilities {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	traits, err := r.rail.Capabilities(ctx)
	if err != nil {
		traits = rail.Capabilities{PollEvery: traits.PollEvery, MaxPending: traits.MaxPending} // the tenant's settings
	}
	traits.PollEvery, traits.MaxPending = cmp.Or(traits.PollEvery, defaultPollEvery), cmp.Or(traits.MaxPending, defaultMaxPending)
	return traits
}

// readTimeout gives a lookup or a query as long as a request that moves money.
func (r railPlace) readTimeout() time.Duration { return max(callTimeout, r.payment.Terms.Timeout()) }

func railKind(l *payment.Leg) rail.Kind {
	if l.Side == payment.Debit {
		return rail.Collect
	}
	return rail.Payout
}

func (r railPlace) lookUp(ctx context.Context, l *payment.Leg) lookedUp {
	return r.find(ctx, l, rail.StageQuoting)
}

func (r railPlace) recheck(ctx context.Context, l *payment.Leg) lookedUp {
	return r.find(ctx, l, rail.StageScreening)
}

func (r railPlace) find(ctx context.Context, l *payment.Leg, stage rail.Stage) lookedUp {
	call, cancel := context.WithTimeout(ctx, r.readTimeout())
	defer cancel()
	can, err := r.rail.Capabilities(call)
	if err != nil {
		r.warn("the capabilities of a rail cannot be read", "rail", l.Place.String(), "error", err)
		return lookedUp{Result: rail.Result{Scope: rail.ScopePlace, Reason: "its capabilities cannot be read"}}
	}
	if !can.Supports(railKind(l)) {
		reason := "the rail " + l.Rail + " does not support the operation " + string(railKind(l))
		return lookedUp{Result: rail.Result{State: rail.Rejected, Code: contract.CodeUnsupported, Reason: reason}}
	}
	if fit := checkFit(call, r.delivery, l, l.Rail); fit != railFits {
		return lookedUp{Result: fit}
	}
	if fit := checkRulesInLookup(call, r.delivery, l); fit != railFits {
		return lookedUp{Result: fit}
	}
	if quoter, quotes := r.rail.(rail.Quoter); quotes && can.Quotes {
		return r.quote(ctx, quoter, l, stage)
	}
	submits := goesInBulk(r.payment, l.Rail, can) && railKind(l) == rail.Payout
	if submits && !r.payment.Terms.Ruleset().SlowRails {
		return lookedUp{Result: rail.Result{State: rail.Rejected, Code: contract.CodeUnsupported, Reason: needsFormat}}
	}
	found := r.findParty(call, l)
	found.Submits = submits
	if found.State != rail.Done || !can.QuotesCharge || stage != rail.StageQuoting {
		return found
	}
	found.Result, found.quoting = r.quoteCharge(call, l), true
	found.RailCharge = found.Charge
	return found
}

// quoteCharge fails closed, because a fee may depend on the charge.
func (r railPlace) quoteCharge(ctx context.Context, l *payment.Leg) rail.Result {
	quoter, quotes := r.rail.(rail.ChargeQuoter)
	if !quotes {
		return NoChargeQuote
	}
	answer := quoter.QuoteCharge(ctx, withInstruction(rail.Operation{Kind: railKind(l), Party: l.Party, Amount: l.Amount}, r.payment, l))
	valid := answer.Charge.Currency == l.Amount.Currency && answer.Charge.Minor >= 0
	if answer.State == rail.Done && !valid {
		answer = rail.Result{State: rail.Rejected, Reason: "the rail " + l.Rail + " has quoted no charge in " + string(l.Amount.Currency)}
	}
	answer.Code = cmp.Or(answer.Code, contract.CodeOther)
	return answer
}

// NoChargeQuote is the quote of a rail that is no rail.ChargeQuoter.
var NoChargeQuote = rail.Result{State: rail.Rejected, Code: contract.CodeUnsupported, Reason: "the rail declares quotes and has none"}

func (r railPlace) findParty(ctx context.Context, l *payment.Leg) lookedUp {
	finder, finds := r.rail.(rail.PartyFinder)
	if !finds {
		return lookedUp{Result: rail.Result{State: rail.Done}}
	}
	name, answer := finder.FindParty(rail.WithBankCode(ctx, r.payment.Terms.ProfileOf(l.ID).BankCode), l.Party)
	answer.Code = cmp.Or(answer.Code, contract.CodePartyNotFound)
	return lookedUp{LookedUpLeg: payment.LookedUpLeg{Name: shorten(name)}, Result: answer}
}

func (r railPlace) operation(ctx context.Context, o *payment.Operation, deadline time.Time) rail.Operation {
	op := RailOperation(r.Owner, r.payment, o)
	op.Deadline = deadline
	if r.traits(ctx).Quotes {
		op.Payment = describePayment(r.delivery, r.payment.PlaceOf(o).Rail, stageOf(r.delivery, o))
		op.Payment.Attempt = o.Attempt
	}
	if r.CallbackURL != nil {
		op.CallbackURL = r.CallbackURL(r.Owner, r.payment, o)
	}
	return op
}

func (r railPlace) send(ctx context.Context, o *payment.Operation, deadline time.Time) rail.Result {
	// The proof that a request is lost relies on this: however long the job took to get here, nothing is sent after the deadline.
	ctx, cancel := context.WithTimeout(ctx, deadline.Sub(r.now()))
	defer cancel()
	if ctx.Err() != nil {
		return tooLate
	}
	if can, err := r.rail.Capabilities(ctx); o.Attempt > 0 && (err != nil || !can.Supports(rail.Payout)) { // no lookup has checked this rail
		return rail.Result{State: rail.NotSent, Reason: "the rail " + o.Rail + " is not known to support payouts"}
	}
	if l := r.payment.Leg(o.Leg); o.Attempt > 0 && o.Rail != l.Rail {
		if fit := checkFit(ctx, r.delivery, l, o.Rail); fit != railFits {
			return rail.Result{State: rail.NotSent, Scope: rail.ScopeOperation, Reason: fit.Reason}
		}
	}
	if fit := checkRulesInSend(ctx, r.delivery, o); fit != railFits {
		return fit
	}
	answer := r.rail.Send(ctx, r.operation(ctx, o, deadline))
	if answer.State == rail.None { // only a query can say that
		answer.State = rail.Unknown
	}
	return answer
}

func (r railPlace) query(ctx context.Context, o *payment.Operation) rail.Result {
	ctx, cancel := context.WithTimeout(ctx, r.readTimeout())
	defer cancel()
	return r.rail.Query(ctx, r.operation(ctx, o, r.deadline(cmp.Or(o.SentAt, r.Now))))
}
