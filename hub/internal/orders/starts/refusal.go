package starts

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/rules/hooks"
	"github.com/payhub/payhub/internal/payment"
)

// recordRefusal makes an ABORTED payment of a start that no parent lists, so that it has a record and an event. That payment has an id
// of its own, because the start's name may still order one later.
func (s *Service) recordRefusal(ctx context.Context, e intake.Envelope, plan Plan, why *RejectedError) error {
	if rules, err := hooks.RulesAt(ctx, s.Client); err != nil || !(payment.Terms{Rules: rules}).Ruleset().Refusals {
		return err
	}
	start := payment.Start{
		Name: plan.Start.Name, MaxDebit: plan.Amount, Agreed: plan.Start.Agreed,
		Refusal: payment.Rejection{Code: why.Code, Reason: why.Reason, Step: payment.StepFlow},
	}
	start.Agreed.Payee = ""
	terms := payment.RefusalTerms(ID(e.Tenant.ID, "refusal", e.Key), start, plan.Payer, plan.Payee)
	terms.Description = plan.Description
	err := s.Orders.SubmitBetweenAccounts(ctx, e, terms, func(context.Context) error { return nil })
	if errors.Is(err, sdk.ErrKeyReused) { // The name was refused before, with other terms.
		return nil
	}
	return err
}
