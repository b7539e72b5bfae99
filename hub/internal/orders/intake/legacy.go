package intake

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/rules/hooks"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/phee/observer"
)

// Legacy is what a flow without legs needs besides the terms. The fields are those of [observer.Terms].
type Legacy struct {
	PayerCurrency              string
	FeesOnTop                  bool
	PayerAccount, PayeeAccount string
}

func (l Legacy) terms(t payment.Terms) observer.Terms {
	return observer.Terms{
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

// withNamedDFSP copies the DFSP that a header or a batch's row names into the variable payee, where a flow without legs reads it.
// These flows have never used the tenant's defaultPayee over a scheme, so that is left out.
func withNamedDFSP(s *Starter, owner tenant.Tenant, r Request) (Request, error) {
	overScheme := owner.Scheme == tenant.SchemeMojaloop && r.Once.ProcessID != flows.LocalTransfer
	isTransfer := r.Once.API == journal.APITransfer && r.Terms.RefundOf == ""
	named := r.NamesDFSP || r.Terms.PayeeTenant != owner.DefaultPayee
	if !overScheme || !isTransfer || !named {
		return r, nil
	}
	payout, _ := r.withLegs(owner)
	fsp := payeeDFSP(s, payout)
	if fsp == r.Terms.Payee.FSP {
		return r, nil
	}
	r.Terms.Payee.FSP = fsp
	variables := map[string]json.RawMessage{}
	text, err := json.Marshal(r.Once.Variables)
	if err == nil {
		err = json.Unmarshal(text, &variables)
	}
	if err == nil {
		variables[contract.VarPayee], err = json.Marshal(r.Terms.Payee)
	}
	r.Once.Variables = variables
	return r, err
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

// ConversionFlows stands in [Models.Replaced] for the released flows that only a conversion calls.
const ConversionFlows = "conversion"

// convertsWithLegs is false while an older node may run the payment, or if a user's copy of a conversion's flow has to.
func (s *Starter) convertsWithLegs(ctx context.Context) (bool, error) {
	if rules, err := Rules(ctx, s.Client); rules == payment.FirstRules {
		return false, err
	}
	return s.Defaults == nil || !s.Defaults.Replaced(ctx, ConversionFlows), nil
}

// leaveToReleasedFlow returns sdk.ErrNoSteps for a scheme's transfer, unless it is new and the node's settings may be outdated.
func (s *Starter) leaveToReleasedFlow(ctx context.Context, once sdk.Once, terms payment.Terms) error {
	if err := s.checkSettings(ctx, terms); err != nil {
		return cmp.Or(s.UnlessRepeated(ctx, once.OnceKey, err), sdk.ErrNoSteps)
	}
	return sdk.ErrNoSteps
}
