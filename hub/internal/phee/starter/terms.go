package starter

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/phee/observer"
)

// withoutLegs returns the start of a flow that moves the money itself, or why no such flow can make the payment.
func (l *Launcher) withoutLegs(r intake.Request, owner tenant.Tenant) (sdk.Once, error) {
	if r.PayerCurrency != "" && r.Terms.Entrance == contract.EntranceAPI { // Its callers see a quote only from legs.
		reason := fmt.Sprintf("the flow %q has no money tasks, so it can convert currencies only through /channel", r.Once.ProcessID)
		return sdk.Once{}, &intake.UnsupportedError{Reason: reason}
	}
	// The original has no legs to reverse, so its refund runs the flow that is stored beside it.
	if r.Terms.RefundOf != "" && r.Once.ProcessID == contract.PaymentPayout {
		r.Once.ProcessID, r.Once.Version = flows.MojaloopTransfer, 0
	}
	added := map[string]any{}
	maps.Copy(added, r.Channel.Dialect)
	if fsp := l.namedDFSP(r, owner); fsp != r.Terms.Payee.FSP {
		r.Terms.Payee.FSP = fsp
		added[contract.VarPayee] = r.Terms.Payee
	}
	if system := l.furtherSystem(r); system != "" { // The flow's workers would find the party there, and not credit it.
		return sdk.Once{}, unfit("the flow %q has no legs, so it cannot use the account system %s", r.Once.ProcessID, system)
	}
	once := r.Once
	once.Journal = termsOf(r, owner).Journal()
	if r.Superseded { // The flow would pay, so one that ends at once takes its place. The variables then give the status.
		once.ProcessID, once.Journal = flows.PaymentRecord, nil
		added[contract.VarQuote] = contract.Result{
			Outcome: contract.Rejected, Source: contract.SourceHook, Code: payment.CodeCancelled,
			Reason: "an earlier attempt at the row has succeeded late",
		}
	}
	if len(owner.PayerLimits) > 0 && once.API != journal.APICollection {
		return sdk.Once{}, unfit("the flow %q has no legs, so it cannot apply the tenant's payerLimits", once.ProcessID)
	}
	return withVariables(once, added)
}

func termsOf(r intake.Request, owner tenant.Tenant) observer.Terms {
	t, overScheme := r.Terms, owner.Scheme == tenant.SchemeMojaloop && r.Once.API == journal.APITransfer
	return observer.Terms{
		TransactionID: t.TransactionID, Tenant: t.Tenant, PayeeTenant: t.PayeeTenant, Payer: t.Payer, Payee: t.Payee, Amount: t.Amount,
		CorrelationID: t.CorrelationID, RefundOf: t.RefundOf, CreatedBy: t.CreatedBy, CheckPostings: true,
		PayerAccount: r.PayerAccount, PayeeAccount: r.PayeeAccount,
		PayerCurrency: r.PayerCurrency, FeesOnTop: overScheme && r.Details.AmountType == "RECEIVE",
		Declared: &observer.Declared{
			Jobs: owner.Declarations(), Connectors: owner.PaymentHubEE.Enabled,
			Collection: r.Once.API == journal.APICollection, Paybill: r.Channel.Paybill,
		},
	}
}

// namedDFSP returns the payee's DFSP, also if only a header or a batch's row names it. These flows have never used the tenant's
// defaultPayee over a scheme, so that is left out.
func (l *Launcher) namedDFSP(r intake.Request, owner tenant.Tenant) string {
	overScheme := owner.Scheme == tenant.SchemeMojaloop && r.Once.ProcessID != flows.LocalTransfer
	isTransfer := r.Once.API == journal.APITransfer && r.Terms.RefundOf == ""
	isNamed := r.NamesDFSP || r.Terms.PayeeTenant != owner.DefaultPayee
	if !overScheme || !isTransfer || !isNamed {
		return r.Terms.Payee.FSP
	}
	return l.Next.PayeeDFSP(r)
}

// furtherSystem returns the account system of a party that is not at its tenant's default one, or "".
func (l *Launcher) furtherSystem(r intake.Request) string {
	payer, _ := l.Tenants.Get(r.Terms.Tenant)
	payee, _ := l.Tenants.Get(r.Terms.PayeeTenant)
	if r.Once.API == journal.APICollection { // Its payer is at a provider.
		return payee.SystemOf(r.Terms.Payee)
	}
	return cmp.Or(payee.SystemOf(r.Terms.Payee), payer.SystemOf(r.Terms.Payer))
}

// withVariables adds variables to a start, or replaces them.
func withVariables(once sdk.Once, added map[string]any) (sdk.Once, error) {
	if len(added) == 0 {
		return once, nil
	}
	all := map[string]json.RawMessage{}
	for _, variables := range []any{once.Variables, added} {
		text, err := json.Marshal(variables)
		if err == nil && variables != nil {
			err = json.Unmarshal(text, &all)
		}
		if err != nil {
			return once, err
		}
	}
	once.Variables = all
	return once, nil
}
