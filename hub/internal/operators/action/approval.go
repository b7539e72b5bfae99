package action

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/ops"
)

func (s *Service) needsApproval(kind Rules, details contract.ActionDetails) bool {
	if kind.Approval == Always {
		return true
	}
	if len(s.FourEyes) == 0 {
		return false
	}
	// Variables can change which steps a flow runs, and a provider may still execute a pending operation.
	isRisky := len(details.Variables) > 0 || details.Attach != nil || details.Pending
	isListed := slices.Contains(s.FourEyes, kind.Name) || slices.Contains(s.FourEyes, kind.ListedWith)
	return kind.Approval != IfListed || isListed || isRisky
}

// Answer approves or refuses an action. Its requester may refuse it, which withdraws it.
type Answer struct {
	ActionID string
	Approve  bool
	Reason   string
	// LeaveOut has the rows of a batch that an approval does not pay.
	LeaveOut []int
}

// Answer records an answer, and returns the action once it has ended, or as it is after some seconds.
func (s *Service) Answer(ctx context.Context, caller Caller, a Answer) (ops.Action, error) {
	reason, err := CheckReason(a.Reason)
	if err != nil {
		return ops.Action{}, err
	}
	found, err := s.Get(ctx, a.ActionID)
	if err != nil {
		return ops.Action{}, err
	}
	if err := s.CheckAnswer(ctx, caller, found, a.Approve); err != nil {
		return ops.Action{}, err
	}
	if err := s.checkAnswered(ctx, caller, found.Action, a); err != nil {
		return ops.Action{}, err
	}
	approval := contract.Approval{
		Approve: a.Approve, By: caller.Name, Subject: auth.SubjectID(ctx), Reason: reason, At: s.Now().UTC().Truncate(time.Millisecond),
		LeaveOut: a.LeaveOut,
	}
	if err := s.publish(ctx, a.ActionID, approval); err != nil {
		return ops.Action{}, err
	}
	auth.NoteEffect(ctx, "action %s (%s by %s) gets approve=%t", a.ActionID, found.Action.Kind, found.Action.By, a.Approve)
	s.Log.Info("an action was approved or rejected", "id", a.ActionID, "by", caller.Name, "approve", a.Approve)
	return s.await(ctx, a.ActionID, func(state contract.ActionState) bool {
		return state != contract.ActionStateRunning && state != contract.ActionStateWaiting
	})
}

// CheckAnswer returns the rejection that the caller's approval or refusal of an action would get.
func (s *Service) CheckAnswer(ctx context.Context, caller Caller, found ops.Action, approve bool) error {
	if err := s.mayAnswer(ctx, caller, found.Action, approve); err != nil {
		return Forbidden("have an operator with that permission approve it", "%v", err)
	}
	approver := contract.Approval{By: caller.Name, Subject: auth.SubjectID(ctx)}
	switch {
	case found.State != contract.ActionStateWaiting:
		return Conflict("see GET /api/v1/actions/{id}", "the action is %s and is not pending approval", found.State).Coded("not-pending")
	case approve && !approver.Independent(found.Action):
		return Conflict("have another operator approve it", "%s requested this action and cannot also approve it", caller.Name).
			Coded("own-action")
	}
	return nil
}

// mayAnswer checks the caller's permission. Without roles, an approver needs the permission for the action itself.
func (s *Service) mayAnswer(ctx context.Context, caller Caller, a contract.OperatorAction, approve bool) error {
	access, hasRoles := auth.FromContext(ctx)
	withdraws := !approve && RequestedBy(ctx, a, caller.Name)
	switch {
	case hasRoles && !withdraws:
		return access.Check(auth.Approve, auth.Resource{Tenant: a.Tenant})
	case hasRoles, !approve:
		return nil
	}
	kind, err := s.kind(a.Kind)
	if err == nil {
		err = caller.May(kind.Needs)
	}
	if err != nil {
		return fmt.Errorf("you may not %s yourself: %w", a.Kind, err)
	}
	return nil
}

// RequestedBy reports whether the caller requested an action. Names decide only for an action without a subject.
func RequestedBy(ctx context.Context, a contract.OperatorAction, name string) bool {
	if a.Subject == "" {
		return a.By == name
	}
	return a.Subject == auth.SubjectID(ctx)
}

// publish gives an answer to the action's flow. It retries, because a new instance may not have subscribed yet.
func (s *Service) publish(ctx context.Context, id string, approval contract.Approval) error {
	message := sdk.Message{
		Name: contract.MessageOperatorApproval, CorrelationKey: id, ID: approval.By + " " + approval.At.Format(time.RFC3339Nano),
		Variables: contract.ApprovalMessage{Approval: approval},
	}
	correlated := false
	err := Poll(ctx, resultTimeout/2, func(ctx context.Context) (bool, error) {
		outcome, err := s.Engine.PublishRemembered(ctx, message, time.Hour)
		correlated = err == nil && len(outcome.Instances) > 0
		return correlated, err
	})
	if err == nil && !correlated {
		return Conflict("see GET /api/v1/actions/{id}", "the action is no longer pending approval").Coded("not-pending")
	}
	return err
}
