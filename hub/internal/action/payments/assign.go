package payments

import (
	"cmp"
	"context"
	"strconv"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/action"
	"github.com/payhub/payhub/hub/internal/intake"
	"github.com/payhub/payhub/hub/ops"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/amscall"
)

// Assignment is the request of [Kinds.Assign]. Without an amount it takes all that is left.
type Assignment struct {
	Reason  string `json:"reason"`
	Payment string `json:"-"`
	Account string `json:"account"`
	Amount  string `json:"amount"`
}

// Assign moves a payment's money from the suspense account to another account, as a separate payment.
func (k *Kinds) Assign() action.Kind[Assignment] {
	return action.Kind[Assignment]{
		Rules: action.Rules{
			Name: contract.ActionAssign, Needs: auth.Money, Approval: action.UnderMakerChecker, Restore: action.WithItsPayment, Moves: action.Money,
		},
		Plan:   k.planAssignment,
		Effect: k.assignmentEffect,
		Run:    k.assign,
		Inputs: k.assignmentInputs,

		Outline: k.assignmentOutline,
	}
}

// lookupTimeout bounds the lookup of an account's holder, which is only shown.
const lookupTimeout = 3 * time.Second

func (k *Kinds) planAssignment(ctx context.Context, _ action.Caller, r Assignment) (action.Plan, error) {
	if err := checkAccount(r.Account); err != nil {
		return action.Plan{}, err
	}
	t, amount, err := k.toAssign(ctx, r)
	if err != nil {
		return action.Plan{}, err
	}
	target := contract.ActionTarget{
		TransactionID: t.TransactionID, Tenant: suspenseLeg(t).Tenant, Instance: t.InstanceKey, Account: r.Account,
	}
	k.LookUpHolder(ctx, &target, amount)
	plan := action.Plan{Reason: r.Reason, Targets: []contract.ActionTarget{target}}
	if k.assignsParts(ctx) { // More may be left by the time of the approval, and the approver has seen this amount.
		plan.Details.Amount = new(payment.Wire(amount))
	}
	return plan, nil
}

func (k *Kinds) assignmentInputs(ctx context.Context, r Assignment) ([]string, error) {
	t, amount, err := k.toAssign(ctx, r)
	if err != nil || r.Account != "" {
		return nil, err
	}
	return []string{"account"}, k.checkDraw(ctx, t, amount)
}

func (k *Kinds) assignmentOutline(ctx context.Context, r Assignment) (action.Plan, error) {
	t, _, err := k.toAssign(ctx, r)
	if err != nil {
		return action.Plan{}, err
	}
	return action.Plan{Targets: []contract.ActionTarget{{TransactionID: t.TransactionID, Tenant: suspenseLeg(t).Tenant}}}, nil
}

// suspenseLeg returns the payee's leg if it has gone to suspense, or nil.
func suspenseLeg(t ops.Transfer) *payment.Leg {
	if t.Payment == nil {
		return nil
	}
	if leg := t.Payment.Leg(payment.PayeeLeg); leg != nil && leg.Role == payment.RoleSuspense {
		return leg
	}
	return nil
}

// toAssign returns the payment of a request, and the amount that it names or else what is left in suspense.
func (k *Kinds) toAssign(ctx context.Context, r Assignment) (t ops.Transfer, amount money.Amount, err error) {
	if t, err = k.Store.Transfer(ctx, r.Payment); err != nil {
		return t, amount, err
	}
	held := suspenseLeg(t)
	if held == nil {
		return t, amount, action.Conflict("see payhub payment suspense", "the payment's money is not in a suspense account")
	}
	if r.Amount == "" {
		amount, err = k.leftInSuspense(ctx, t, held)
		return t, amount, err
	}
	amount, err = money.Parse(r.Amount, string(held.Amount.Currency))
	if err != nil || !amount.IsPositive() || amount.Minor > held.Amount.Minor {
		return t, amount, action.Invalid("amount must be a positive decimal of at most %s", held.Amount)
	}
	if !k.assignsParts(ctx) {
		return t, amount, action.Conflict("finish the upgrade with payhub cluster raise-format", "a part needs data format 5")
	}
	return t, amount, nil
}

