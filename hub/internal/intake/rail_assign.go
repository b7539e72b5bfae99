package intake

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/payments/refund"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
)

// Assignment moves money of a tenant's payment from the suspense account to another account.
type Assignment struct {
	Tenant, Payment string
	// Key is the idempotency key.
	Key     string
	Account string
	// Amount is the zero value for all that is left.
	Amount money.Amount
}

// Assign is [Service.AssignPart] for all that is left.
func (s *Service) Assign(ctx context.Context, tenantID, paymentID, key, account string) (id string, status contract.Status, err error) {
	return s.AssignPart(ctx, Assignment{Tenant: tenantID, Payment: paymentID, Key: key, Account: account})
}

// AssignPart starts an assignment, and returns the id and the status of its transfer. The status is ABORTED without an id if the payment
// cannot be assigned.
//
// An assignment draws on the payment's remainder as a refund does, so money leaves the suspense account once.
func (s *Service) AssignPart(ctx context.Context, a Assignment) (id string, status contract.Status, err error) {
	tenantID, paymentID, account := a.Tenant, a.Payment, a.Account
	impossible := func(reason string) (string, contract.Status, error) {
		return "", contract.Status{State: contract.Aborted, Reason: reason}, nil
	}
	book, err := s.Refunds().Find(ctx, tenantID, paymentID)
	if errors.Is(err, refund.ErrNoLegs) {
		return impossible(err.Error())
	}
	if err != nil {
		return "", status, err
	}
	held := *book.Original.Leg(payment.PayeeLeg)
	if held.Role != payment.RoleSuspense || held.Account == account {
		return impossible("the payment's money is not in a suspense account, or is assigned to that same account")
	}
	id = journal.TransactionID(tenantID, "assign", a.Key)
	if held.Amount = a.Amount; !a.Amount.IsPositive() {
		if held.Amount, err = book.Assignable(ctx, id); err != nil {
			return "", status, err
		}
	}
	if !held.Amount.IsPositive() {
		return impossible("the money was assigned or refunded before")
	}
	reserved, rejection, err := book.Reserve(ctx, payment.Refund{TransactionID: id, TransferID: id, Amount: held.Amount})
	if rejection != nil {
		return impossible("the money was assigned or refunded before, or cannot be: " + rejection.Reason)
	}
	if err != nil {
		return "", status, err
	}
	leg := func(id string, side payment.Side, role payment.Role, account string) payment.Leg {
		party := contract.Party{Type: "ACCOUNT_ID", ID: account}
		return payment.Leg{ID: id, Side: side, Role: role, Amount: held.Amount, Place: held.Place, Party: party, Account: account}
	}
	from := leg(payment.PayerLeg, payment.Debit, payment.RoleSuspense, held.Account)
	to := leg(payment.PayeeLeg, payment.Credit, payment.RolePayee, account)
	terms := payment.Terms{
		TransactionID: id, Tenant: tenantID, PayeeTenant: tenantID, Payer: from.Party, Payee: to.Party, Amount: payment.Wire(held.Amount),
		RefundOf: paymentID, Refund: &reserved, Legs: []payment.Leg{from, to},
		Controls: payment.Controls{AssignedReceipt: payment.ProviderReceiptOf(book.Original)},
		Instruction: payment.Instruction{
			Kind: payment.KindAssignment, From: book.Original.Terms.From, Description: book.Original.Terms.Description, CreatedBy: auth.Origin(ctx),
		},
	}
	started := sdk.OnceKey{Tenant: tenantID, API: journal.APITransfer, Key: id}
	_, err = StartOn(ctx, s.Engine, Request{Terms: terms, Once: sdk.Once{
		OnceKey: started, BodyHash: Hash([]byte(account)),
		ProcessID: contract.PaymentBetweenAccounts, Variables: map[string]string{"note": "assigned from suspense"},
	}})
	if err != nil {
		return "", status, err
	}
	view, err := s.Engine.Lookup(ctx, started)
	if err != nil {
		return id, status, err
	}
	return id, journal.Read(view).Status(), nil
}
