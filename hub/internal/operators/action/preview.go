package action

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/auth"
)

// Preview says what an action would do.
type Preview struct {
	Kind contract.ActionKind `json:"kind"`
	// Touches is how many payments, instances or incidents the action is about.
	Touches int                     `json:"touches"`
	Targets []contract.ActionTarget `json:"targets"`
	// Approval says that a second user would have to approve it.
	Approval bool `json:"approval"`
	// Effect is what would happen, in a sentence. TypedEffect has the same as data.
	Effect      string                `json:"effect"`
	TypedEffect contract.ActionEffect `json:"typedEffect"`
	// Decision, Operation and Settle are as the action would have them. They say what its movements mean.
	Decision  contract.Decision    `json:"decision,omitempty"`
	Operation contract.Operation   `json:"operation,omitempty"`
	Settle    contract.InboxAction `json:"settle,omitempty"`
	// ID names the request together with its effect. A request that gives it as [Caller.Previewed] is rejected if either is another one.
	ID string `json:"previewId"`
}

// Preview says what a request would do, and changes nothing.
func (s *Service) Preview(ctx context.Context, caller Caller, r Request) (Preview, error) {
	caller.DryRun = true
	d, err := s.prepare(ctx, caller, r)
	if err == nil {
		err = s.price(ctx, &d)
	}
	if err != nil {
		return Preview{}, err
	}
	return d.preview(ctx, caller), nil
}

func (d draft) preview(ctx context.Context, caller Caller) Preview {
	auth.NoteEffect(ctx, "nothing is changed: a dry run of %s", d.Kind)
	return Preview{
		Kind: d.Kind, Touches: len(d.Targets), Targets: d.Targets, Approval: d.Approval, ID: d.previewID(caller),
		Effect: d.effect.Sentence, TypedEffect: d.effect.ActionEffect, Decision: d.Decision, Operation: d.Operation, Settle: d.Settle,
	}
}

// price completes the effect of a draft, if its kind has fees or balances to look up.
func (s *Service) price(ctx context.Context, d *draft) error {
	price := s.kinds[d.Kind].price
	if price == nil {
		return nil
	}
	d.effect.Priced = true
	return price(ctx, d.OperatorAction, &d.effect)
}

// previewID leaves out balances, and the targets of a filter. On a busy hub they change faster than a user can confirm.
func (d draft) previewID(caller Caller) string {
	effect := d.effect.ActionEffect
	effect.Failure.Balance, effect.Notes = contract.FactBalance{}, slices.Clone(effect.Notes)
	for i := range effect.Notes {
		effect.Notes[i].Balance = contract.FactBalance{}
	}
	text, _ := json.Marshal([]any{caller.Order, d.Kind, d.Approval, d.Amount, effect}) // They have only strings, numbers and booleans.
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:16])
}

// checkPreviewed rejects the confirmation of a preview that is not the one of a priced draft.
func (d draft) checkPreviewed(caller Caller) error {
	if caller.Previewed == "" || caller.Previewed == d.previewID(caller) {
		return nil
	}
	return Conflict("check a new preview, and confirm that one", "the request or its effect is not the one that was previewed").
		Coded("preview-changed")
}

// priceAndCheck prices a draft if a user has read its effect or will read it, and checks it against what was read.
func (s *Service) priceAndCheck(ctx context.Context, caller Caller, d *draft) error {
	if caller.Previewed == "" && !d.Approval {
		return nil
	}
	if err := s.price(ctx, d); err != nil {
		return err
	}
	return d.checkPreviewed(caller)
}

// PreviewAnswer says what an approval would do now, and changes nothing.
func (s *Service) PreviewAnswer(ctx context.Context, caller Caller, a Answer) (Preview, error) {
	found, err := s.Get(ctx, a.ActionID)
	if err == nil {
		err = s.CheckAnswer(ctx, caller, found, a.Approve)
	}
	if err != nil {
		return Preview{}, err
	}
	d, err := s.approvedDraft(ctx, found.Action, a.LeaveOut)
	if err != nil {
		return Preview{}, err
	}
	return d.preview(ctx, caller), nil
}

// approvedDraft returns a stored action as it would run now, without the rows that its approver leaves out.
func (s *Service) approvedDraft(ctx context.Context, stored contract.OperatorAction, leaveOut []int) (d draft, err error) {
	kind, err := s.kind(stored.Kind)
	if err != nil {
		return d, err
	}
	if len(leaveOut) > 0 && !kind.HasRows {
		return d, Invalid("leaveOut is only for the approval of a batch")
	}
	d.OperatorAction = stored.WithoutRows(leaveOut)
	if d.Approval = false; len(d.Targets) == 0 {
		return d, nil
	}
	if d.effect, err = kind.effect(ctx, d.OperatorAction); err == nil {
		err = s.price(ctx, &d)
	}
	return d, err
}

// checkAnswered checks the rows that an approval leaves out, and the preview that it confirms.
func (s *Service) checkAnswered(ctx context.Context, caller Caller, stored contract.OperatorAction, a Answer) error {
	if caller.Previewed == "" && len(a.LeaveOut) == 0 {
		return nil
	}
	d, err := s.approvedDraft(ctx, stored, a.LeaveOut)
	if err != nil {
		return err
	}
	return d.checkPreviewed(caller)
}
