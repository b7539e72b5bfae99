package action

import (
	"context"

	"github.com/payhub/payhub/flows/contract"
)

// Offer is an action that a caller could request now.
type Offer struct {
	Kind contract.ActionKind `json:"kind"`
	// Approval says that a second user would have to approve it.
	Approval bool `json:"approval"`
	// Inputs are the fields that the operator must add, besides the reason.
	Inputs []string `json:"inputs"`
	// Effect is empty if it depends on the inputs.
	Effect string `json:"effect,omitempty"`
}

// Offer applies the checks of [Service.Submit] to a request that has no reason yet, and stores nothing. It returns the rejection that
// the request would get.
func (s *Service) Offer(ctx context.Context, caller Caller, r Request) (Offer, error) {
	kind, err := s.permitted(caller, r.Kind)
	if err != nil {
		return Offer{}, err
	}
	if r.inputs != nil {
		inputs, err := r.inputs(ctx)
		if err != nil {
			return Offer{}, err
		}
		if len(inputs) > 0 {
			approval, err := s.checkOutline(ctx, kind, caller, r)
			return Offer{Kind: kind.Name, Approval: approval, Inputs: inputs}, err
		}
	}
	plan := r.Plan
	r.Plan = func(ctx context.Context, caller Caller) (Plan, error) {
		p, err := plan(ctx, caller)
		p.Reason = offerReason
		return p, err
	}
	caller.DryRun = true
	d, err := s.prepare(ctx, caller, r)
	if err == nil {
		err = s.admit(ctx, &d)
	}
	if err == nil && d.effect.Obstacle != "" {
		err = Conflict("fix the cause", "%s", d.effect.Obstacle)
	}
	return Offer{Kind: kind.Name, Approval: d.Approval, Inputs: []string{}, Effect: d.Effect}, err
}

// offerReason stands in for the reason that the operator will give.
const offerReason = "an offer"

// checkOutline checks a request that lacks inputs, and reports whether it will need an approval.
func (s *Service) checkOutline(ctx context.Context, kind declared, caller Caller, r Request) (approval bool, err error) {
	if r.outline == nil {
		return s.needsApproval(kind.Rules, contract.ActionDetails{}), nil
	}
	plan, err := r.outline(ctx)
	if err != nil {
		return false, err
	}
	plan.Reason = offerReason
	d, err := s.draftOf(kind, caller, plan)
	if err == nil {
		err = s.admit(ctx, &d)
	}
	return d.Approval, err
}
