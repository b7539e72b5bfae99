package intake

import (
	"context"
	"errors"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/internal/payment"
)

// Assign moves all that is left of a payee's money in suspense to an account, once for its key. It returns what [Service.Correct] does.
func (s *Service) Assign(ctx context.Context, tenantID, paymentID, key, account string) (id string, status contract.Status, err error) {
	book, err := s.Refunds().Find(ctx, tenantID, paymentID)
	if errors.Is(err, refund.ErrNoLegs) {
		return "", contract.Status{State: contract.Aborted, Reason: err.Error()}, nil
	}
	if err != nil {
		return "", status, err
	}
	l, err := book.Lineage(ctx)
	if err != nil {
		return "", status, err
	}
	held := book.Original.Leg(payment.PayeeLeg)
	amount := l.Leg(held.ID).Free
	if !amount.IsPositive() { // A repeat gets its reservation, and any other request is rejected.
		amount = held.Amount
	}
	return s.AssignPart(ctx, book, held, key, account, amount)
}

// AssignPart is [Service.Assign] for an amount of any leg in suspense.
func (s *Service) AssignPart(
	ctx context.Context, book *refund.Book, held *payment.Leg, key, account string, amount money.Amount,
) (id string, status contract.Status, err error) {
	if held.Role != payment.RoleSuspense || held.Account == account {
		const reason = "the payment's money is not in a suspense account, or is assigned to that same account"
		return "", contract.Status{State: contract.Aborted, Reason: reason}, nil
	}
	to := payment.AccountLeg(held.Place, s.RoleAt(held.Tenant, account, payment.RolePayee), account)
	return s.Correct(ctx, book, Correction{Key: key, Leg: held.ID, Amount: amount, Other: to, Assigns: true})
}

// RoleAt returns the role of a leg at an account that an operator has named. The day's journal posts by role, and the tenant's fee
// accounts are not its customers'.
func (s *Service) RoleAt(tenantID, account string, ofCustomer payment.Role) payment.Role {
	owner, _ := s.Tenants.Get(tenantID)
	if owner.IsFeeAccount(account) {
		return payment.RoleFee
	}
	return ofCustomer
}
