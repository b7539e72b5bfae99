package breaks

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/operators/action/payments"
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
	if k.Reconciler == nil {
		return ErrCannotReconcile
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
		return action.Conflict("check the account", "the account cannot be debited: %s", amscall.Reason(rejection)).
			With(contract.Fact{Code: "account-rejects", Account: t.Account, Rejection: contract.Code(rejection.Code)})
	case !isRejected && !isValid:
		return action.Retry(errNoAccountCheck)
	}
	payer := contract.EffectParty{Role: string(payment.RolePayer), Tenant: t.Tenant, Account: t.Account, Holder: holder.Name}
	e.Move(payer, placeOf(t), amount)
	e.Sentence += "; if the account lacks the money, its holder owes it as a receivable"
	return nil
}

var errNoAccountCheck = errors.New("the account system does not respond, so the account cannot be checked")

// debit starts the payment of a row, once. Like a return, it gets no hooks, limits or fees. It does not get the row's receipt, so that
// only the booking links the two, and a reversal frees the row.
func (k *Kinds) debit(ctx context.Context, a contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
	b, rail := t.Booking, placeOf(t).Rail
	row, _ := money.ParseSigned(b.Amount.Value, b.Amount.Currency) // A run has written it.
	payer := payment.AccountLeg(payment.Place{Tenant: t.Tenant}, payment.RolePayer, t.Account)
	payer.ID, payer.Side, payer.Amount = payment.PayerLeg, payment.Debit, row.Neg()
	payee := payment.Leg{
		ID: payment.PayeeLeg, Side: payment.Credit, Role: payment.RolePayee, Amount: row.Neg(),
		Place: payment.Place{Tenant: t.Tenant, Rail: rail}, Party: contract.Party{Type: "ALIAS", ID: places.AsTyped("")},
	}
	terms := payment.Terms{
		TransactionID: b.Reference, Tenant: t.Tenant, Payer: payer.Party, Payee: payee.Party, Amount: payment.Wire(row.Neg()),
		PayeeRail: rail, PaidOut: fmt.Sprint("row-", b.Row, "-", b.Reversals), Legs: []payment.Leg{payer, payee},
		Instruction: payment.Instruction{Kind: payment.KindPayout, Description: intake.OneLine(b.Text)},
	}
	terms.Entrance, terms.CreatedBy = contract.EntranceOperator, auth.Origin(auth.WithOperator(ctx, a.By))
	key := sdk.OnceKey{Tenant: t.Tenant, API: journal.APITransfer, Key: terms.TransactionID}
	if err := intake.Return(ctx, k.Payments.Client, key, terms); err != nil {
		return contract.ActionItem{}, action.Retry(err)
	}
	return action.Succeeded("the payout %s debits the account", terms.TransactionID), nil
}

// wrongDebit is the payout of a debit that is to be reversed, with the return that gives its money back.
type wrongDebit struct {
	payout ops.Transfer
	back   payment.Return
}

// findWrongDebit reads the payout that a target's booking has made. Its return expects no row, because the rail has returned nothing.
func (k *Kinds) findWrongDebit(ctx context.Context, t contract.ActionTarget) (d wrongDebit, problem string, err error) {
	d.payout, err = k.Store.Transfer(ctx, t.Booking.Reference)
	if errors.Is(err, ops.ErrNotFound) {
		return d, "its payout " + t.Booking.Reference + " has not started yet", nil
	}
	if err != nil {
		return d, "", err
	}
	if d.payout, _, err = k.Payments.Returnable(ctx, d.payout); err != nil {
		return d, "", err
	}
	p := d.payout.Payment
	if p == nil || p.Status().State != contract.Committed {
		return d, "its payout " + t.Booking.Reference + " is not COMMITTED yet", nil
	}
	o := payment.Returnable(p)
	d.back = payment.Return{ID: o.Reference + payment.RejectionSuffix, Operation: o.Reference, Amount: p.Leg(o.Leg).Amount}
	for _, other := range p.Returns {
		if other.ID != d.back.ID && !other.IsUndone() {
			return d, "its payout " + t.Booking.Reference + " has the return " + other.ID + ", so undo that first", nil
		}
	}
	return d, "", nil
}

// addDebitReversal adds the movement that repays a debited customer.
func (k *Kinds) addDebitReversal(ctx context.Context, e *action.Effect, t contract.ActionTarget) error {
	d, problem, err := k.findWrongDebit(ctx, t)
	if err != nil {
		return err
	}
	if problem != "" {
		return action.Conflict("see payhub break show "+t.Break, "the break cannot be reversed: %s", problem)
	}
	payer := d.payout.Payment.Leg(payment.PayerLeg)
	e.Move(placeOf(t), contract.EffectParty{Role: string(payment.RolePayer), Tenant: t.Tenant, Account: payer.PartyAccount()}, d.back.Amount)
	return nil
}

// reverseDebit repays a debited customer, once.
func (k *Kinds) reverseDebit(ctx context.Context, a contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
	d, problem, err := k.findWrongDebit(ctx, t)
	if err != nil {
		return contract.ActionItem{}, action.Retry(err)
	}
	if problem != "" {
		return action.Failed("nothing is reversed: %s", problem), nil
	}
	a.Reference, a.Amount = d.back.ID, new(payment.Wire(d.back.Amount))
	a.Operation = payments.OperationName(d.payout.Payment, d.payout.Payment.Operation(d.back.Operation))
	t.TransactionID, t.Instance = d.payout.TransactionID, d.payout.InstanceKey
	return k.Payments.ReportReturn(ctx, a, t)
}
