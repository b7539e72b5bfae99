package breaks

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/books/reconcile"
	"github.com/payhub/payhub/hub/internal/execution/executor"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
)

// A credit is compared with the newest payments of its amount, and then with those of its account.
const (
	returnWindow   = 30 * 24 * time.Hour
	maxLikePayouts = 500
)

// addCredit adds the movement and the risks of a row that is credited to a customer.
func (k *Kinds) addCredit(ctx context.Context, e *action.Effect, credit contract.ActionTarget, amount money.Amount) error {
	from := placeOf(credit)
	e.Move(from, contract.EffectParty{Role: string(payment.RolePayee), Tenant: credit.Tenant, Account: credit.Account}, amount)
	if k.chargesPayees(credit.Tenant) {
		e.Sentence += ", less any fee that the tenant's hook charges its payee"
	}
	on := k.Rails.Find(credit.Tenant, from.Rail)
	if on == nil {
		e.Obstacle = credit.Booking.Place + " is not one of the tenant's rails"
	}
	if rejection := k.rejectionOfAccount(ctx, on, credit, amount); rejection != "" {
		follows := "so the money goes to suspense"
		if k.Payments.Suspense(credit.Tenant, amount.Currency) == "" {
			follows = "and the tenant has no suspense account for " + string(amount.Currency)
			e.Obstacle = "the account cannot take the money, " + follows + ": " + rejection
		}
		e.Warn(contract.EffectWarning{Code: "account-rejects"}, "; the account cannot take it (%s), %s", rejection, follows)
	}
	payout, err := k.likePayout(ctx, credit, amount)
	if payout != "" { // It is only a warning, because a customer may deposit just what it has withdrawn.
		e.Warn(contract.EffectWarning{Code: "may-be-return", TransactionID: payout},
			"; the row may be the return of this account's payout %s, which a credit does not change", payout)
	}
	return err
}

// chargesPayees reports whether a tenant has a fees hook for the payments to its customers.
func (k *Kinds) chargesPayees(tenantID string) bool {
	if k.Payments.Intake == nil {
		return false
	}
	owner, _ := k.Payments.Intake.Tenants.Get(tenantID)
	return slices.ContainsFunc(owner.BoundHooks(contract.RolePayee), func(c contract.HookCall) bool { return c.Hook == contract.HookFees })
}

// rejectionOfAccount returns why the account that a credit names cannot take its money. It returns "" if the account system does not say,
// or if only the payment will find the account.
func (k *Kinds) rejectionOfAccount(ctx context.Context, on *places.Configured, credit contract.ActionTarget, amount money.Amount) string {
	if on == nil || k.Payments.Suspense == nil || executor.JournalOfAlias(credit.Account) != 0 {
		return ""
	}
	account, party := on.Payee(ctx, rail.Incoming{Payer: contract.Party{Type: "ALIAS"}, Account: credit.Account, Amount: amount})
	if party.Type != "" {
		return ""
	}
	credit.Account = account
	return k.Payments.LookUpHolder(ctx, &credit, amount)
}

// likePayout returns the id of a payout of the account whose return a row may be, or "".
func (k *Kinds) likePayout(ctx context.Context, credit contract.ActionTarget, amount money.Amount) (string, error) {
	// A payout can be paid while its payer's debit is still open, and after its rail has rejected it.
	mayBePaid := []string{string(contract.Committed), string(contract.Reserved), string(contract.InDoubt), string(contract.Aborted)}
	ofAmount := ops.TransferFilter{
		Tenant: credit.Tenant, States: mayBePaid, Currency: string(amount.Currency),
		Started: ops.Period{From: k.Now().Add(-returnWindow).UnixMilli()},
	}
	onStatements, err := k.otherAmounts(ctx, credit.Tenant)
	if err != nil {
		return "", err
	}
	ofAccount := ofAmount
	ofAmount.Amount, ofAccount.Reference = amount.Decimal(), credit.Account
	for _, filter := range []ops.TransferFilter{ofAmount, ofAccount} {
		found, err := k.Store.Transfers(ctx, filter, ops.Page{Limit: maxLikePayouts})
		if err != nil {
			return "", err
		}
		for _, t := range found.Items {
			if t.Payment == nil || !isPayoutOf(credit.Account, t.Payment) {
				continue
			}
			// A rail may return a part, and the hub may have less than the rail has paid.
			paid := max(t.Payment.Leg(payment.PayeeLeg).Amount.Minor, onStatements[t.TransactionID])
			if amount.Minor <= paid-payment.Returned(t.Payment).Minor {
				return t.TransactionID, nil
			}
		}
	}
	return "", nil
}

// otherAmounts returns the minor units that statements have of the latest payments with another amount, by their ids.
func (k *Kinds) otherAmounts(ctx context.Context, tenant string) (map[string]int64, error) {
	filter := ops.BreakFilter{Tenant: tenant, Kind: string(ops.BreakDifferentAmount)}
	found, err := ops.NewBreakCases(k.Store).List(ctx, filter, ops.Page{Limit: maxLikePayouts})
	amounts := map[string]int64{}
	for _, c := range found.Items {
		row, _ := money.Parse(c.Break.FoundAmount, cmp.Or(c.Break.FoundCurrency, c.Break.Currency)) // An unreadable one counts as zero.
		amounts[c.Break.TransactionID] = max(amounts[c.Break.TransactionID], row.Minor)
	}
	return amounts, err
}

func isPayoutOf(account string, p *payment.Payment) bool {
	mayBePaid := func(o *payment.Operation) bool { return o.Kind == payment.Payout && o.State != payment.Void }
	if !slices.ContainsFunc(p.Admitted(), mayBePaid) || p.Terms.ReturnOf != "" {
		return false
	}
	payer := p.Leg(payment.PayerLeg)
	return account == payer.PartyAccount() || account == payer.Party.ID
}

// credit reports a row as its rail would have. The receipt is the payment's idempotency key, so a late notification credits nothing.
func (k *Kinds) credit(ctx context.Context, t contract.ActionTarget) (contract.ActionItem, error) {
	b := t.Booking
	on := k.Rails.Find(t.Tenant, strings.TrimPrefix(b.Place, ops.PlaceRailPrefix))
	if k.Payments.Intake == nil || on == nil {
		return action.Failed("%s is not one of the tenant's rails", b.Place), nil
	}
	if can, err := on.Capabilities(ctx); err == nil && can.Issuer == "" {
		return action.Failed("the rail takes no incoming payments, because its capabilities name no issuer"), nil
	}
	amount, err := money.Parse(b.Amount.Value, b.Amount.Currency)
	if err != nil {
		return action.Failed("the amount: %v", err), nil
	}
	references, err := reconcile.NewCredit(k.Reconciler, t).References(ctx)
	if err != nil {
		return contract.ActionItem{}, action.Retry(err)
	}
	day, _ := time.Parse(time.DateOnly, b.Day) // An undated row has the zero time.
	err = k.Payments.Intake.CreditRow(ctx, on, rail.Incoming{
		ProviderReference: b.Reference, Payer: contract.Party{Type: "ALIAS"}, Description: b.Text, Account: t.Account, Amount: amount,
		PaidAt: day,
	}, references)
	switch {
	case errors.Is(err, places.ErrConflict):
		return action.Failed("nothing is credited: %v", err), nil
	case err != nil:
		return contract.ActionItem{}, action.Retry(err)
	}
	return action.Succeeded("the incoming payment with the receipt %s is stored", b.Reference), nil
}
