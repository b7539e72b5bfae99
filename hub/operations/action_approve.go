package operations

import (
	"context"
	"net/http"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// permissionFor is what an action of a kind needs.
func permissionFor(kind contract.ActionKind) Permission {
	switch kind {
	case contract.ActionRefund, contract.ActionDecide, contract.ActionSettle, contract.ActionFund, contract.ActionApproveBatch:
		return Money
	}
	return Repair
}

// approveAction serves POST /api/v1/actions/{id}/approve: a second person agrees, and the action is carried out.
func (a *API) approveAction(r *request) (any, error) { return a.answerAction(r, true) }

// refuseAction serves POST /api/v1/actions/{id}/refuse: nothing is done. Who asked for the action may take it back so.
func (a *API) refuseAction(r *request) (any, error) { return a.answerAction(r, false) }

func (a *API) answerAction(r *request, approve bool) (any, error) {
	id, err := r.text("id")
	if err != nil {
		return nil, err
	}
	var body why
	if err := r.read(&body); err != nil {
		return nil, err
	}
	reason, err := because(body.Reason)
	if err != nil {
		return nil, err
	}
	found, err := a.action(r.Context(), id)
	if err != nil {
		return nil, err
	}
	if approve {
		if _, err := a.gate(r.Request, permissionFor(found.Action.Kind)); err != nil { // nobody has done more than they may do themselves
			return nil, refuse(http.StatusForbidden, "ask somebody who may do it", "you may not %s yourself: %v", found.Action.Kind, err)
		}
	}
	switch {
	case found.State != contract.ActionStateWaiting:
		return nil, refuse(http.StatusConflict, "see GET /api/v1/actions/{id}", "the action is %s and waits for nobody", found.State)
	case approve && found.Action.By == r.actor:
		return nil, refuse(http.StatusConflict, "ask somebody else", "a second person has to agree, and %s asked for it", r.actor)
	}
	answer := contract.Approval{Approve: approve, By: r.actor, Reason: reason, At: a.now().UTC().Truncate(time.Millisecond)}
	if err := a.tell(r.Context(), id, answer); err != nil {
		return nil, err
	}
	a.log.Info("a second person answered", "id", id, "by", r.actor, "approve", approve)
	now, err := a.follow(r.Context(), id, func(s contract.ActionState) bool {
		return s != contract.ActionStateRunning && s != contract.ActionStateWaiting
	})
	return standing(now), err
}

// tell gives the answer to the flow. One that was started just now may not wait yet.
func (a *API) tell(ctx context.Context, id string, answer contract.Approval) error {
	told := false
	err := eventually(ctx, answerTime/2, func(ctx context.Context) (bool, error) {
		o, err := a.engine.PublishRemembered(ctx, sdk.Message{
			Name: contract.MessageOperatorApproval, CorrelationKey: id, ID: answer.By + " " + answer.At.Format(time.RFC3339Nano),
			Variables: contract.ApprovalMessage{Approval: answer},
		}, time.Hour)
		told = err == nil && len(o.Instances) > 0
		return told, err
	})
	if err == nil && !told {
		err = refuse(http.StatusConflict, "see GET /api/v1/actions/{id}", "the action waits for nobody any more")
	}
	return err
}
