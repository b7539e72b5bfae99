package payments

import (
	"cmp"
	"context"
	"errors"
	"strconv"
	"strings"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// LegOrder is the part of a request that draws on one leg of a payment.
type LegOrder struct {
	Reason  string `json:"reason"`
	Payment string `json:"-"`
	// Leg is empty for the payee's credit, or for the payment's first open receivable.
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
	// moved is set for a supplement, as in [lineage.Request].
	moved money.Amount
	// source is set for a recovery that draws on another payment's money.
	source funds
	// debit is [decideByHand], [decideOwed], or empty if the hub posts the debit.
	debit contract.Decision
}

// Whereabouts says where the money of a payment is now.
func (k *Kinds) Whereabouts(ctx context.Context, t ops.Transfer) (lineage.Whereabouts, error) {
	if err := k.checkAdjustable(t); err != nil {
		return lineage.Whereabouts{}, err
	}
	l, err := k.lineageFromRoot(ctx, t)
	if err != nil {
		return lineage.Whereabouts{}, err
	}
	w := l.Whereabouts()
	for _, start := range l.Payment.Flow.Granted {
		started, err := Find(ctx, k.Store, start.TransactionID)
		if errors.Is(err, ops.ErrNotFound) { // It is reserved, and may never start.
			continue
		}
		if err != nil {
			return w, err
		}
		granted, err := k.lineageFromRoot(ctx, started)
		if err != nil {
			return w, err
		}
		w.AddGranted(granted)
	}
	return w, nil
}

func (k *Kinds) checkAdjustable(t ops.Transfer) error {
	if k.Intake == nil {
		return errNoTenants
	}
	return rejectUnadjustable(t.Payment)
}

// rejectUnadjustable returns the model's rejection as an action's error. p may be nil.
func rejectUnadjustable(p *payment.Payment) error {
	if rejection := p.CheckAdjustable(); rejection != nil {
		return action.Conflict("refund it, or make a new payment", "%s", rejection.Reason).Coded("old-flow")
	}
	return nil
}

// findDrawn resolves an order. defaultLeg chooses the leg of an order that names none, and may return nil.
func (k *Kinds) findDrawn(ctx context.Context, r LegOrder, defaultLeg func(*lineage.Lineage) *payment.Leg) (d drawn, err error) {
	if d.transfer, err = Find(ctx, k.Store, r.Payment); err != nil {
		return d, err
	}
	if err := k.checkAdjustable(d.transfer); err != nil {
		return d, err
	}
	if r.ByHand {
		d.debit = decideByHand
	}
	if d.funds, err = k.fundsOf(ctx, d.transfer.Payment); err != nil {
		return d, err
	}
	if d.leg = d.Payment.Leg(r.Leg); r.Leg == "" {
		d.leg = defaultLeg(d.Lineage)
	}
	d.leg = payment.Credited(d.Payment, d.leg)
	if d.leg == nil && r.Leg == "" {
		return d, action.Conflict(hintWhereabouts, "the payment has no receivable of its own, but a linked payment may have one")
	}
	if d.leg == nil || action.CheckTenant(ctx, d.leg.Tenant) != nil {
		return d, action.Conflict(hintWhereabouts, "the payment has no such leg")
	}
	if r.Amount == "" {
		if d.amount = d.Leg(d.leg.ID).Free; !d.amount.IsPositive() {
			takers := strings.Join(d.Takers(d.leg.ID), ", ")
			err = action.Conflict(hintWhereabouts, "nothing is left of the leg %s, because later payments have taken it (%s)", d.leg.ID, takers).
				Coded("nothing-left")
		}
		return d, err
	}
	if d.amount, err = money.Parse(r.Amount, string(d.leg.Amount.Currency)); err != nil || !d.amount.IsPositive() {
		return d, action.Invalid("amount must be a positive decimal in %s", d.leg.Amount.Currency).Coded("amount-invalid")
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
	_, err := d.check(intake.Correction{})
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
	c := intake.Correction{Key: a.ID, Leg: d.leg.ID, Amount: d.amount, Other: other, MayCancel: true}
	c.ByHand, c.Owed = d.debit == decideByHand, d.debit == decideOwed
	if t.Break != "" && d.leg.OnRail() {
		var found difference
		found, err = k.findDifference(ctx, t.Break)
		d.moved, c.Moved = found.booked, found.booked
	}
	if a.Reference == "" {
		return d, c, err
	}
	source, err := Find(ops.WithTenants(ctx, []string{t.Tenant}), k.Store, a.Reference)
	if err != nil {
		return d, c, err
	}
	d.source, err = k.fundsOf(ctx, source.Payment)
	c.Source = d.source.book
	return d, c, err
}

func (k *Kinds) accountLeg(tenantID string, role payment.Role, account string) payment.Leg {
	owner, _ := k.Intake.Tenants.Get(tenantID)
	return payment.AccountLeg(payment.Place{Tenant: tenantID, System: owner.SystemOfAccount(account)}, role, account)
}

func checkAccount(account string) error {
	_, inJournal := payment.LocalAccount(payment.JournalSystem, account)
	if strings.TrimSpace(account) == "" || !action.Printable(account, 128) || inJournal {
		return action.Invalid("account must be the id of an account, in at most 128 bytes").Coded("account-invalid")
	}
	return nil
}

// check plans the draw, with what c knows of its other side. It gets no id, so an earlier run of its action counts against it.
func (d drawn) check(c intake.Correction) (payment.Refund, error) {
	c.Key, c.Leg, c.Amount, c.Moved = "", d.leg.ID, d.amount, d.moved
	return d.funds.plan(c.Request(d.Payment))
}

// drawEffect is the Effect of every kind that draws on a leg. It shows each account before and after.
func (k *Kinds) drawEffect(ctx context.Context, a contract.OperatorAction) (action.Effect, error) {
	d, c, err := k.storedDraw(ctx, a)
	if err != nil {
		return action.Effect{}, err
	}
	planned, err := d.check(c)
	if err != nil {
		return action.Effect{}, err
	}
	if err := cmp.Or(d.checkSource(), k.checkUncharged(ctx, d), k.checkDifference(ctx, a.Targets[0].Break)); err != nil {
		return action.Effect{}, err
	}
	from, to := d.sides(&c.Other)
	if planned.Cancels {
		to = new(payment.JournalLeg(to.Tenant, payment.RoleReceivable, ""))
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
	if planned.Cancels {
		e = action.Describe("%s goes from %s, and cancels as much of the debt of the account %s, as a separate payment",
			d.amount, debit.words, c.Other.Account)
	}
	if takers := d.Takers(d.leg.ID); planned.Undoes && len(takers) > 0 {
		e.Warn(contract.EffectWarning{Code: "partly-undone"},
			"; other payments have moved some of the money on, and are not undone (%s)", strings.Join(takers, ", "))
	}
	e.Move(debit.party, credit.party, d.amount)
	if c.ByHand {
		e.Warn(contract.EffectWarning{Code: "debited-by-hand"}, "; the hub posts no debit, so check that staff have posted it")
	}
	if err := k.addRisks(ctx, &e, d, from, to); err != nil {
		return e, err
	}
	if debit.lacksFunds() && a.Kind == contract.ActionCorrect && from.IsCustomers() {
		debit.obstacle += " (with owed, it gets a receivable instead)"
	}
	addSides(&e, debit, credit)
	return e, nil
}

// addSides adds the balances of a draw's accounts to its effect, or their rejections.
func addSides(e *action.Effect, debit, credit side) {
	debit.addTo(e)
	credit.addTo(e)
	if e.Obstacle = strings.Trim(debit.obstacle+"; "+credit.obstacle, "; "); e.Obstacle != "" {
		e.Warn(contract.EffectWarning{Code: "account-rejects"}, "; that will fail: %s", e.Obstacle)
	}
}

// sides returns the account that a draw debits, and the one that it credits.
func (d drawn) sides(other *payment.Leg) (from, to *payment.Leg) {
	own := d.leg
	if own.OnRail() {
		own = new(payment.JournalLeg(own.Tenant, payment.RolePosition, d.Payment.PlaceOf(payment.Returnable(d.Payment)).Rail))
	}
	chargesPayer := d.leg.OnRail() && d.leg.Side == payment.Credit
	if d.leg.IsReceivable() || chargesPayer {
		return other, own
	}
	return own, other
}

func (k *Kinds) addRisks(ctx context.Context, e *action.Effect, d drawn, from, to *payment.Leg) error {
	isAccount := !from.InJournal() && from.Role != payment.RoleSuspense
	if d.leg.IsReceivable() && d.leg.Debtor != "" && isAccount && from.Account != d.leg.Debtor {
		e.Warn(contract.EffectWarning{Code: "not-the-debtor"}, "; that is not the debtor's account, so check that its holder has agreed")
	}
	payout, err := k.deniedReturnOf(ctx, d, to)
	if err != nil {
		return err
	}
	if payout != "" {
		e.Sentence += "; if another break has the row of this return, match that instead"
		if err := k.warnOfRetry(ctx, e, d.leg.Tenant, payout); err != nil {
			return err
		}
	}
	return d.checkCreditOf(e, to.Account)
}

// checkCreditOf adds what follows if the account that a draw credits is a debtor of its payment.
func (d drawn) checkCreditOf(e *action.Effect, account string) error {
	switch account {
	case d.leg.Debtor:
		e.Warn(contract.EffectWarning{Code: "not-collected"}, "; the new receivable names no debtor and is not collected, "+
			"but the hub uses this money for whatever else the account owes")
	case d.Payment.Leg(payment.PayerLeg).Debtor:
		for _, owed := range d.Whereabouts().Owed {
			switch owed.Account {
			case account:
				e.Sentence += "; that account still owes " + owed.Amount.String() + " of this payment, which the hub then collects"
			case "":
				e.Sentence += "; " + owed.Amount.String() + " of this payment stays a receivable that names no debtor, for you to recover"
			}
		}
		return checkDebtor(e, d.Lineage)
	}
	return nil
}

// runDraw is the Run of every kind that draws on a leg.
func (k *Kinds) runDraw(ctx context.Context, a contract.OperatorAction, _ contract.ActionTarget) (contract.ActionItem, error) {
	if !a.Approval {
		return action.Failed("the action has no approval"), nil
	}
	return awaitPayment(startedBy(ctx, a), func(ctx context.Context) (string, contract.Status, error) {
		d, c, err := k.storedDraw(ctx, a)
		switch {
		case err != nil:
			return "", contract.Status{}, err
		case d.leg.IsReceivable():
			return intake.Recover(ctx, k.Client, d.book, c)
		}
		id, status, err := k.Intake.Correct(ctx, d.book, c)
		if err == nil && status.State == contract.Committed {
			err = k.noteTakenBack(ctx, d, &c.Other)
		}
		return id, status, err
	})
}

// startedBy returns the context in which an action reserves a draw, and starts its payment.
func startedBy(ctx context.Context, a contract.OperatorAction) context.Context {
	return refund.WithStarter(auth.WithOperator(ctx, a.By), action.KeyOf(a.ID))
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
		return action.Failed("the money stays where it is: %s", now.Reason).Stating(outcomeOf(id, now)), nil
	}
	return action.Succeeded("the payment %s is %s", id, now.State).Stating(outcomeOf(id, now)), nil // Viewers read this: it names no account.
}

// outcomeOf returns the result of an action that has started a payment.
func outcomeOf(id string, now contract.Status) contract.Fact {
	switch now.State {
	case contract.Committed:
		return contract.Fact{Code: "money-moved", TransactionID: id, State: now.State}
	case contract.Aborted:
		return contract.Fact{Code: "money-stays", TransactionID: id, State: now.State, Rejection: now.Code}
	}
	return contract.Fact{Code: "money-under-way", TransactionID: id, State: now.State}
}
