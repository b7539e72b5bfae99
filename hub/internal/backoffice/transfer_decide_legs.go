package backoffice

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/ops"
	"github.com/payhub/payhub/internal/payment"
)

// journals is an engine that keeps journals; *sdk.Client is one.
type journals interface {
	AppendJournal(ctx context.Context, entry sdk.Append) (variables []byte, appended bool, err error)
}

// transferOfRefund returns the payment with legs that makes a refund, because callers know only the refund's id. It returns any other
// row as it is. The payment of a request to pay may be another tenant's.
func transferOfRefund(ctx context.Context, store *ops.Store, t ops.Transfer) (ops.Transfer, error) {
	if !t.Request || t.Details.TransferID == "" {
		return t, nil
	}
	found, err := ops.TransfersByID(ctx, store, t.Details.TransferID)
	for _, transfer := range found {
		if transfer.Payment != nil && transfer.Payment.Terms.Refund != nil && transfer.Tenant == t.Tenant {
			t = transfer
		}
	}
	return t, err
}

// planDecision checks a decision about a payment with legs. The plan names the operation, so that a decision which waits for approval
// cannot apply to another one.
func planDecision(t ops.Transfer, p *payment.Payment, d decision) (plan, error) {
	status := p.Status()
	if status.State.Final() {
		return plan{}, refuse(http.StatusConflict, "only a payment that is not final needs a decision", "the payment is %s", status.State)
	}
	planned := plan{
		kind: contract.ActionDecide, reason: d.Reason,
		targets: []contract.ActionTarget{{TransactionID: t.TransactionID, Instance: t.InstanceKey}},
		effect:  "payhub queries or repeats the payment's open operations now", details: contract.ActionDetails{Decision: d.Decision},
	}
	if d.Decision != contract.DecideRetry {
		o := undecided(p, d.Operation)
		if o == nil {
			return plan{}, nothingToDecide(p, d.Operation)
		}
		planned.details.Operation, planned.details.Reference = operationName(p, o), d.Reference
		planned.effect = fmt.Sprintf("payhub first queries %s for %s, and counts it as %s only if that gives no outcome; "+
			"a later outcome from there overrides the decision, and what was given back or paid again meanwhile may then be lost",
			p.PlaceOf(o), o.Reference, d.Decision)
		if o == p.Contradiction() && d.Decision != contract.DecideDone {
			return plan{}, refuse(http.StatusConflict, "decide done", "the payment cannot be undone: %s", o.Reason)
		}
		if o == p.Contradiction() || p.DoubtfulClaim() != nil {
			planned.effect = fmt.Sprintf("%s counts as %s", o.Reference, d.Decision)
		}
		if d.Decision == contract.DecideResend && !payment.MayResend(o) {
			return plan{}, errNoResend
		}
		if o.Resendable {
			planned.effect = fmt.Sprintf(effectsWithoutQuery[d.Decision], o.Reference, p.PlaceOf(o))
		}
		if d.Decision == contract.DecideDone && d.Reference == "" && lacksReceipt(p, o) {
			planned.effect += riskWithoutReceipt
		}
		planned.details.Pending = !o.Overdue
		if planned.details.Pending {
			planned.effect += "; the provider has accepted the operation, and may still execute or reject it"
		}
	}
	if status.State == contract.InDoubt {
		planned.effect += ". It is in doubt: " + status.Reason
	}
	if t.HasIncident {
		planned.effect += "; a task that has an incident continues only after you retry the payment"
	}
	return planned, nil
}

const riskWithoutReceipt = "; the decision has no receipt as its reference, so the money is credited twice if the rail has reported it " +
	"as an incoming payment, or does so later, or if its statement row was credited"

// lacksReceipt reports whether an operation is a collection whose money payhub could not recognize in another payment.
func lacksReceipt(p *payment.Payment, o *payment.Operation) bool {
	return o.Kind == payment.Collect && p.Terms.Received == "" && len(p.Claims) == 0
}

var errNoResend = refuse(http.StatusConflict, "decide done, rejected or retry",
	"resend is only for a credit in doubt at a credit-only account system")

// effectsWithoutQuery say what a decision does at a credit-only account system.
var effectsWithoutQuery = map[contract.Decision]string{
	contract.DecideDone:     "%s counts as posted at %s, which cannot be queried; if it is not, the payee never gets the money",
	contract.DecideRejected: "%s counts as not posted at %s, which cannot be queried; if it is, the money is paid twice",
	contract.DecideResend:   "%s is sent once more to %s, which cannot be queried; if it is posted already, the payee is credited twice",
}

func nothingToDecide(p *payment.Payment, named contract.Operation) error {
	if o := p.Undecided(); o != nil && !payment.Decidable(p, o) {
		return refuse(http.StatusConflict, "see payhub submission decide", "the payout is decided with its submission %s", o.Member.Submission)
	}
	if o := p.Undecided(); o != nil {
		return refuse(http.StatusConflict, "omit operation", "the operation in doubt is %s, not %s", operationName(p, o), named)
	}
	for _, o := range p.Operations {
		if payment.Decidable(p, o) {
			name := string(operationName(p, o))
			return refuse(http.StatusConflict, "wait, or set operation to "+name+" to decide it now",
				"no operation is in doubt, and %s is pending at %s", name, p.PlaceOf(o))
		}
	}
	status := p.Status()
	what := "the payment is " + string(status.State) + ", and none of its operations has an unknown outcome after its deadline"
	if status.Reason != "" {
		what += ": " + status.Reason
	}
	return refuse(http.StatusConflict, "wait, or fix the cause and decide retry", "%s", what)
}

// operationName is the name from which [contract.Key] derives the reference of an operation, such as credit or fee:credit.
func operationName(p *payment.Payment, o *payment.Operation) contract.Operation {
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
func (a *transferActions) decideLegs(
	ctx context.Context, action contract.OperatorAction, view sdk.InstanceView, p *payment.Payment,
) (contract.ActionItem, error) {
	engine, ok := a.engine.(journals)
	if !ok {
		return failed("this engine keeps no journals"), nil
	}
	name := payment.SignalDecision + action.ID
	recorded := succeeded("the decision %s is in the payment's journal", action.Decision)
	if slices.ContainsFunc(view.Journal, func(e sdk.JournalEntry) bool { return e.Name == name }) { // an earlier delivery appended it
		return recorded, nil
	}
	signal := payment.Signal{
		Decision: &payment.Decision{Decision: action.Decision, Reference: action.Reference, Reason: action.Reason, By: action.By},
	}
	if state := p.Status().State; state.Final() {
		return failed("the payment is %s by now", state), nil
	}
	if action.Decision != contract.DecideRetry {
		o := undecided(p, action.Operation)
		if o == nil {
			return failed("the outcome of the operation is no longer in doubt"), nil
		}
		if !o.Overdue && !action.Pending {
			return failed("the operation is no longer in doubt: its provider has accepted it since the request"), nil
		}
		signal.Reference, signal.WhilePending = o.Reference, action.Pending
	}
	_, _, err := engine.AppendJournal(ctx, sdk.Append{Instance: view.Key, Name: name, Variables: signal, Unique: true, Signal: true})
	return recorded, err
}
