package api

import (
	"net/http"
	"slices"

	"github.com/payhub/payhub/flows/contract"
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
