package returns

import (
	"context"
	"fmt"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/intake"
	"github.com/payhub/payhub/hub/internal/payments/refund"
	"github.com/payhub/payhub/internal/payment"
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
	draws, err := book.DrawsOnLeg(ctx, owed.ID)
	if err != nil {
		return false, err
	}
	// The key of the nth draw is the same on every node, so two deliveries start one collection.
	collection := func(n int, amount money.Amount) intake.Correction {
		key := fmt.Sprintf("collection %d of leg %s of %s", n, owed.ID, p.Terms.TransactionID)
		return intake.Correction{Key: key, Leg: owed.ID, Amount: amount, Other: owed.DebtorLeg()}
	}
	failed := 0
	for n, draw := range draws {
		own := collection(n, draw.Amount)
		switch isOwn := own.Draw(p).TransactionID == draw.TransactionID; {
		case draw.Unresolved() && isOwn && !draw.Started(): // A crash came between its reservation and its start.
			_, _, err := intake.Recover(ctx, c.Engine, book, own)
			return false, err
		case draw.Unresolved():
			return false, nil
		case draw.Void() && isOwn:
			failed++
		}
	}
	left, err := book.Left(ctx, owed)
	if err != nil || !left.IsPositive() || failed >= maxFailedCollections {
		return err == nil, err
	}
	amount := collectable(ctx, debtor, owed, left)
	if amount.IsPositive() {
		_, _, err = intake.Recover(ctx, c.Engine, book, collection(len(draws), amount))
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
