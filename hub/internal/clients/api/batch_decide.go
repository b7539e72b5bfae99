package api

import (
	"encoding/json"
	"errors"
	"net/http"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/internal/auth"
)

// approvals is an Operator that can require a second operator.
type approvals interface {
	NeedsApproval(contract.ActionKind) bool
}

// decisionReason returns the reason in the body of a decision. Any other body is ignored, as it always was.
func decisionReason(r *http.Request) (string, *Problem) {
	var body struct {
		Reason string `json:"reason"`
	}
	if text, p := readBody(r); p != nil || json.Unmarshal(text, &body) != nil {
		return "", nil
	}
	reason := oneLine(body.Reason)
	var v violations
	text(&v, "reason", reason, 512)
	return reason, v.problem()
}

// decideBatch serves POST /batchtransactions/{batchId}/approve, /approve-new-rows and /reject, for a held batch.
func (a *API) decideBatch(verb string) func(*http.Request) reply {
	approve, kind := verb != "reject", contract.ActionApproveBatch
	if verb == "approve-new-rows" {
		kind = contract.ActionApproveNewRows
	}
	return func(r *http.Request) reply {
		// An operator acts on any tenant's batch, and need not be one of its clients.
		var v violations
		owner, known := a.tenants.Get(one(r, &v, headerTenant))
		if !known {
			v.add(codeMissing, headerTenant, "must name the tenant of the batch")
		}
		if p := v.problem(); p != nil {
			return refuse(p)
		}
		if err := auth.CheckTenant(r.Context(), owner.ID); err != nil {
			return refuse(problem(http.StatusForbidden, codeForbidden, err.Error()).at(headerTenant))
		}
		id := r.PathValue("batchId")
		if len(id) != 36 || !printable(id, 36) {
			return refuse(noBatch())
		}
		reason, p := decisionReason(r)
		if p != nil {
			return refuse(p)
		}
		if checker, ok := a.operator.(approvals); ok && approve {
			// Only the first decision needs an approval. Any other request is a repeat or an error, and changes nothing below.
			switch found, err := batch.Find(r.Context(), a.engine, nil, owner.ID, id); {
			case errors.Is(err, sdk.ErrNotFound):
				return refuse(noBatch())
			case err != nil:
				return refuse(engineProblem(r.Context(), err, flows.Batch))
			case found.Status == batch.Held && (found.Draft || checker.NeedsApproval(kind)):
				action := contract.OperatorAction{Kind: kind, Approval: true, Targets: []contract.ActionTarget{{Tenant: owner.ID, Batch: id}}}
				action.Reason = reason
				return a.order(r, action, "approved", "batchId")
			}
		}
		decision := batch.Decision{Approved: approve, By: a.decides(r, ""), NewRowsOnly: kind == contract.ActionApproveNewRows, Reason: reason}
		switch err := batch.Decide(r.Context(), a.engine, owner.ID, id, decision); {
		case errors.Is(err, sdk.ErrNotFound):
			return refuse(problem(http.StatusNotFound, codeIDNotFound, "this tenant has no such batch that was held"))
		case errors.Is(err, sdk.ErrKeyReused):
			return refuse(problem(http.StatusConflict, codeExists, "another decision was already made for this batch"))
		case err != nil:
			return refuse(batchProblem(r.Context(), err))
		}
		outcome := "rejected"
		if approve {
			outcome = "approved"
		}
		auth.NoteEffect(r.Context(), "batch %s is %s", id, outcome)
		return ok(Acted{Outcome: outcome})
	}
}
