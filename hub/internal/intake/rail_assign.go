package intake

import (
	"context"
	"errors"
	"maps"
	"slices"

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
	from := payment.AccountLeg(held.Place, payment.RoleSuspense, held.Account)
	to := payment.AccountLeg(held.Place, s.RoleAt(tenantID, account, payment.RolePayee), account)
	from.ID, from.Side, from.Amount = payment.PayerLeg, payment.Debit, held.Amount
	to.ID, to.Side, to.Amount = payment.PayeeLeg, payment.Credit, held.Amount
	terms := payment.Terms{
		TransactionID: id, Tenant: tenantID, PayeeTenant: tenantID, Payer: from.Party, Payee: to.Party, Amount: payment.Wire(held.Amount),
		RefundOf: paymentID, Refund: &reserved, Legs: []payment.Leg{from, to},
		Controls: payment.Controls{AssignedReceipt: payment.ProviderReceiptOf(book.Original), Origin: payment.OriginOf(book.Original, &held)},
		Instruction: payment.Instruction{
			Kind: payment.KindAssignment, From: book.Original.Terms.From, Description: book.Original.Terms.Description, CreatedBy: auth.Origin(ctx),
		},
	}
	return s.startDraw(ctx, terms, "assigned from suspense")
}

// RoleAt returns the role of a leg at an account that an operator has named. The day's journal posts by role, and the tenant's fee
// accounts are not its customers'.
func (s *Service) RoleAt(tenantID, account string, ofCustomer payment.Role) payment.Role {
	owner, _ := s.Tenants.Get(tenantID)
	feeAccounts := slices.AppendSeq([]string{owner.Hooks.Payer.FeeAccount}, maps.Values(owner.Fees.Accounts))
	if slices.Contains(feeAccounts, account) {
		return payment.RoleFee
	}
	return ofCustomer
}
