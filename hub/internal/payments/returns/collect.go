package returns

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/intake"
	"github.com/payhub/payhub/hub/internal/payments/refund"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// maxFailedCollections bounds the journal of a receivable whose debtor shows funds and then rejects each debit. An operator takes over.
const maxFailedCollections = 10

// Collector collects receivables from their debtors. It implements executor.Receivables, and has no state of its own.
type Collector struct {
	Engine  *sdk.Client
	Refunds *refund.Service
}

// Allowed reports whether every node can read a receivable.
func (c Collector) Allowed(ctx context.Context) (bool, error) {
	return c.Engine.WritesFormat(ctx, intake.CorrectionFormat)
}

// Collect starts a payment that takes what the debtor of a leg has available. It reports whether the leg needs no further call.
func (c Collector) Collect(ctx context.Context, p *payment.Payment, owed *payment.Leg, debtor ams.System) (ended bool, err error) {
	book, err := c.Refunds.OfRecorded(ctx, p)
	if err != nil {
		return false, err
	}
	l, err := book.Lineage(ctx)
	if err != nil {
		return false, err
	}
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
			return false, err
		}
		if !draws[i].Counts() {
			failed++
		}
	}
	if slices.ContainsFunc(draws, lineage.Draw.Unresolved) {
		return false, nil
	}
	left := l.Leg(owed.ID).Free
	if !left.IsPositive() || failed >= maxFailedCollections {
		return true, nil
	}
	amount := collectable(ctx, debtor, owed, left)
	if amount.IsPositive() {
		_, _, err = intake.Recover(ctx, c.Engine, book, collection(next, amount))
	}
	return false, err
}

// collectable returns how much of what is left the debtor's account would pay now. It is zero if the account system does not say.
func collectable(ctx context.Context, system ams.System, owed *payment.Leg, left money.Amount) money.Amount {
	local, _ := payment.LocalAccount(owed.DivertedFrom, owed.Debtor)
	account := ams.Account(local)
	balance, known := system.Balance(ctx, account).Value()
	_, isLoan := account.Loan() // Its balance is what it owes.
	if !known || isLoan || balance.Available.Currency != left.Currency || !balance.Available.IsPositive() {
		return money.Amount{}
	}
	left.Minor = min(left.Minor, balance.Available.Minor)
	if _, valid := system.Validate(ctx, ams.ValidateRequest{Account: account, Direction: ams.DirectionDebit, Amount: left}).Value(); !valid {
		return money.Amount{}
	}
	return left
}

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
