package breaks

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/amscall"
	"github.com/payhub/payhub/internal/payment/journal"
)

// validateTimeout bounds the check of an account for a preview.
const validateTimeout = 5 * time.Second

// addDebit adds the movement of a row that is debited to a customer. The payment cannot fail, because the rail has paid. So its account is
// checked first, or a typing error would become a receivable.
func (k *Kinds) addDebit(ctx context.Context, e *action.Effect, t contract.ActionTarget, amount money.Amount) error {
	if err := k.checkSetFormat(ctx, "a debit"); err != nil {
		return err
	}
	system, isKnown := k.Payments.Systems(t.Tenant)
	switch {
	case !isKnown || k.Payments.Client == nil:
		return action.Unsupported("use a node with the roles hub and connectors", "this node cannot check the account")
	case k.Rails.Find(t.Tenant, placeOf(t).Rail) == nil:
		return action.Conflict("book it as a transfer", "%s is not one of the tenant's rails", t.Booking.Place)
	case t.Account == k.Payments.Suspense(t.Tenant, amount.Currency):
		return action.Invalid("the suspense account has the money of other payments: debit a customer's account")
	}
	ctx, cancel := context.WithTimeout(ctx, validateTimeout)
	defer cancel()
	check := system.Validate(ctx, ams.ValidateRequest{Account: ams.Account(t.Account), Direction: ams.DirectionDebit, Amount: amount})
	holder, isValid := check.Value()
	rejection, isRejected := check.Rejection()
	switch {
	case isRejected && rejection.Code != ams.CodeInsufficientFunds:
		return action.Conflict("check the account", "the account cannot be debited: %s", amscall.Reason(rejection))
	case !isRejected && !isValid:
		return action.Retry(errNoAccountCheck)
	}
	payer := contract.EffectParty{Role: string(payment.RolePayer), Tenant: t.Tenant, Account: t.Account, Holder: holder.Name}
	e.Move(payer, placeOf(t), amount)
	e.Sentence += "; if the account lacks the money, its holder owes it as a receivable"
	return nil
}

var errNoAccountCheck = errors.New("the account system does not respond, so the account cannot be checked")

// debit starts the payment of a row, once. Like a return, it gets no hooks, limits or fees.
func (k *Kinds) debit(ctx context.Context, a contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
	b, rail := t.Booking, placeOf(t).Rail
	c, err := ops.NewBreakCases(k.Store).Get(ctx, t.Break)
	if err != nil {
		return contract.ActionItem{}, action.Retry(err)
	}
	row, _ := money.ParseSigned(b.Amount.Value, b.Amount.Currency) // A run has written it.
	payer := payment.AccountLeg(payment.Place{Tenant: t.Tenant}, payment.RolePayer, t.Account)
	payer.ID, payer.Side, payer.Amount = payment.PayerLeg, payment.Debit, row.Neg()
	payee := payment.Leg{
		ID: payment.PayeeLeg, Side: payment.Credit, Role: payment.RolePayee, Amount: row.Neg(),
		Place: payment.Place{Tenant: t.Tenant, Rail: rail}, Party: contract.Party{Type: "ALIAS", ID: places.AsTyped("")},
	}
	terms := payment.Terms{
		TransactionID: b.Reference, Tenant: t.Tenant, Payer: payer.Party, Payee: payee.Party, Amount: payment.Wire(row.Neg()),
		PayeeRail: rail, PaidOut: cmp.Or(c.Break.Item.Receipt, "row-"+b.Row), Legs: []payment.Leg{payer, payee},
		Instruction: payment.Instruction{Kind: payment.KindPayout, Description: intake.OneLine(b.Text)},
	}
	terms.Entrance, terms.CreatedBy = contract.EntranceOperator, auth.Origin(auth.WithOperator(ctx, a.By))
	key := sdk.OnceKey{Tenant: t.Tenant, API: journal.APITransfer, Key: terms.TransactionID}
	if err := intake.Return(ctx, k.Payments.Client, key, terms); err != nil {
		return contract.ActionItem{}, action.Retry(err)
	}
	return action.Succeeded("the payout %s debits the account", terms.TransactionID), nil
}