func (k *Kinds) leftInSuspense(ctx context.Context, t ops.Transfer, held *payment.Leg) (money.Amount, error) {
	err := ops.AddSuspense(ctx, k.Store, &t)
	for _, s := range t.Details.Suspense {
		isPart := s.Free.IsPositive() && s.Free != s.Amount
		if isPart && s.Account == held.Account {
			return money.Amount{Minor: min(s.Free.Minor, held.Amount.Minor), Currency: held.Amount.Currency}, err
		}
	}
	return held.Amount, err
}

// assignsParts reports whether every node reads the amount of an assignment. An older one would assign everything.
func (k *Kinds) assignsParts(ctx context.Context) bool {
	const firstFormat = 5
	if k.Intake == nil {
		return false
	}
	raised, _ := k.Extensions.WritesFormat(ctx, firstFormat) // An error gives false, which is the safe result.
	return raised
}

// LookUpHolder sets what the account system knows of a target's account, and returns why that cannot take the money, if so. It leaves
// the target as it is if the system does not respond.
func (k *Kinds) LookUpHolder(ctx context.Context, target *contract.ActionTarget, amount money.Amount) (obstacle string) {
	system, known := k.Systems(target.Tenant)
	if !known {
		return ""
	}
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	found := system.Validate(ctx, ams.ValidateRequest{Account: ams.Account(target.Account), Direction: ams.DirectionCredit, Amount: amount})
	if rejection, rejected := found.Rejection(); rejected {
		target.Holder, target.AccountCode = "", contract.Code(rejection.Code)
		return amscall.Reason(rejection)
	}
	if party, valid := found.Value(); valid {
		target.Holder, target.AccountCode = party.Name, ""
	}
	return ""
}

func (k *Kinds) assignmentEffect(ctx context.Context, a contract.OperatorAction) (action.Effect, error) {
	target := a.Targets[0]
	t, amount, err := k.toAssign(ctx, Assignment{Payment: strconv.FormatInt(target.Instance, 10)})
	if err == nil && a.Amount != nil {
		amount, err = parseAmount(*a.Amount)
	}
	if err == nil {
		err = k.checkDraw(ctx, t, amount)
	}
	if err != nil {
		return action.Effect{}, err
	}
	e := action.Describe("%s goes from the suspense account to the account %s, as a separate payment", amount, target.Account)
	// An approver who was shown no holder has accepted that.
	if wasChecked := target.Holder != "" || target.AccountCode != ""; wasChecked {
		e.Obstacle = k.LookUpHolder(ctx, &target, amount)
	}
	to := contract.EffectParty{Role: string(payment.RolePayee), Tenant: target.Tenant, Account: target.Account, Holder: target.Holder}
	e.Move(action.PartyOf(suspenseLeg(t)), to, amount)
	switch {
	case target.AccountCode != "":
		e.Obstacle = cmp.Or(e.Obstacle, string(target.AccountCode))
		e.Warn(contract.EffectWarning{Code: "account-rejects"}, "; that will fail: %s", e.Obstacle)
	case target.Holder == "":
		e.Warn(contract.EffectWarning{Code: "holder-unchecked"}, "; its holder was not checked")
	default:
		e.Sentence += "; its holder is " + target.Holder
	}
	return e, nil
}

// startAssignment starts the transfer of an action, or finds it.
func (k *Kinds) startAssignment(
	ctx context.Context, a contract.OperatorAction, t contract.ActionTarget,
) (id string, status contract.Status, err error) {
	ctx = auth.WithOperator(ctx, a.By)
	if a.Amount == nil {
		return k.Refunds.Assign(ctx, t.Tenant, t.TransactionID, a.ID, t.Account)
	}
	amount, err := money.Parse(a.Amount.Value, a.Amount.Currency)
	if err != nil || k.Intake == nil {
		return "", contract.Status{State: contract.Aborted, Reason: "this hub cannot assign that amount"}, nil
	}
	part := intake.Assignment{Tenant: t.Tenant, Payment: t.TransactionID, Key: a.ID, Account: t.Account, Amount: amount}
	return k.Intake.AssignPart(ctx, part)
}

// assign starts the transfer and waits for its end. Doing it again finds the first one.
func (k *Kinds) assign(
	ctx context.Context, a contract.OperatorAction, t contract.ActionTarget,
) (contract.ActionItem, error) {
	if k.Refunds == nil {
		return action.Failed("this hub has no tenants, so it cannot assign"), nil
	}
	return awaitPayment(ctx, func(ctx context.Context) (string, contract.Status, error) { return k.startAssignment(ctx, a, t) })
}
