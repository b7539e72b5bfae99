package returns

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// maxFailedCollections bounds the journal of a receivable whose debtor shows funds and then rejects each debit. An operator takes over.
const maxFailedCollections = 10

// Collector collects receivables from their debtors. It implements executor.Receivables.
type Collector struct {
	Engine  *sdk.Client
	Refunds *refund.Service
	Debtors *Debtors
}

// progress says where the collection of a receivable stands.
type progress int

const (
	awaitsFunds progress = iota
	recovering
	ended
)

// Collect starts a payment that takes what the debtor of a leg has available. It reports whether the leg needs no further call.
func (c Collector) Collect(ctx context.Context, p *payment.Payment, owed *payment.Leg, debtor ams.System) (hasEnded bool, err error) {
	book, err := c.Refunds.OfRecorded(ctx, p)
	if err != nil {
		return false, err
	}
	now, err := c.collect(ctx, book, owed, debtor, math.MaxInt64)
	return now == ended, err
}

// Owes reports whether the account of a debit is known to have a debt in collection. It reads nothing from the engine.
func (c Collector) Owes(ctx context.Context, debit *payment.Leg) bool {
	return len(c.Debtors.of(ctx, debit)) > 0
}

// CollectFirst collects the debts of a debit's account, oldest first, and reports whether a recovery is under way. It does not repeat one
// that has failed since a time, in ms since the epoch.
func (c Collector) CollectFirst(ctx context.Context, debit *payment.Leg, debtor ams.System, since int64) (mustWait bool, err error) {
	for _, debt := range c.Debtors.of(ctx, debit) {
		book, err := c.Refunds.BookOf(ctx, debt.Of)
		if errors.Is(err, refund.ErrNoLegs) { // A restore has lost it.
			continue
		}
		if err != nil {
			return true, err
		}
		owed := book.Original.Leg(debt.Leg)
		if owed == nil || !owed.IsReceivable() || book.Original.Status().State != contract.Committed {
			continue
		}
		if now, err := c.collect(ctx, book, owed, debtor, since); now == recovering || err != nil {
			return true, err
		}
	}
	return false, nil
}

func (c Collector) collect(ctx context.Context, book *refund.Book, owed *payment.Leg, debtor ams.System, since int64) (progress, error) {
	l, err := book.Lineage(ctx)
	if err != nil {
		return awaitsFunds, err
	}
	p := l.Payment
	draws := l.Select(func(d lineage.Draw) bool { return d.Leg == owed.ID })
	// The key of the nth collection is the same on every node, so two deliveries start one. An operator's draw may come between any two.
	collection := func(n int, amount money.Amount) intake.Correction {
		key := fmt.Sprintf("collection %d of leg %s of %s", n, owed.ID, p.Terms.TransactionID)
		return intake.Correction{Key: key, Leg: owed.ID, Amount: amount, Other: owed.DebtorLeg(), By: p.Terms.CreatedBy}
	}
	next, failed := 0, 0
	for ; ; next++ {
		id := collection(next, money.Amount{}).Request(p).ID
		i := slices.IndexFunc(draws, func(draw lineage.Draw) bool { return draw.TransactionID == id })
		if i < 0 {
			break
		}
		if draws[i].Unresolved() && draws[i].Lineage == nil { // A crash came between its reservation and its start.
			_, _, err := intake.Recover(ctx, c.Engine, book, collection(next, draws[i].Amount))
			return recovering, err
		}
		if draws[i].Counts() {
			continue
		}
		if attempt := draws[i].Lineage; attempt != nil && attempt.Payment.History.AcceptedAt >= since {
			return awaitsFunds, nil
		}
		failed++
	}
	if slices.ContainsFunc(draws, lineage.Draw.Unresolved) {
		return recovering, nil
	}
	left := l.Leg(owed.ID).Free
	if !left.IsPositive() || failed >= maxFailedCollections {
		return ended, nil
	}
	amount, err := collectable(ctx, debtor, owed, left)
	if !amount.IsPositive() {
		return awaitsFunds, err
	}
	_, _, err = intake.Recover(ctx, c.Engine, book, collection(next, amount))
	return recovering, err
}

// collectable returns how much of what is left the debtor's account would pay now. It fails if the account system does not respond.
func collectable(ctx context.Context, system ams.System, owed *payment.Leg, left money.Amount) (money.Amount, error) {
	local, _ := payment.LocalAccount(owed.DivertedFrom, owed.Debtor)
	account := ams.Account(local)
	if _, isLoan := account.Loan(); isLoan { // Its balance is what it owes.
		return money.Amount{}, nil
	}
	read := system.Balance(ctx, account)
	balance, known := read.Value()
	if _, isRejected := read.Rejection(); !known && !isRejected {
		return money.Amount{}, errNoResponse
	}
	if balance.Available.Currency != left.Currency || !balance.Available.IsPositive() {
		return money.Amount{}, nil
	}
	left.Minor = min(left.Minor, balance.Available.Minor)
	check := system.Validate(ctx, ams.ValidateRequest{Account: account, Direction: ams.DirectionDebit, Amount: left})
	if _, isRejected := check.Rejection(); isRejected {
		return money.Amount{}, nil
	}
	if _, isValid := check.Value(); !isValid {
		return money.Amount{}, errNoResponse
	}
	return left, nil
}

var errNoResponse = errors.New("the debtor's account system does not respond")

// checkPayerOwes opens the return of a payout whose receivable was written off, or recovered from another account. Its payer would get
// money that it has never paid. key is that of the return's payment, and the state is empty if that may start.
func (s Service) checkPayerOwes(ctx context.Context, p *payment.Payment, r payment.Return, key sdk.OnceKey) (payment.Booking, error) {
	payer := p.Leg(payment.PayerLeg)
	if payer.Debtor == "" || r.Confirmed {
		return payment.Booking{}, nil
	}
	if _, err := s.Engine.Lookup(ctx, key); !errors.Is(err, sdk.ErrNotFound) { // An earlier delivery may have started it.
		return payment.Booking{}, err
	}
	l, err := s.Refunds.Lineage(ctx, p)
	if err != nil {
		return payment.Booking{}, err
	}
	settlements := l.SettledForDebtor()
	if len(settlements) == 0 {
		return payment.Booking{}, nil
	}
	return payment.OpenReturn("the payer has not paid all of the payout, and the payment %s has settled its debt. "+
		"Undo that payment, and report the return again", settlements[0].Terms.TransactionID), nil
}
