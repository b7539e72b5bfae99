package api

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
)

// A payer's consent and an operator's decision reach a payment with legs as signals in its journal. A flow without legs waits for a
// message instead.

// confirmTransfer passes a payer's consent on to its payment.
func (a *API) confirmTransfer(r *http.Request, caller tenant.Tenant, accept bool) reply {
	ctx, id := r.Context(), r.PathValue("transactionId")
	if len(id) != 36 || !printable(id, 36) {
		return refuse(notFound())
	}
	for appended := false; ; appended = true {
		view, err := a.engine.Lookup(ctx, sdk.OnceKey{Tenant: caller.ID, API: apiTransfer, Key: id})
		if errors.Is(err, sdk.ErrNotFound) {
			view, err = a.engine.Lookup(ctx, sdk.OnceKey{Tenant: caller.ID, API: apiCollection, Key: id})
		}
		if err != nil && !errors.Is(err, sdk.ErrNotFound) {
			return refuse(engineProblem(ctx, err, ""))
		}
		p := entry.WithLegs(view)
		if p == nil {
			return a.passConsent(r, caller, accept, a.transferAsked)
		}
		if given := confirmationGiven(p); given != "" {
			answer := consented(accept, given)
			if appended {
				answer.header = nil // it is no replay
			}
			return answer
		}
		if appended || !payment.AwaitsConfirmation(p) {
			idle := problem(http.StatusConflict, codeNoTransfer, "nothing waits for the payer's consent now; query the state")
			return refuse(idle.at("transactionId"))
		}
		signal := payment.Signal{Confirmation: &payment.Confirmation{Accept: accept, Version: p.Draft.Version}}
		_, _, err = a.engine.AppendJournal(ctx, sdk.Append{Instance: view.Key, Name: payment.SignalConfirmation, Variables: signal, Signal: true})
		if err != nil {
			return refuse(engineProblem(ctx, err, ""))
		}
	}
}

// confirmationGiven is the response that counts; empty if there is none.
func confirmationGiven(p *payment.Payment) contract.Outcome {
	if p.Draft.Confirmed {
		return contract.Done
	}
	if p.Draft.AskedAt != 0 && p.Failure != nil && p.Failure.Code == contract.CodePayerRejected {
		return contract.Rejected
	}
	return ""
}

// aimAtLegs completes a decision about a payment with legs, which goes into a journal and not to a waiting flow. It names the exact
// operation, so that a decision which waits for approval cannot apply to a later one.
func aimAtLegs(ctx context.Context, a *API, action *contract.OperatorAction) *Problem {
	target := &action.Targets[0]
	view, err := lookUpAtAnyTenant(ctx, a, target.TransactionID)
	if errors.Is(err, sdk.ErrNotFound) {
		return nil
	}
	if err != nil {
		return operatorProblem(ctx, err, "id")
	}
	p := entry.WithLegs(view)
	if p == nil {
		return nil
	}
	target.Instance = view.Key
	if action.Decision == contract.DecideRetry && p.Status().State == contract.InDoubt {
		return nil
	}
	for _, o := range slices.Backward(p.Operations) {
		if o.Overdue && stepOf(o) == action.Operation {
			action.Operation = contract.Operation(strings.TrimPrefix(o.Reference, contract.Key(target.TransactionID, "")))
			return nil
		}
	}
	return nothingInDoubt()
}

// lookUpAtAnyTenant finds a payment for an operator, whose request names no tenant.
func lookUpAtAnyTenant(ctx context.Context, a *API, id string) (sdk.InstanceView, error) {
	for _, t := range a.tenants.All() {
		if view, err := a.lookUpOrder(ctx, t.ID, id); !errors.Is(err, sdk.ErrNotFound) {
			return view, err
		}
	}
	return sdk.InstanceView{}, sdk.ErrNotFound
}

// stepOf is what this endpoint calls an operation. It has no name for those of fees and splits.
func stepOf(o *payment.Operation) contract.Operation {
	switch {
	case o.Kind == payment.Payout, o.Kind == payment.Transfer:
		return contract.OpCredit
	case o.Kind == payment.Collect:
		return contract.OpHold
	case o.Leg == payment.PayerLeg, o.Leg == payment.PayeeLeg:
		return contract.Operation(o.Kind)
	}
	return ""
}
