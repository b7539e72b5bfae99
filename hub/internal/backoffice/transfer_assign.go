package backoffice

import (
	"context"
	"fmt"
	"net/http"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/intake"
	"github.com/payhub/payhub/hub/ops"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/amscall"
)

// assigner moves money out of a suspense account. Package api has one too, for programs that do their own wiring.
type assigner interface {
	Assign(ctx context.Context, tenant, paymentID, key, account string) (id string, status contract.Status, err error)
}

// assignTransfer serves POST /api/v1/transfers/{id}/assign.
func (a *transferActions) assignTransfer(r *request) (any, error) {
	id, err := r.text("id")
	if err != nil {
		return nil, err
	}
	var body struct {
		why
		Account string `json:"account"`
		Amount  string `json:"amount"`
	}
	if err := r.read(&body); err != nil {
		return nil, err
	}
	if strings.TrimSpace(body.Account) == "" || !printable(body.Account, 128) {
		return nil, wrong("account must be the id of an account, in at most 128 bytes")
	}
	t, err := a.store.Transfer(r.Context(), id)
	if err != nil {
		return nil, err
	}
	var held *payment.Leg
	if t.Payment != nil {
		held = t.Payment.Leg(payment.PayeeLeg)
	}
	if held == nil || held.Role != payment.RoleSuspense {
		return nil, refuse(http.StatusConflict, "see payhub transfer suspense", "the payment's money is not in a suspense account")
	}
	amount, err := a.amountToAssign(r.Context(), t, held, body.Amount)
	if err != nil {
		return nil, err
	}
	target := contract.ActionTarget{TransactionID: t.TransactionID, Tenant: held.Tenant, Instance: t.InstanceKey, Account: body.Account}
	holder := a.findHolder(r.Context(), &target, amount)
	planned := plan{
		kind: contract.ActionAssign, reason: body.Reason, check: a.checkDraw(t, payment.Wire(amount)),
		effect:  fmt.Sprintf("%s goes from the suspense account to the account %s, as a separate payment; %s", amount, body.Account, holder),
		targets: []contract.ActionTarget{target},
	}
	if a.assignsParts(r.Context()) { // More may be left by the time of the approval, and the approver has seen this amount.
		planned.details.Amount = new(payment.Wire(amount))
	}
	return a.perform(r, planned)
}

// findHolder adds what the account system knows of a target's account, and returns that as a sentence. The action records it, so that
// its approver sees what its maker saw.
func (a *transferActions) findHolder(ctx context.Context, target *contract.ActionTarget, amount money.Amount) string {
	const unchecked = "its holder was not checked"
	if a.systems == nil {
		return unchecked
	}
	system, known := a.systems(target.Tenant)
	if !known {
		return unchecked
	}
	ctx, cancel := context.WithTimeout(ctx, previewTimeout)
	defer cancel()
	found := system.Validate(ctx, ams.ValidateRequest{Account: ams.Account(target.Account), Direction: ams.DirectionCredit, Amount: amount})
	if rejection, rejected := found.Rejection(); rejected {
		target.AccountCode = contract.Code(rejection.Code)
		return "that will fail: " + amscall.Reason(rejection)
	}
	party, _ := found.Value()
	if target.Holder = party.Name; party.Name == "" {
		return unchecked
	}
	return "its holder is " + party.Name
}

// amountToAssign returns the amount that a request names, or else what is left in suspense. The assignment checks it again.
func (a *transferActions) amountToAssign(ctx context.Context, t ops.Transfer, held *payment.Leg, named string) (money.Amount, error) {
	if named == "" {
		err := ops.AddSuspense(ctx, a.store, &t)
		for _, s := range t.Details.Suspense {
			isPart := s.Free.IsPositive() && s.Free != s.Amount
			if isPart && s.Account == held.Account {
				return money.Amount{Minor: min(s.Free.Minor, held.Amount.Minor), Currency: held.Amount.Currency}, err
			}
		}
		return held.Amount, err
	}
	amount, err := money.Parse(named, string(held.Amount.Currency))
	if err != nil || !amount.IsPositive() || amount.Minor > held.Amount.Minor {
		return amount, wrong("amount must be a positive decimal of at most %s", held.Amount)
	}
	if !a.assignsParts(ctx) {
		return amount, refuse(http.StatusConflict, "finish the upgrade with payhub cluster raise-format", "a part needs data format 5")
	}
	return amount, nil
}

// assignsParts reports whether every node reads the amount of an assignment. An older one would assign everything.
func (a *transferActions) assignsParts(ctx context.Context) bool {
	const firstFormat = 5
	client, knowsFormat := a.engine.(interface {
		WritesFormat(ctx context.Context, format int) (bool, error)
	})
	if !knowsFormat || a.intake == nil {
		return false
	}
	raised, _ := client.WritesFormat(ctx, firstFormat) // An error gives false, which is the safe result.
	return raised
}

// startAssignment starts the transfer of an action, or finds it.
func (a *transferActions) startAssignment(
	ctx context.Context, action contract.OperatorAction, t contract.ActionTarget,
) (id string, status contract.Status, err error) {
	ctx = auth.WithOperator(ctx, action.By)
	if action.Amount == nil {
		return a.assigner.Assign(ctx, t.Tenant, t.TransactionID, action.ID, t.Account)
	}
	amount, err := money.Parse(action.Amount.Value, action.Amount.Currency)
	if err != nil || a.intake == nil {
		return "", contract.Status{State: contract.Aborted, Reason: "this hub cannot assign that amount"}, nil
	}
	part := intake.Assignment{Tenant: t.Tenant, Payment: t.TransactionID, Key: action.ID, Account: t.Account, Amount: amount}
	return a.intake.AssignPart(ctx, part)
}

// assign starts the transfer and waits for its end. Doing it again finds the first one.
func (a *transferActions) assign(
	ctx context.Context, action contract.OperatorAction, t contract.ActionTarget,
) (contract.ActionItem, error) {
	if a.assigner == nil {
		return failed("this hub has no tenants, so it cannot assign"), nil
	}
	var id string
	var now contract.Status
	err := eventually(ctx, refundTime, func(ctx context.Context) (_ bool, err error) {
		id, now, err = a.startAssignment(ctx, action, t)
		return now.State.Final() || now.State == contract.InDoubt, err
	})
	if mustWait(err) {
		return contract.ActionItem{}, err
	}
	if err != nil { // the money may be reserved, so the action must go on
		return contract.ActionItem{}, status.Error(codes.Unavailable, err.Error())
	}
	if now.State == contract.Aborted {
		return failed("the money stays where it is: %s", now.Reason), nil
	}
	return succeeded("the transfer %s to %s is %s", id, t.Account, now.State), nil
}
