package payments

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
)

// planLegs names the operation of a decision, so that one which waits for approval cannot apply to another.
func planLegs(p *payment.Payment, d Decision) (contract.ActionDetails, error) {
	o, err := decidedOperation(p, d.Decision, d.Operation)
	if o == nil {
		return contract.ActionDetails{Decision: d.Decision}, err
	}
	details := contract.ActionDetails{Decision: d.Decision, Operation: OperationName(p, o), Reference: d.Reference}
	details.Pending = !o.Overdue
	return details, nil
}

// decidedOperation checks a decision, and returns its operation. A retry has none.
func decidedOperation(p *payment.Payment, decision contract.Decision, name contract.Operation) (*payment.Operation, error) {
	if state := p.Status().State; state.Final() {
		return nil, action.Conflict("only a payment that is not final needs a decision", "the payment is %s", state).Coded("not-in-doubt")
	}
	if decision == contract.DecideRetry {
		return nil, nil
	}
	o := undecided(p, name)
	switch {
	case o == nil:
		return nil, nothingToDecide(p, name)
	case o == p.Contradiction() && decision != contract.DecideDone:
		return nil, action.Conflict("decide done", "the payment cannot be undone: %s", o.Reason).Coded("only-done")
	case decision == contract.DecideResend && !payment.MayResend(o):
		return nil, ErrNoResend
	}
	return o, nil
}

func (k *Kinds) effectOnLegs(ctx context.Context, a contract.OperatorAction, p *payment.Payment, hasIncident bool) (action.Effect, error) {
	o, err := decidedOperation(p, a.Decision, a.Operation)
	if err != nil {
		return action.Effect{}, err
	}
	e := action.Describe("payhub queries or repeats the payment's open operations now")
	if o != nil {
		e = k.effectOnOperation(a, p, o)
	}
	if o != nil && a.Decision == contract.DecideRejected {
		k.warnOfStatementRow(ctx, &e, p)
	}
	if o == nil && payment.AwaitsExcessDecision(p) {
		if err := k.addLateDebits(ctx, &e, p); err != nil {
			return e, err
		}
		e.Warn(contract.EffectWarning{Code: "late-refund"},
			"; that books the refund: it debits the account, or opens a receivable for money that was moved from there")
	}
	if status := p.Status(); status.State == contract.InDoubt {
		e.Sentence += ". It is in doubt: " + status.Reason
	}
	if hasIncident {
		e.Sentence += "; a task that has an incident continues only after you retry the payment"
	}
	return e, nil
}

// warnOfStatementRow warns if a reconciliation has found the money of a payment in doubt. A decision must work without the store.
func (k *Kinds) warnOfStatementRow(ctx context.Context, e *action.Effect, p *payment.Payment) {
	if k.Store == nil {
		return
	}
	filter := ops.BreakFilter{
		TransactionID: p.Terms.TransactionID, State: string(ops.BreakOpen), Kind: string(ops.BreakDifferentState), Source: "statement",
	}
	switch open, err := ops.NewBreakCases(k.Store).List(ctx, filter, ops.Page{Limit: 1}); {
	case err != nil:
		e.Sentence += "; the statements could not be checked"
	case len(open.Items) > 0 && open.Items[0].Break.State == string(contract.InDoubt):
		e.Warn(contract.EffectWarning{Code: "on-statement"}, "; the provider's statement shows money for this payment")
	}
}

// addLateDebits adds what each account pays of a late refund, and what becomes a receivable in its place.
func (k *Kinds) addLateDebits(ctx context.Context, e *action.Effect, p *payment.Payment) error {
	payee := action.PartyOf(p.Leg(payment.PayeeLeg))
	for _, l := range p.Legs {
		if l.Side != payment.Debit || l.Role == payment.RoleExchange {
			continue
		}
		owed, err := k.uncovered(ctx, p, &l)
		if err != nil {
			return err
		}
		if l.Amount.Minor -= owed.Minor; l.Amount.IsPositive() {
			e.Move(action.PartyOf(&l), payee, l.Amount)
		}
		if owed.IsPositive() {
			e.Move(action.PartyOf(new(payment.JournalLeg(l.Tenant, payment.RoleReceivable, ""))), payee, owed)
		}
	}
	return nil
}

