package intake

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/execution/executor"
	"github.com/payhub/payhub/hub/internal/rules/hooks"
	"github.com/payhub/payhub/internal/payment"
)

// StartIncoming starts the payment of a transfer that a Mojaloop scheme offers. It returns sdk.ErrNoSteps if the tenant has bound a flow
// without money tasks.
func (s *Starter) StartIncoming(ctx context.Context, once sdk.Once, terms payment.Terms) (created bool, err error) {
	owner, _ := s.tenants.Get(terms.Owner())
	if once.ProcessID, err = FlowFor(owner, tenant.PurposeIncomingTransfer); err != nil {
		return false, err
	}
	terms.CreatedBy, terms.Entrance = payment.CreatedByRail(terms.PayerRail), contract.EntranceRail
	_, created, err = s.start(ctx, &Request{Once: once, Terms: terms})
	if err != nil && isBuiltIn(once.ProcessID) {
		err = explainNoSteps(once.ProcessID, err)
	}
	return created, err
}

// CheckQuote runs the payee's hooks for a quote of a Mojaloop scheme. The result has no outcome while a hook is running. The retired
// flow cannot keep what a quote promises, so it runs the hooks only for the transfer.
func (s *Starter) CheckQuote(ctx context.Context, id string, terms payment.Terms, payee payment.Leg) (contract.HookRun, error) {
	passed := contract.HookRun{Result: contract.Result{Outcome: contract.Done}}
	owner, _ := s.tenants.Get(terms.Owner())
	calls := hooks.Bind(new(sdk.Once), hooks.Parties{
		Payee: owner, Owner: owner.ID, Currency: terms.Amount.Currency, Refund: terms.IsRefund(),
	})
	if flow, bound := owner.FlowFor(tenant.PurposeIncomingTransfer); len(calls) == 0 || !bound || flow == flows.MojaloopIncomingTransfer {
		return passed, nil
	}
	rules, err := hooks.RulesAt(ctx, s.Client)
	if err != nil {
		return contract.HookRun{}, err
	}
	terms.Rules = rules
	customer := hooks.Customer{Account: payee.Account, Name: payee.Name}
	if s.Payee != nil && len(owner.ReadAttributes()) > 0 { // The payment keeps the quoted fee, so the quote must see what it will.
		if customer, err = s.Payee(ctx, owner.ID, ams.Party{Account: ams.Account(payee.Account), Name: payee.Name}); err != nil {
			return contract.HookRun{}, err
		}
	}
	return hooks.Screener{Engine: s.Client, Evaluate: hooks.EvaluateAt(s.Client)}.Quote(ctx, id, calls, terms, customer)
}

// WithholdsPromise reports whether a quote must leave out what the payee gets, because the flow of the tenant's incoming transfers may
// change the credit. net is true if the payer has ordered that amount. The quote then promises it, and the hub rejects a flow that
// lowers it.
func (s *Starter) WithholdsPromise(ctx context.Context, tenantID string, net bool) bool {
	owner, _ := s.tenants.Get(tenantID)
	flow, bound := owner.FlowFor(tenant.PurposeIncomingTransfer)
	if !bound || net || flow == flows.MojaloopIncomingTransfer {
		return false
	}
	if adds, known := s.models.AddsLegs(ctx, flow); known {
		return adds
	}
	return flow != contract.PaymentCollection // a changed copy may have the default flow's id
}

// withDetails returns the terms, with the details if the payment may go over a Mojaloop scheme.
func withDetails(r Request) payment.Terms {
	if r.Terms.PayeeRail == tenant.SchemeMojaloop || slices.Contains(r.Terms.Route, tenant.SchemeMojaloop) {
		r.Terms.Details, _ = json.Marshal(struct { // it has only strings
			Details
			RequestID string `json:"transactionRequestId,omitempty"`
		}{r.Details, r.RequestID})
	}
	return r.Terms
}

