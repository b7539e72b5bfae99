package intake

import (
	"context"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/rules/hooks"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/platform/transient"
)

// Price is what the payer's tenant would charge for a payment now.
type Price struct {
	Fees []Fee
	// IsBound is true if the fees cannot be known before the payment runs. Fees then has one entry, the most that the hub admits.
	IsBound bool
}

// Fee is the charge of one fees hook, and the account that gets it.
type Fee struct {
	Amount  money.Amount
	Account string
	// ByPayee is true if the fee is taken from the payee's credit.
	ByPayee bool
}

// OnTop returns the sum of the fees that the payer pays on top of the amount.
func (p Price) OnTop() money.Amount { return p.sum(false) }

// Deducted returns the sum of the fees that are taken from the payee's credit.
func (p Price) Deducted() money.Amount { return p.sum(true) }

func (p Price) sum(byPayee bool) (total money.Amount) {
	for _, fee := range p.Fees {
		if fee.ByPayee == byPayee { // The fees have one currency, and each is bounded.
			total = money.Amount{Minor: total.Minor + fee.Amount.Minor, Currency: fee.Amount.Currency}
		}
	}
	return total
}

// Pricer prices payments that have not started, by the bindings and the hooks that their starts would use.
type Pricer struct {
	Orders *Service
	// Evaluate is nil to get the bound of each fee that a decision sets, without its evaluation.
	Evaluate hooks.Evaluate
	Payer    hooks.Customer
}

// Row prices a row of a batch.
func (p Pricer) Row(ctx context.Context, tenantID string, order contract.BatchOrder, row contract.BatchRow) (Price, error) {
	r, err := p.Orders.routeRow(tenantID, order, row)
	if err != nil {
		return Price{}, err
	}
	if p.Evaluate != nil { // A tariff may depend on the rail. A row without a route fails, and so costs no more than this.
		if err := p.Orders.Engine.FinishRoute(ctx, &r); transient.Is(err) {
			return Price{}, err
		}
	}
	return p.price(ctx, r.Once.ProcessID, withDetails(r))
}

// Refund prices the payment that makes a planned refund.
func (p Pricer) Refund(ctx context.Context, original *payment.Payment, planned payment.Refund) (Price, error) {
	terms := payment.RefundTerms(original, planned)
	terms.Instruction = payment.Instruction{
		Kind: payment.KindRefund, From: original.Terms.To, To: original.Terms.From, Entrance: contract.EntranceOperator,
	}
	owner, _ := p.Orders.Tenants.Get(terms.Tenant)
	flow := owner.Flow()
	if terms.PayeeRail != "" {
		flow, _ = owner.FlowFor(tenant.PurposePayout) // It has a default.
	} else if owner.Scheme != tenant.SchemeLocal {
		flow = contract.PaymentBetweenAccounts
	}
	return p.price(ctx, flow, terms)
}

func (p Pricer) price(ctx context.Context, flow string, terms payment.Terms) (Price, error) {
	terms.Rules = payment.CurrentRules
	calls := bind(p.Orders.Tenants, &sdk.Once{}, &terms)
	bound := Price{Fees: []Fee{{Amount: terms.MaxFees, Account: terms.FeeAccount}}, IsBound: true}
	if !isBuiltIn(flow) { // A tenant's own flow can add fees.
		return bound, nil
	}
	evaluate := func(ctx context.Context, decision string, variables []byte) ([]byte, string, error) {
		if p.Evaluate == nil || p.quotesCharge(ctx, terms) {
			return nil, "its input is not known yet", nil
		}
		return p.Evaluate(ctx, decision, variables)
	}
	fees, known, err := hooks.Price(ctx, evaluate, calls, terms, p.Payer)
	if err != nil || !known {
		return bound, err
	}
	var price Price
	for _, fee := range fees {
		amount, err := money.Parse(fee.Fee.Value, fee.Fee.Currency)
		if err != nil {
			return Price{}, err
		}
		if amount.IsPositive() {
			price.Fees = append(price.Fees, Fee{Amount: amount, Account: fee.Account, ByPayee: payment.Bearer(fee.Bearer) == payment.PayeeBears})
		}
	}
	return price, nil
}

// quotesCharge reports whether the payee's rail may give the hooks a charge, which a tariff can pass on.
func (p Pricer) quotesCharge(ctx context.Context, terms payment.Terms) bool {
	on := p.Orders.Rails.Find(terms.Owner(), terms.PayeeRail)
	if on == nil {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, capabilitiesTimeout)
	defer cancel()
	can, err := on.Capabilities(ctx)
	return err != nil || can.QuotesCharge
}

// CustomerAt returns an account as its tenant's hooks see it. If its attributes cannot be read, a hook that needs them gives no price.
func (s *Service) CustomerAt(ctx context.Context, tenantID string, system ams.System, account ams.Party) hooks.Customer {
	owner, _ := s.Tenants.Get(tenantID)
	customer := hooks.Customer{Account: string(account.Account), Name: account.Name, Listed: owner.ReadAttributes()}
	if len(customer.Listed) == 0 {
		return customer
	}
	if all, isKnown := ams.AttributesOf(ctx, system, account.Account).Value(); isKnown {
		customer.Attributes = map[string]string{}
		for _, name := range customer.Listed {
			if value, has := all[name]; has {
				customer.Attributes[name] = value
			}
		}
	}
	return customer
}