func (k *Kinds) uncovered(ctx context.Context, p *payment.Payment, debit *payment.Leg) (money.Amount, error) {
	if k.Intake == nil {
		return money.Amount{}, nil
	}
	return k.Intake.Refunds().Lacking(ctx, p.Terms, debit.ID)
}

func (k *Kinds) effectOnOperation(a contract.OperatorAction, p *payment.Payment, o *payment.Operation) action.Effect {
	var e action.Effect
	e.Attempts = []string{o.Reference}
	payee := p.Leg(payment.PayeeLeg)
	e.Move(action.PartyOf(p.Leg(payment.PayerLeg)), action.PartyOf(payee), cmp.Or(p.Leg(o.Leg), payee).Amount)
	if o.Leg == payment.PayeeLeg {
		addPayersFees(&e, p)
	}
	canQuery := k.Places.Find(p.PlaceOf(o)) != nil && !k.isCreditOnly(p.PlaceOf(o))
	switch {
	case o.Resendable && canQuery && a.Decision == contract.DecideResend:
		e.Sentence = fmt.Sprintf("payhub queries %s for %s, and sends it once more unless it is there; "+
			"if the first request is posted after that, the money moves twice", p.PlaceOf(o), o.Reference)
	case o.Resendable && !canQuery:
		e.Warn(contract.EffectWarning{Code: "cannot-be-queried"}, effectsWithoutQuery[a.Decision], o.Reference, p.PlaceOf(o))
	case o == p.Contradiction() || p.DoubtfulClaim() != nil:
		e.Warn(contract.EffectWarning{Code: "not-queried"}, "%s counts as %s", o.Reference, a.Decision)
	case o.Disputed && a.Decision == contract.DecideDone && !p.PlaceOf(o).OnRail():
		e.Warn(contract.EffectWarning{Code: "not-queried"},
			"%s counts as done, although %s has no trace of it; check that staff have posted it by hand", o.Reference, p.PlaceOf(o))
	case k.isCreditOnly(p.PlaceOf(o)):
		e.Warn(contract.EffectWarning{Code: "cannot-be-queried"}, "%s counts as %s at %s, which cannot be queried; check its books first",
			o.Reference, a.Decision, p.PlaceOf(o))
	default:
		e.Sentence = fmt.Sprintf("payhub first queries %s for %s, and counts it as %s only if that gives no outcome; "+
			"a later outcome from there overrides the decision, and what was given back or paid again meanwhile may then be lost",
			p.PlaceOf(o), o.Reference, a.Decision)
	}
	if a.Decision == contract.DecideDone && a.Reference == "" && lacksReceipt(p, o) {
		e.Warn(contract.EffectWarning{Code: "no-receipt"}, riskWithoutReceipt)
	}
	if a.Pending || o.Unresolved() && !o.Overdue {
		e.Warn(contract.EffectWarning{Code: "pending"}, "; the provider has accepted the operation, and may still execute or reject it")
	}
	return e
}

// addPayersFees adds the fees that stand or fall with the payee's credit.
func addPayersFees(e *action.Effect, p *payment.Payment) {
	for _, l := range p.Legs {
		if l.Bearer == payment.PayerBears {
			e.Charge(action.PartyOf(p.Leg(payment.PayerLeg)), contract.EffectParty{Role: string(payment.RoleFee), Tenant: l.Tenant}, l.Amount)
		}
	}
}

func (k *Kinds) isCreditOnly(at payment.Place) bool {
	place := k.Places.Find(at)
	return place != nil && place.CreditOnly
}

const riskWithoutReceipt = "; the decision has no receipt as its reference, so the money is credited twice if the rail has reported it " +
	"as an incoming payment, or does so later, or if its statement row was credited"

// lacksReceipt reports whether an operation is a collection whose money payhub could not recognize in another payment.
func lacksReceipt(p *payment.Payment, o *payment.Operation) bool {
	return o.Kind == payment.Collect && p.Terms.Received == "" && len(p.Claims) == 0
}

