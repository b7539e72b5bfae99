package payments

import (
	"cmp"
	"context"
	"errors"
	"strconv"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/amscall"
	"github.com/payhub/payhub/internal/payment/lineage"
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
	d, err := k.toAssign(ctx, r, "")
	if err != nil {
		return action.Plan{}, err
	}
	target := contract.ActionTarget{TransactionID: d.ID(), Tenant: d.leg.Tenant, Instance: d.transfer.InstanceKey, Account: r.Account}
	k.LookUpHolder(ctx, &target, d.amount)
	plan := action.Plan{Reason: r.Reason, Targets: []contract.ActionTarget{target}}
	// More may be left by the time of the approval, and the approver has seen this amount.
	plan.Details.Amount = new(payment.Wire(d.amount))
	if d.leg.ID != payment.PayeeLeg {
		plan.Details.From = d.leg.ID
	}
	return plan, nil
}

func (k *Kinds) assignmentInputs(ctx context.Context, r Assignment) ([]string, error) {
	d, err := k.toAssign(ctx, r, "")
	if err != nil || r.Account != "" {
		return nil, err
	}
	return []string{"account"}, k.checkAssignment(d)
}

func (k *Kinds) assignmentOutline(ctx context.Context, r Assignment) (action.Plan, error) {
	d, err := k.toAssign(ctx, r, "")
	if err != nil {
		return action.Plan{}, err
	}
	return action.Plan{Targets: []contract.ActionTarget{{TransactionID: d.ID(), Tenant: d.leg.Tenant}}}, nil
}

// toAssign resolves a request. Without a leg it takes the first one that has money left in suspense, which is usually the payee's.
func (k *Kinds) toAssign(ctx context.Context, r Assignment, leg string) (d drawn, err error) {
	if d.transfer, err = k.Store.Transfer(ctx, r.Payment); err != nil {
		return d, err
	}
	notThere := action.Conflict("see payhub payment suspense", "the payment's money is not in a suspense account").Coded("nothing-left")
	if d.transfer.Payment.CheckAdjustable() != nil || len(d.transfer.Payment.Legs) == 0 {
		return d, notThere
	}
	if d.funds, err = k.fundsOf(ctx, d.transfer.Payment); err != nil {
		return d, err
	}
	for _, held := range lineage.InSuspense(d.Payment) {
		if !d.amount.IsPositive() && held.ID == cmp.Or(leg, held.ID) {
			d.leg, d.amount = held, d.Most(lineage.Request{Kind: lineage.Assignment, Leg: held.ID}, d.policy)
		}
	}
	switch {
	case d.leg == nil:
		return d, notThere
	case d.amount.IsPositive():
	case d.Leg(d.leg.ID).Free.IsPositive(): // The plan says what keeps that money.
		d.amount = d.Leg(d.leg.ID).Free
	default:
		d.amount = d.leg.Amount
	}
	if r.Amount == "" {
		return d, nil
	}
	d.amount, err = money.Parse(r.Amount, string(d.leg.Amount.Currency))
	if err != nil || !d.amount.IsPositive() || d.amount.Minor > d.leg.Amount.Minor {
		return d, action.Invalid("amount must be a positive decimal of at most %s", d.leg.Amount).
			With(contract.Fact{Code: "amount-invalid", Limit: payment.Wire(d.leg.Amount)})
	}
	return d, nil
}

// storedAssignment reads back what [Kinds.planAssignment] has stored.
func (k *Kinds) storedAssignment(ctx context.Context, a contract.OperatorAction) (drawn, error) {
	d, err := k.toAssign(ctx, Assignment{Payment: strconv.FormatInt(a.Targets[0].Instance, 10)}, cmp.Or(a.From, payment.PayeeLeg))
	if err == nil && a.Amount != nil {
		d.amount, err = parseAmount(*a.Amount)
	}
	return d, err
}

func (k *Kinds) checkAssignment(d drawn) error {
	planned, err := d.funds.plan(lineage.Request{Kind: lineage.Assignment, Leg: d.leg.ID, Amount: d.amount})
	if err == nil && planned.Leg != "" { // It is stored as a correction.
		return k.checkAdjustable(d.transfer)
	}
	return err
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
	d, err := k.storedAssignment(ctx, a)
	if err == nil {
		err = k.checkAssignment(d)
	}
	if err != nil {
		return action.Effect{}, err
	}
	amount := d.amount
	e := action.Describe("%s goes from the suspense account to the account %s, as a separate payment", amount, target.Account)
	// An approver who was shown no holder has accepted that.
	if wasChecked := target.Holder != "" || target.AccountCode != ""; wasChecked {
		e.Obstacle = k.LookUpHolder(ctx, &target, amount)
	}
	to := contract.EffectParty{Role: string(payment.RolePayee), Tenant: target.Tenant, Account: target.Account, Holder: target.Holder}
	e.Move(action.PartyOf(d.leg), to, amount)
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
	ctx = startedBy(ctx, a)
	if a.Amount == nil { // An action from before data format 5 assigns all that is in suspense.
		return k.Intake.Assign(ctx, t.Tenant, t.TransactionID, a.ID, t.Account)
	}
	d, err := k.storedAssignment(ctx, a)
	if rejection, isRejected := errors.AsType[*action.Error](err); isRejected {
		return "", contract.Status{State: contract.Aborted, Reason: rejection.Message}, nil
	}
	if err != nil {
		return "", contract.Status{}, err
	}
	return k.Intake.AssignPart(ctx, d.book, d.leg, a.ID, t.Account, d.amount)
}

// assign starts the transfer and waits for its end. Doing it again finds the first one.
func (k *Kinds) assign(
	ctx context.Context, a contract.OperatorAction, t contract.ActionTarget,
) (contract.ActionItem, error) {
	if k.Intake == nil {
		return action.Failed("this hub has no tenants, so it cannot assign"), nil
	}
	return awaitPayment(ctx, func(ctx context.Context) (string, contract.Status, error) { return k.startAssignment(ctx, a, t) })
}
