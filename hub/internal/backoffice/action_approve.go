package backoffice

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/auth"
)

// permissionFor is what an action of a kind needs.
func permissionFor(kind contract.ActionKind) Permission {
	switch kind {
	case contract.ActionRefund, contract.ActionDecide, contract.ActionSettle,
		contract.ActionFund, contract.ActionMigrate, contract.ActionApproveBatch,
		contract.ActionReturn, contract.ActionAssign, contract.ActionWithdrawStatement, contract.ActionAcceptStatement:
		return Money
	case contract.ActionSignDay, contract.ActionApproveNewRows, contract.ActionRecover, contract.ActionSkipRecovery:
		return Money
	case contract.ActionDecideSubmission, contract.ActionUploadResponse:
		return Money
	case contract.ActionApplySettings:
		return Administer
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
	if err := a.mayAnswer(r, found.Action, approve); err != nil {
		return nil, err
	}
	answer := contract.Approval{
		Approve: approve, By: r.actor, Subject: auth.SubjectID(r.Context()), Reason: reason, At: a.now().UTC().Truncate(time.Millisecond),
	}
	switch {
	case found.State != contract.ActionStateWaiting:
		return nil, refuse(http.StatusConflict, "see GET /api/v1/actions/{id}", "the action is %s and is not pending approval", found.State)
	case approve && !answer.Independent(found.Action):
		return nil, refuse(http.StatusConflict, "have another operator approve it", "%s requested this action and cannot also approve it", r.actor)
	}
	if err := a.tell(r.Context(), id, answer); err != nil {
		return nil, err
	}
	auth.NoteEffect(r.Context(), "action %s (%s by %s) gets approve=%t", id, found.Action.Kind, found.Action.By, approve)
	a.log.Info("an action was approved or rejected", "id", id, "by", r.actor, "approve", approve)
	now, err := a.follow(r.Context(), id, func(s contract.ActionState) bool {
		return s != contract.ActionStateRunning && s != contract.ActionStateWaiting
	})
	return standing(now), err
}

// mayAnswer checks what the route's permission leaves open. Under a Gate alone, an approver needs the permission for the action itself.
func (a *API) mayAnswer(r *request, action contract.OperatorAction, approve bool) (err error) {
	switch access, ok := auth.FromContext(r.Context()); {
	case ok && (approve || !requestedBy(r.Context(), action, r.actor)):
		err = access.Check(auth.Approve, auth.Resource{Tenant: action.Tenant})
	case !ok && approve:
		if _, err = a.gate(r.Request, permissionFor(action.Kind)); err != nil {
			err = fmt.Errorf("you may not %s yourself: %w", action.Kind, err)
		}
	}
	if err != nil {
		return refuse(http.StatusForbidden, "have an operator with that permission approve it", "%v", err)
	}
	return nil
}

// requestedBy reports whether the caller requested an action. Names decide only for an action without a subject.
func requestedBy(ctx context.Context, action contract.OperatorAction, name string) bool {
	if action.Subject == "" {
		return action.By == name
	}
	return action.Subject == auth.SubjectID(ctx)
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
		err = refuse(http.StatusConflict, "see GET /api/v1/actions/{id}", "the action is no longer pending approval")
	}
	return err
}
