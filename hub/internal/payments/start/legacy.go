package start

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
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

// startEither starts a payment that a flow of either model can run. The engine decides whether the flow has money tasks, so a new
// version of it counts at once.
func (s *Starter) startEither(ctx context.Context, r Request) (sdk.Instance, bool, error) {
	owner, _ := s.tenants.Get(r.Terms.Owner())
	flow, err := s.flowOf(ctx, owner, r.Once.ProcessID)
	if err != nil {
		return sdk.Instance{}, false, err
	}
	r.Once.ProcessID = flow
	withLegs, possible := r.withLegs(owner)
	if possible && r.Legacy.PayerCurrency != "" {
		withLegs.Terms = withConversion(withLegs.Terms, owner, r.Legacy.PayerCurrency)
		if possible, err = s.convertsWithLegs(ctx); err != nil {
			return sdk.Instance{}, false, err
		}
	}
	if possible {
		instance, created, err := s.withLegs(ctx, withLegs)
		needsLegs := owner.FallbackFlow == "" && hasLegs(r.Once.ProcessID)
		if needsLegs || !errors.Is(err, sdk.ErrNoSteps) {
			return instance, created, explainNoSteps(r.Once.ProcessID, err)
		}
	}
	rules, err := Rules(ctx, s.Client)
	if err != nil {
		return sdk.Instance{}, false, err
	}
	r.Terms.Rules = rules
	if r, err = withNamedDFSP(s, owner, r); err != nil {
		return sdk.Instance{}, false, err
	}
	return s.withoutLegs(ctx, owner, r.Unprepared())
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

// withLegs returns the request for a flow with legs. A GSMA transaction and a collection outside a rail have none, and
// neither has the refund over a scheme of a payment without legs.
func (r Request) withLegs(owner tenant.Tenant) (_ Request, possible bool) {
	if r.Once.API != journal.APITransfer {
		return r, false
	}
	if owner.Scheme != tenant.SchemeMojaloop {
		r.Terms.Legs = journal.RecordedLegs(r.Legacy.terms(r.Terms))
		return r, r.Terms.PayeeTenant != ""
	}
	r.Terms.PayeeTenant, r.Terms.PayeeRail = "", tenant.SchemeMojaloop
	paysOut := r.Once.ProcessID != flows.MojaloopTransfer && r.Once.ProcessID != contract.PaymentBetweenAccounts
	return r, paysOut && r.Terms.RefundOf == ""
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

// flowOf replaces a tenant's default flow with that of its payment model.
func (s *Starter) flowOf(ctx context.Context, t tenant.Tenant, flow string) (string, error) {
	isDefault := flow == t.Flow && t.FallbackFlow != ""
	if !isDefault || s.Defaults == nil {
		return flow, nil
	}
	switch legs, err := s.Defaults.HasLegs(ctx, t); {
	case !legs:
		return t.FallbackFlow, err
	case t.Scheme == tenant.SchemeMojaloop:
		return contract.PaymentPayout, nil
	}
	return contract.PaymentBetweenAccounts, nil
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
