package intake

import (
	"context"
	"slices"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/rules/hooks"
	"github.com/payhub/payhub/internal/payment"
)

// AdmitsIncoming reports whether the payee's decisions would pass the report of a payment that a rail validates. A process may have side
// effects, so it runs only for the report. Fees and their limits need an amount, which the customer may not have named yet.
func (s *Service) AdmitsIncoming(
	ctx context.Context, evaluate hooks.Evaluate, on *places.Configured, in rail.Incoming, payee hooks.Customer,
) (bool, error) {
	report := Report{
		Payer: in.Payer, PayerName: in.PayerName, PayerBankCode: in.PayerBankCode, Account: &payee.Account, Note: OneLine(in.Description),
	}
	terms := report.terms(on, in.ProviderReference, in.Amount)
	terms.Rules = payment.CurrentRules
	calls := slices.DeleteFunc(bind(s.Tenants, &sdk.Once{}, &terms), func(c contract.HookCall) bool {
		return c.Decision == "" || c.Hook == contract.HookFees && !in.Amount.IsPositive()
	})
	run, err := hooks.Preview(ctx, evaluate, calls, terms, contract.RolePayee, payee)
	return run.Outcome == contract.Done, err
}