// bypassScheme turns a Mojaloop tenant's payment to its own customer into a transfer between accounts, because a switch rejects that
// by default. A tenant's own flow may have checks, so its payments stay as they are.
func (s *Starter) bypassScheme(ctx context.Context, r *Request) error {
	owner, _ := s.tenants.Get(r.Terms.Owner())
	if s.OwnCustomer == nil || owner.Scheme != tenant.SchemeMojaloop || !r.isPlainTransfer() || r.Once.ProcessID != contract.PaymentPayout {
		return nil
	}
	payee := r.Terms.Payee
	named := cmp.Or(r.Terms.PayeeTenant, r.Counterparty)
	if named != tenant.SchemeMojaloop && (r.NamesDFSP || named != owner.DefaultPayee) {
		payee.FSP = cmp.Or(payee.FSP, named)
	}
	if payee.FSP == "" && executor.NeedsBankCode(payee, r.Terms.To) { // The own customer with that identifier is not at that bank.
		return nil
	}
	if own, err := s.OwnCustomer(ctx, owner.ID, payee, r.Terms.Amount.Currency); !own {
		return err
	}
	r.keepAt(owner.ID)
	return nil
}

// keepAt turns a payout into a transfer between two accounts of a tenant.
func (r *Request) keepAt(tenantID string) {
	r.Once.ProcessID, r.Unplaced = contract.PaymentBetweenAccounts, false
	r.Terms.PayeeTenant, r.Terms.PayeeRail = tenantID, ""
	r.Terms.Route, r.Terms.Reroute = nil, false
}

// isPlainTransfer is false if another rail, a decision, a conversion, a request to pay or an earlier payment has chosen the way.
func (r Request) isPlainTransfer() bool {
	t := r.Terms
	routed := t.RoutedBy != "" || cmp.Or(t.PayeeRail, tenant.SchemeMojaloop) != tenant.SchemeMojaloop
	follows := t.Kind != "" || t.RefundOf != "" || len(t.Legs) > 0
	return t.PayerRail == "" && !routed && r.PayerCurrency == "" && !follows
}

// PayeeDFSP returns the institution of a payment's payee. Over Mojaloop, a header or a batch's column may name it in place of the
// party. Without it the payment would go wherever the scheme's oracle points.
func (s *Starter) PayeeDFSP(r Request) string {
	owner, _ := s.tenants.Get(r.Terms.Owner())
	r.place(owner)
	t := r.Terms
	if t.PayeeRail != tenant.SchemeMojaloop || len(t.Legs) > 0 {
		return t.Payee.FSP
	}
	named := r.Counterparty
	_, isTenant := s.tenants.Get(named)
	onlyTheDefault := isTenant && named == owner.DefaultPayee && !r.NamesDFSP
	if onlyTheDefault || named == tenant.SchemeMojaloop {
		return t.Payee.FSP
	}
	return cmp.Or(t.Payee.FSP, s.SchemeNames[named], named)
}

const defaultAgreeTime = 5 * time.Minute

// withConversion makes a payout buy its amount with another currency, at a cost that the payer has to confirm.
func withConversion(terms payment.Terms, owner tenant.Tenant, from string) payment.Terms {
	terms.Conversion = payment.Conversion{From: money.Currency(from), MaxFeePercent: owner.Fees.Bound(from).Percent}
	terms.ConfirmMillis = cmp.Or(owner.Times.AgreeTime, defaultAgreeTime).Milliseconds()
	return terms
}

// maxFees returns the owner's bound. A conversion starts with that of the lowest cost.
func maxFees(terms payment.Terms, owner tenant.Tenant) money.Amount {
	bound := owner.Fees.Bound(terms.PayerCurrency())
	if terms.Converts() {
		return bound.Of(money.Amount{Minor: 1, Currency: terms.Conversion.From})
	}
	amount, _ := money.Parse(terms.Amount.Value, terms.Amount.Currency) // Terms with an invalid amount start no payment.
	return bound.Of(amount)
}
