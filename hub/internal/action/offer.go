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
		if err != nil || len(inputs) > 0 {
			return Offer{Kind: kind.Name, Approval: s.needsApproval(kind.Rules, contract.ActionDetails{}), Inputs: inputs}, err
		}
	}
	plan := r.Plan
	r.Plan = func(ctx context.Context, caller Caller) (Plan, error) {
		p, err := plan(ctx, caller)
		p.Reason = "an offer"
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
