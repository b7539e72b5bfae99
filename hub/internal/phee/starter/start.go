package starter

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/rules/hooks"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/phee/observer"
)

// Observed is what a flow without legs needs besides the terms. The fields are those of [observer.Terms].
type Observed struct {
	PayerCurrency              string
	FeesOnTop                  bool
	PayerAccount, PayeeAccount string
	// Collection and Paybill are those of [observer.Declared].
	Collection, Paybill bool

	declared *observer.Declared
}

func (l Observed) terms(t payment.Terms) observer.Terms {
	return observer.Terms{
		TransactionID: t.TransactionID, Tenant: t.Tenant, PayeeTenant: t.PayeeTenant, Payer: t.Payer, Payee: t.Payee, Amount: t.Amount,
		CorrelationID: t.CorrelationID, RefundOf: t.RefundOf, CreatedBy: t.CreatedBy, CheckPostings: true,
		PayerCurrency: l.PayerCurrency, FeesOnTop: l.FeesOnTop, PayerAccount: l.PayerAccount, PayeeAccount: l.PayeeAccount,
		Declared: l.declared,
	}
}

func (l Observed) journal(t payment.Terms) *sdk.Journal { return l.terms(t).Journal() }

// recordedLegs returns the legs of a refund whose original has none, and nil for any other payment.
func (l Observed) recordedLegs(t payment.Terms) []payment.Leg {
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
	if len(owner.PayerLimits) > 0 && once.API != journal.APICollection {
		reason := fmt.Sprintf("the flow %q has no legs, so it cannot apply the tenant's payerLimits", once.ProcessID)
		if err := s.UnlessRepeated(ctx, once.OnceKey, &hooks.BindingError{Reason: reason}); err != nil {
			return sdk.Instance{}, false, err
		}
	}
	return s.createWithoutLegs(ctx, once)
}

// receiveWithoutLegs starts a scheme's transfer in the flow that its tenant has bound. [Starter.StartIncoming] has found that it has no
// money tasks, or that the transfer's id is taken.
func (s *Starter) receiveWithoutLegs(ctx context.Context, once sdk.Once) (sdk.Instance, bool, error) {
	owner, _ := s.tenants.Get(once.Tenant)
	flow, err := FlowFor(owner, tenant.PurposeIncomingTransfer)
	if err != nil {
		return s.repeat(ctx, once, err)
	}
	once.ProcessID = flow
	if err := s.pin(ctx, &once); err != nil {
		return sdk.Instance{}, false, err
	}
	return s.createWithoutLegs(ctx, once)
}

func (s *Starter) createWithoutLegs(ctx context.Context, once sdk.Once) (sdk.Instance, bool, error) {
	if once.Journal != nil && hasLegs(once.ProcessID) { // The record of a superseded row has no journal, and moves no money.
		reason := fmt.Sprintf("the flow %q needs legs, and this payment can have none", once.ProcessID)
		return s.repeat(ctx, once, &hooks.BindingError{Reason: reason})
	}
	return s.Starter.CreateOnce(ctx, once)
}
