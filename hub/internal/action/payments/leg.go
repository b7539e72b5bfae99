package payments

import (
	"context"
	"strconv"
	"strings"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/action"
	"github.com/payhub/payhub/hub/internal/intake"
	"github.com/payhub/payhub/hub/ops"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/amscall"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// LegOrder is the part of a request that draws on one leg of a payment.
type LegOrder struct {
	Reason  string `json:"reason"`
	Payment string `json:"-"`
	// Leg is empty for the payee's credit, or for the payment's first receivable.
	Leg string `json:"leg"`
	// Amount is empty for all that is left.
	Amount string `json:"amount"`
	// ByHand says that staff have posted the debit in an account system that takes none from the hub.
	ByHand bool `json:"byHand"`
}

const hintWhereabouts = "see where the payment's money is with payhub payment money"

// drawn is a leg with the amount that an action takes from it.
type drawn struct {
	transfer ops.Transfer
	funds
	leg    *payment.Leg
	amount money.Amount
	// source is set for a recovery from suspense.
	source funds
	// debit is [decideByHand], [decideOwed], or empty if the hub posts the debit.
	debit contract.Decision
}

// Whereabouts says where the money of a payment is now.
func (k *Kinds) Whereabouts(ctx context.Context, t ops.Transfer) (lineage.Whereabouts, error) {
	if err := k.checkHasLegs(t); err != nil {
		return lineage.Whereabouts{}, err
	}
	l, err := k.Intake.Refunds().Lineage(ctx, t.Payment)
	if err != nil {
		return lineage.Whereabouts{}, err
	}
	return l.Whereabouts(), nil
}

func (k *Kinds) checkHasLegs(t ops.Transfer) error {
	if k.Intake == nil || k.Client == nil {
		return action.Unsupported("configure hub.tenants", "this node serves no tenants")
	}
	if t.Payment == nil || t.Payment.Inferred != nil {
		return action.Conflict("refund it, or make a new payment", "the payment has run a flow without legs")
	}
	return nil
}

// checkCorrectable is [Kinds.checkHasLegs] for an action that every node must know.
func (k *Kinds) checkCorrectable(ctx context.Context, t ops.Transfer) error {
	if err := k.checkHasLegs(t); err != nil {
		return err
	}
	isRaised, err := k.Extensions.WritesFormat(ctx, intake.CorrectionFormat)
	if err == nil && !isRaised {
		return action.Conflict("finish the upgrade with payhub cluster raise-format", "this needs data format %d", intake.CorrectionFormat)
	}
	return err
}

// findDrawn resolves an order. defaultLeg chooses the leg of an order that names none, and may return nil.
func (k *Kinds) findDrawn(ctx context.Context, r LegOrder, defaultLeg func(*payment.Payment) *payment.Leg) (d drawn, err error) {
	if d.transfer, err = Find(ctx, k.Store, r.Payment); err != nil {
		return d, err
	}
	if err := k.checkCorrectable(ctx, d.transfer); err != nil {
		return d, err
	}
	if r.ByHand {
		d.debit = decideByHand
	}
	if d.funds, err = k.fundsOf(ctx, d.transfer.Payment); err != nil {
		return d, err
	}
	if d.leg = d.Payment.Leg(r.Leg); r.Leg == "" {
		d.leg = defaultLeg(d.Payment)
	}
	if d.leg == nil && r.Leg == "" {
		return d, action.Conflict(hintWhereabouts, "the payment has no receivable of its own, but a linked payment may have one")
	}
	if d.leg == nil || action.CheckTenant(ctx, d.leg.Tenant) != nil {
		return d, action.Conflict(hintWhereabouts, "the payment has no such leg")
	}
	if r.Amount == "" {
		if d.amount = d.Leg(d.leg.ID).Free; !d.amount.IsPositive() {
			err = action.Conflict(hintWhereabouts, "nothing is left of the leg %s", d.leg.ID)
		}
		return d, err
	}
	if d.amount, err = money.Parse(r.Amount, string(d.leg.Amount.Currency)); err != nil || !d.amount.IsPositive() {
		return d, action.Invalid("amount must be a positive decimal in %s", d.leg.Amount.Currency)
	}
	return d, nil
}

// plan returns the plan of a draw. It has the amount, because more may be left by the time of the approval.
func (d drawn) plan(reason string, other payment.Leg) action.Plan {
	target := contract.ActionTarget{TransactionID: d.transfer.TransactionID, Tenant: d.leg.Tenant, Instance: d.transfer.InstanceKey}
	if target.Rail = payment.PositionOf(other.Account); !other.InJournal() {
		target.Account = other.Account
	}
	details := contract.ActionDetails{From: d.leg.ID, To: string(other.Role), Amount: new(payment.Wire(d.amount)), Decision: d.debit}
	return action.Plan{Reason: reason, Targets: []contract.ActionTarget{target}, Details: details}
}

// outline returns the plan of a draw whose other side is not known yet.
func (d drawn) outline() (action.Plan, error) {
	_, err := d.check()
	return d.plan("", payment.Leg{}), err
}

// storedDraw reads back what [drawn.plan] has stored.
func (k *Kinds) storedDraw(ctx context.Context, a contract.OperatorAction) (drawn, intake.Correction, error) {
	t := a.Targets[0]
	order := LegOrder{Payment: strconv.FormatInt(t.Instance, 10), Leg: a.From, Amount: a.Amount.Value}
	d, err := k.findDrawn(ctx, order, nil)
	if err != nil {
		return d, intake.Correction{}, err
	}
	d.debit = a.Decision
	other := payment.JournalLeg(t.Tenant, payment.Role(a.To), t.Rail)
	if t.Account != "" {
		other = k.accountLeg(t.Tenant, payment.Role(a.To), t.Account)
	}
	c := intake.Correction{Key: a.ID, Leg: d.leg.ID, Amount: d.amount, Other: other}
	c.ByHand, c.Owed = d.debit == decideByHand, d.debit == decideOwed
	if a.Reference != "" {
		d.source, err = k.findSuspended(ctx, a.Reference, d.leg)
		c.Source = d.source.book
	}
	return d, c, err
}

func (k *Kinds) accountLeg(tenantID string, role payment.Role, account string) payment.Leg {
	owner, _ := k.Intake.Tenants.Get(tenantID)
	return payment.AccountLeg(payment.Place{Tenant: tenantID, System: owner.SystemOfAccount(account)}, role, account)
}

func checkAccount(account string) error {
	_, inJournal := payment.LocalAccount(payment.JournalSystem, account)
	if strings.TrimSpace(account) == "" || !action.Printable(account, 128) || inJournal {
		return action.Invalid("account must be the id of an account, in at most 128 bytes")
	}
	return nil
}

func (d drawn) check() (payment.Refund, error) {
	return d.funds.plan(lineage.Request{Kind: lineage.Correction, Leg: d.leg.ID, Amount: d.amount})
}

// drawEffect is the Effect of every kind that draws on a leg. It shows each account before and after.
func (k *Kinds) drawEffect(ctx context.Context, a contract.OperatorAction) (action.Effect, error) {
	d, c, err := k.storedDraw(ctx, a)
	if err != nil {
		return action.Effect{}, err
	}
	planned, err := d.check()
	if err != nil {
		return action.Effect{}, err
	}
	if err := d.checkSource(); err != nil {
		return action.Effect{}, err
	}
	from, to := d.leg, &c.Other
	if d.leg.IsReceivable() {
		from, to = to, from
	}
	var debit side
	switch {
	case c.ByHand:
		debit, err = k.describeByHand(ctx, from, d.amount)
	case c.Owed:
		debit = describeDebtor(from)
	case planned.Postings[d.leg.ID] != "":
		debit = describeRepayment(from)
	default:
		debit, err = k.describeSide(ctx, from, ams.DirectionDebit, d.amount)
	}
	if err != nil {
		return action.Effect{}, err
	}
	credit, err := k.describeSide(ctx, to, ams.DirectionCredit, d.amount)
	if err != nil {
		return action.Effect{}, err
	}
	e := action.Describe("%s goes from %s to %s, as a separate payment", d.amount, debit.words, credit.words)
	if d.leg.IsReceivable() {
		e = action.Describe("%s of the receivable is charged to %s, as a separate payment", d.amount, debit.words)
	}
	if d.leg.Role == payment.RoleReceivable && !d.leg.IsReceivable() {
		e = action.Describe("%s is owed as a receivable again, and goes back to %s, as a separate payment", d.amount, credit.words)
	}
	e.Move(debit.party, credit.party, d.amount)
	if c.ByHand {
		e.Warn(contract.EffectWarning{Code: "debited-by-hand"}, "; the hub posts no debit, so check that staff have posted it")
	}
	if err := d.checkCreditOf(&e, to.Account); err != nil {
		return e, err
	}
	if debit.lacksFunds && a.Kind == contract.ActionCorrect && d.leg.IsCustomers() {
		debit.obstacle += " (with owed, it gets a receivable instead)"
	}
	e.Obstacle = strings.Trim(debit.obstacle+"; "+credit.obstacle, "; ")
	if e.Obstacle != "" {
		e.Warn(contract.EffectWarning{Code: "account-rejects"}, "; that will fail: %s", e.Obstacle)
	}
	return e, nil
}

// checkCreditOf adds what follows if the account that a draw credits is a debtor of its payment.
func (d drawn) checkCreditOf(e *action.Effect, account string) error {
	switch account {
	case d.leg.Debtor:
		e.Warn(contract.EffectWarning{Code: "not-collected"}, "; the new receivable names no debtor and is not collected, "+
			"but the hub uses this money for whatever else the account owes")
	case d.Payment.Leg(payment.PayerLeg).Debtor:
		return checkDebtor(e, d.Lineage)
	}
	return nil
}

// side is one account of a draw, as its approver sees it.
type side struct {
	party           contract.EffectParty
	words, obstacle string
	lacksFunds      bool
}

var journalAccounts = map[payment.Role]string{
	payment.RoleReceivable: "the receivables", payment.RoleWriteOff: "the write-offs", payment.RolePosition: "the position of the rail ",
	payment.RoleByHand: "the account that was debited by hand, where staff must take that debit back",
}

func errSystemSilent() error {
	return action.Unavailable("see payhub place list", "the account system does not respond, so its accounts cannot be shown")
}

// describeRepayment is [Kinds.describeSide] for a debit that reverses the posting of a repayment.
func describeRepayment(l *payment.Leg) side {
	party := contract.EffectParty{Role: string(l.Role), Tenant: l.Tenant, Account: l.Account}
	return side{party: party, words: "the account " + l.Account + ", whose repayment is reversed,"}
}

// describeDebtor is [Kinds.describeSide] for a debit that is to be a receivable.
func describeDebtor(l *payment.Leg) side {
	party := contract.EffectParty{Role: string(payment.RoleReceivable), Tenant: l.Tenant, Account: l.Account}
	return side{party: party, words: "a receivable, which is collected from the account " + l.Account + " as it has money,"}
}

// describeSide fails if the account system does not respond, because an approver must see whose money moves.
func (k *Kinds) describeSide(ctx context.Context, l *payment.Leg, direction ams.Direction, amount money.Amount) (side, error) {
	s := side{party: contract.EffectParty{Role: string(l.Role), Tenant: l.Tenant}}
	if l.InJournal() {
		s.party.Rail = payment.PositionOf(l.Account)
		s.words = journalAccounts[l.Role] + s.party.Rail
		return s, nil
	}
	s.party.Account, s.words = l.Account, "the account "+l.Account
	system, known := k.Systems(l.Tenant)
	if !known {
		return s, nil
	}
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	account := ams.Account(l.Account)
	outcome := system.Validate(ctx, ams.ValidateRequest{Account: account, Direction: direction, Amount: amount})
	if rejection, rejected := outcome.Rejection(); rejected {
		s.obstacle, s.lacksFunds = amscall.Reason(rejection), rejection.Code == ams.CodeInsufficientFunds
		return s, nil
	}
	holder, valid := outcome.Value()
	if !valid {
		return s, errSystemSilent()
	}
	if s.party.Holder = holder.Name; holder.Name != "" {
		s.words += " of " + holder.Name
	}
	if balance, known := system.Balance(ctx, account).Value(); known && balance.Available.Currency == amount.Currency {
		if direction == ams.DirectionDebit {
			amount = amount.Neg()
		}
		if after, err := balance.Available.Add(amount); err == nil {
			s.words += " (available: " + balance.Available.Decimal() + " before, " + after.Decimal() + " after)"
		}
	}
	return s, nil
}

// runDraw is the Run of every kind that draws on a leg.
func (k *Kinds) runDraw(ctx context.Context, a contract.OperatorAction, _ contract.ActionTarget) (contract.ActionItem, error) {
	if !a.Approval {
		return action.Failed("the action has no approval"), nil
	}
	return awaitPayment(auth.WithOperator(ctx, a.By), func(ctx context.Context) (string, contract.Status, error) {
		d, c, err := k.storedDraw(ctx, a)
		switch {
		case err != nil:
			return "", contract.Status{}, err
		case d.leg.IsReceivable():
			return intake.Recover(ctx, k.Client, d.book, c)
		}
		return k.Intake.Correct(ctx, d.book, c)
	})
}

// awaitPayment starts a payment, or finds it, and waits for its end.
func awaitPayment(ctx context.Context, start func(context.Context) (string, contract.Status, error)) (contract.ActionItem, error) {
	var id string
	var now contract.Status
	err := action.Poll(ctx, paymentTimeout, func(ctx context.Context) (_ bool, err error) {
		id, now, err = start(ctx)
		return now.State.Final() || now.State == contract.InDoubt, err
	})
	switch {
	case action.MustWait(err):
		return contract.ActionItem{}, err
	case err != nil: // The money may be reserved, so the action must continue.
		return contract.ActionItem{}, action.Retry(err)
	case now.State == contract.Aborted:
		return action.Failed("the money stays where it is: %s", now.Reason), nil
	}
	return action.Succeeded("the payment %s is %s", id, now.State), nil // Viewers read this, so it names no account.
}
