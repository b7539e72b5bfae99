package api

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
)

// resolution is the body of POST /channel/transaction/{id}/resolve: an operator's decision for one of our own flows, or
// whatever variables a flow of Payment Hub EE wants.
type resolution struct {
	Operator *struct {
		contract.OperatorDecision
		Operation contract.Operation `json:"operation"` // which one is not known
	} `json:"operator"`
}

// resolveTransaction serves POST /channel/transaction/{id}/resolve. With operator in its body it ends an unknown outcome of
// one of our own flows; else all of the body becomes variables of the flow of Payment Hub EE that waits for a person.
func (a *API) resolveTransaction(r *http.Request) reply {
	var v violations
	id := r.PathValue("id")
	if id == "" || !printable(id, maxHeader) {
		v.add(codeFormat, "id", "must be printable text of at most %d bytes", maxHeader)
	}
	raw, p := readBody(r)
	if p != nil {
		return refuse(p)
	}
	body, p := canonical(raw)
	if p != nil {
		return refuse(p)
	}
	var decided resolution
	action := contract.OperatorAction{Kind: contract.ActionDecide, Targets: []contract.ActionTarget{{TransactionID: id}}}
	if decode(body, &decided, &v) && decided.Operator != nil {
		d := decided.Operator
		d.By = a.decides(r, d.By)
		validateDecision(&v, d.OperatorDecision, d.Operation)
		action.By, action.Reason = d.By, d.Reason
		action.Decision, action.Operation, action.Reference = d.Decision, d.Operation, d.Reference
	} else {
		action.Variables = body
	}
	if p := v.problem(); p != nil {
		return refuse(p)
	}
	if decided.Operator != nil {
		if p := aimAtLegs(r.Context(), a, &action); p != nil {
			return refuse(p)
		}
	}
	answer := a.order(r, action, "correlated", "id")
	if p := answer.problem; p != nil && p.status == http.StatusNotFound {
		return refuse(nothingInDoubt())
	}
	if answer.status != http.StatusAccepted { // until the action ends, id is only the caller's text and stays out of the log
		answer.transactionID = id
	}
	return answer
}

func nothingInDoubt() *Problem {
	return problem(http.StatusNotFound, codeNoTransfer,
		"no flow waits for a decision about this transaction now; check its state, and repeat this when it is in doubt").at("id")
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
	p := journal.WithLegs(view)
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

func validateDecision(v *violations, d contract.OperatorDecision, operation contract.Operation) {
	switch {
	case operation == "":
		v.add(codeMissing, "operator.operation", "is missing: the operation that is in doubt, such as credit")
	case !slices.Contains(contract.Operations(), operation):
		v.add(codeFormat, "operator.operation", "must be one of %v", contract.Operations())
	}
	decisions := []contract.Decision{contract.DecideDone, contract.DecideRejected, contract.DecideRetry}
	switch {
	case d.Decision == "":
		v.add(codeMissing, "operator.decision", "is missing")
	case !slices.Contains(decisions, d.Decision):
		v.add(codeFormat, "operator.decision", "must be one of %v", decisions)
	}
	if d.Reason == "" {
		v.add(codeMissing, "operator.reason", "is missing: the reason for the decision")
	}
	if d.By == "" {
		v.add(codeMissing, "operator.by", "is missing: who decides")
	}
	text(v, "operator.reason", d.Reason, 256)
	text(v, "operator.by", d.By, 128)
	text(v, "operator.reference", d.Reference, 128)
}