// ErrNoResend rejects the decision resend for any other operation.
var ErrNoResend = action.Conflict("decide done, rejected or retry",
	"resend is only for a credit in doubt at a credit-only account system")

// effectsWithoutQuery say what a decision does at a credit-only account system.
var effectsWithoutQuery = map[contract.Decision]string{
	contract.DecideDone:     "%s counts as posted at %s, which cannot be queried; if it is not, the payee never gets the money",
	contract.DecideRejected: "%s counts as not posted at %s, which cannot be queried; if it is, the money is paid twice",
	contract.DecideResend:   "%s is sent once more to %s, which cannot be queried; if it is posted already, the payee is credited twice",
}

func nothingToDecide(p *payment.Payment, named contract.Operation) error {
	if o := p.Undecided(); o != nil && !payment.Decidable(p, o) {
		return action.Conflict("see payhub submission decide", "the payout is decided with its submission %s", o.Member.Submission).
			Coded("decided-with-submission")
	}
	if o := p.Undecided(); o != nil {
		return action.Conflict("omit operation", "the operation in doubt is %s, not %s", OperationName(p, o), named)
	}
	for _, o := range p.Operations {
		if payment.Decidable(p, o) {
			name := string(OperationName(p, o))
			return action.Conflict("wait, or set operation to "+name+" to decide it now",
				"no operation is in doubt, and %s is pending at %s", name, p.PlaceOf(o))
		}
	}
	status := p.Status()
	what := "the payment is " + string(status.State) + ", and none of its operations has an unknown outcome after its deadline"
	if status.Reason != "" {
		what += ": " + status.Reason
	}
	return action.Conflict("wait, or fix the cause and decide retry", "%s", what).Coded("not-in-doubt")
}

// OperationName is the name from which [contract.Key] derives the reference of an operation, such as credit or fee:credit.
func OperationName(p *payment.Payment, o *payment.Operation) contract.Operation {
	return contract.Operation(strings.TrimPrefix(o.Reference, contract.Key(p.Terms.TransactionID, "")))
}

// undecided returns the named operation, or without a name the one that the status names. It is nil unless an operator may decide it.
// A pending operation must be named, because its provider is still working on it.
func undecided(p *payment.Payment, name contract.Operation) *payment.Operation {
	if name == "" {
		if o := p.Undecided(); o != nil && payment.Decidable(p, o) {
			return o
		}
		return nil
	}
	if o := p.Operation(contract.Key(p.Terms.TransactionID, name)); o != nil && payment.Decidable(p, o) {
		return o
	}
	return nil
}

// decideLegs appends a decision to the journal of a payment with legs. The signal wakes the waiting task, or starts the settlement.
func (k *Kinds) decideLegs(
	ctx context.Context, a contract.OperatorAction, view sdk.InstanceView, p *payment.Payment,
) (contract.ActionItem, error) {
	name := payment.SignalDecision + a.ID
	recorded := action.Succeeded("the decision %s is in the payment's journal", a.Decision).Stating(contract.Fact{Code: "decision-recorded"})
	if slices.ContainsFunc(view.Journal, func(e sdk.JournalEntry) bool { return e.Name == name }) { // an earlier delivery appended it
		return recorded, nil
	}
	signal := payment.Signal{
		Decision: &payment.Decision{Decision: a.Decision, Reference: a.Reference, Reason: a.Reason, By: a.By},
	}
	if state := p.Status().State; state.Final() {
		return action.Failed("the payment is %s by now", state).Stating(contract.Fact{Code: "not-in-doubt"}), nil
	}
	if a.Decision != contract.DecideRetry {
		o := undecided(p, a.Operation)
		if o == nil {
			return action.Failed("the outcome of the operation is no longer in doubt").Stating(contract.Fact{Code: "not-in-doubt"}), nil
		}
		if !o.Overdue && !a.Pending {
			return action.Failed("the operation is no longer in doubt: its provider has accepted it since the request"), nil
		}
		signal.Reference, signal.WhilePending = o.Reference, a.Pending
	}
	_, _, err := k.Engine.AppendJournal(ctx, sdk.Append{Instance: view.Key, Name: name, Variables: signal, Unique: true, Signal: true})
	return recorded, err
}
