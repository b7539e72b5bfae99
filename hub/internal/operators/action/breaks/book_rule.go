package breaks

import (
	"context"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/ops"
)

// RuleEnd names a booking rule by the break that it was made from.
type RuleEnd struct {
	Reason string `json:"reason"`
	Tenant string `json:"-"`
	Break  string `json:"-"`
}

// RulesOf returns the bookings whose rules are in force for a tenant.
func (k *Kinds) RulesOf(ctx context.Context, tenant string) ([]ops.Booking, error) {
	all, err := ops.NewBookings(k.Store).List(ctx, tenant)
	return slices.DeleteFunc(all, func(b ops.Booking) bool { return b.Rule == nil || b.RuleEndedAt != 0 }), err
}

func (k *Kinds) planRuleEnd(ctx context.Context, r RuleEnd) (action.Plan, error) {
	rules, err := k.RulesOf(ctx, r.Tenant)
	if err != nil {
		return action.Plan{}, err
	}
	i := slices.IndexFunc(rules, func(b ops.Booking) bool { return b.Break == r.Break })
	if i < 0 {
		return action.Plan{}, action.NotFound("see payhub break rules", "no rule %q is in force", action.Short(r.Break))
	}
	end := &contract.Booking{Kind: contract.BookEndRule, Place: rules[i].Place, Rule: rules[i].Rule}
	return action.Plan{Reason: r.Reason, Targets: []contract.ActionTarget{{Tenant: r.Tenant, Break: r.Break, Booking: end}}}, nil
}
