package places

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/payment"
)

// Funding is the request of [Kinds.Fund].
type Funding struct {
	AccountChange
	Amount contract.Amount `json:"amount"`
	// Reference identifies the deposit. Each reference funds once.
	Reference string `json:"reference"`
}

// Fund adds money to an account of a built-in ledger.
func (k *Kinds) Fund() action.Kind[Funding] {
	return action.Kind[Funding]{
		Rules: action.Rules{
			Name: contract.ActionFund, Needs: auth.Money, Approval: action.UnderMakerChecker, Restore: action.Unaffected, Moves: action.Money,
		},
		Plan:   k.planFunding,
		Effect: k.fundingEffect,
		Run:    k.onLedger(fund),
	}
}

func (k *Kinds) planFunding(ctx context.Context, caller action.Caller, r Funding) (plan action.Plan, err error) {
	amount, err := money.Parse(r.Amount.Value, r.Amount.Currency)
	switch {
	case err != nil:
		return plan, action.Invalid("amount: %v", err).Coded("amount-invalid")
	case !amount.IsPositive():
		return plan, action.Invalid("amount must be above zero").Coded("amount-invalid")
	case r.Reference == "" || !action.Printable(r.Reference, 100):
		return plan, action.Invalid("reference must identify the deposit in 1 to 100 bytes: each reference funds once").
			Coded("reference-invalid")
	}
	plan, err = k.planAccountChange(ctx, caller, r.AccountChange)
	plan.Details = contract.ActionDetails{Amount: &r.Amount, Reference: r.Reference}
	return plan, err
}

// isReservedSuspense reports whether an account is one whose balance must equal its open items.
func (k *Kinds) isReservedSuspense(tenantID, account string) bool {
	if k.Tenants == nil {
		return false
	}
	owner, _ := k.Tenants.Get(tenantID) // An unknown tenant has none.
	return slices.Contains(slices.Collect(maps.Values(owner.SuspenseAccounts)), account)
}

func (k *Kinds) fundingEffect(_ context.Context, a contract.OperatorAction) (action.Effect, error) {
	amount, err := money.Parse(a.Amount.Value, a.Amount.Currency)
	target := a.Targets[0]
	e := action.Describe("%s is added to the account, unless the reference has funded it already", amount)
	e.Move(contract.EffectParty{Role: "funding", Tenant: target.Tenant},
		contract.EffectParty{Role: string(payment.RolePayee), Tenant: target.Tenant, Account: target.Account}, amount)
	if k.isReservedSuspense(target.Tenant, target.Account) {
		e.Warn(contract.EffectWarning{Code: "funds-suspense"}, "; that is a suspense account, whose balance will then differ from its items")
	}
	return e, err
}

func fund(ctx context.Context, books *ledger.Ledger, a contract.OperatorAction, account ams.Account) (string, error) {
	if a.Amount == nil {
		return "", errNoDetails
	}
	amount, _ := money.Parse(a.Amount.Value, a.Amount.Currency) // The ledger rejects the zero value.
	return fmt.Sprintf("funded once with %s under the reference %s", amount, a.Reference), books.Fund(ctx, a.Reference, account, amount)
}
