package start

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/payments/hooks"
	"github.com/payhub/payhub/hub/tenant"
	"github.com/payhub/payhub/internal/legacy"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
)

// Legacy is what a flow without legs needs besides the terms. The fields are those of [legacy.Terms].
type Legacy struct {
	PayerCurrency              string
	FeesOnTop                  bool
	PayerAccount, PayeeAccount string
}

func (l Legacy) terms(t payment.Terms) legacy.Terms {
	return legacy.Terms{
		TransactionID: t.TransactionID, Tenant: t.Tenant, PayeeTenant: t.PayeeTenant, Payer: t.Payer, Payee: t.Payee, Amount: t.Amount,
		CorrelationID: t.CorrelationID, RefundOf: t.RefundOf, CreatedBy: t.CreatedBy, CheckPostings: t.Rules != payment.FirstRules,
		PayerCurrency: l.PayerCurrency, FeesOnTop: l.FeesOnTop, PayerAccount: l.PayerAccount, PayeeAccount: l.PayeeAccount,
	}
}

func (l Legacy) journal(t payment.Terms) *sdk.Journal { return l.terms(t).Journal() }

// recordedLegs returns the legs of a refund whose original has none, and nil for any other payment.
func (l Legacy) recordedLegs(t payment.Terms) []payment.Leg {
	if l.PayerAccount == "" && l.PayeeAccount == "" {
		return nil
	}
	return journal.RecordedLegs(l.terms(t))
}

func (s *Starter) withoutLegs(ctx context.Context, owner tenant.Tenant, once sdk.Once) (sdk.Instance, bool, error) {
	if owner.Limited && once.API != journal.APICollection {
		reason := fmt.Sprintf("the flow %q has no legs, so it cannot apply the tenant's payerLimits", once.ProcessID)
		if err := s.UnlessRepeated(ctx, once.OnceKey, &hooks.BindingError{Reason: reason}); err != nil {
			return sdk.Instance{}, false, err
		}
	}
	once.ProcessID = fallback(owner, once.ProcessID)
	return s.Starter.CreateOnce(ctx, once)
}

// Create is that of the client. Payments start this way on a plain Zeebe, where they have no legs.
func (s *Starter) Create(ctx context.Context, processID string, variables any) (sdk.Instance, error) {
	if slices.ContainsFunc(s.tenants.All(), func(t tenant.Tenant) bool { return t.Pins[processID] != "" }) {
		reason := fmt.Sprintf("the flow %q is pinned to a version, which needs payhub's own engine", processID)
		return sdk.Instance{}, &hooks.BindingError{Reason: reason}
	}
	processID = cmp.Or(releasedDefaults[processID], processID)
	return s.Starter.Create(ctx, processID, variables)
}

// releasedDefaults are the released flows that take the place of the default flows with legs.
var releasedDefaults = map[string]string{
	contract.PaymentBetweenAccounts: flows.LocalTransfer, contract.PaymentPayout: flows.MojaloopTransfer,
}

func fallback(t tenant.Tenant, flow string) string {
	if flow == t.Flow || releasedDefaults[flow] == t.FallbackFlow {
		return cmp.Or(t.FallbackFlow, flow)
	}
	return flow
}
