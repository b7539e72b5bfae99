package submission

import (
	"context"
	"errors"
	"slices"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/rowmatch"
)

// Match is a statement row that operators have matched.
type Match struct {
	// ID is the same when the match is repeated or reversed.
	ID string
	// To is the reference of a member, or the id of a submission.
	To string
	// Amount is negative for a debit.
	Amount money.Amount
}

// MatchDebit treats a debit as if its provider had named the payouts. It is idempotent.
func (q *Queue) MatchDebit(ctx context.Context, m Match) error {
	h := &handling{isFile: true}
	if rowmatch.IsSubmission(m.To) {
		// The rail may not have read the statement, as with MT940 or CSV.
		_, err := q.recordSums(ctx, m.To, []bookedSum{{Reference: matchedSum + m.ID, Amount: m.Amount.Neg()}}, h)
		if errors.Is(err, ErrNotFound) { // A restore has lost it, so each member needs a decision.
			return nil
		}
		if err != nil {
			return err
		}
		h.settlements = []settlement{{m.To, debitedSums{queue: q, approved: true}.paid}}
		return q.settle(ctx, h)
	}
	debit, err := q.handleMemberMovement(ctx, rail.Movement{Reference: m.To, Amount: m.Amount}, h)
	if err != nil {
		return err
	}
	return q.push(ctx, rail.Response{Booked: true}, []rail.Push{debit}, h)
}

// MatchCredit confirms the rejections of the members that a credit has brought back. It is idempotent.
func (q *Queue) MatchCredit(ctx context.Context, m Match) error {
	return q.eachCredited(ctx, m, func(ctx context.Context, to payout) error {
		return q.signalDebit(ctx, to, payment.DebitMatched, m.ID)
	})
}

// UnmatchCredit takes [Queue.MatchCredit] back. It is idempotent.
func (q *Queue) UnmatchCredit(ctx context.Context, m Match) error {
	return q.eachCredited(ctx, m, func(ctx context.Context, to payout) error {
		matched := payment.SignalSubmission + debitEntry(to.operation, payment.DebitMatched, m.ID)
		if !slices.ContainsFunc(to.view.Journal, func(e sdk.JournalEntry) bool { return e.Name == matched }) {
			return nil
		}
		return q.signalDebit(ctx, to, payment.DebitUnmatched, m.ID)
	})
}

func (q *Queue) eachCredited(ctx context.Context, m Match, visit func(context.Context, payout) error) error {
	h := &handling{}
	if !rowmatch.IsSubmission(m.To) {
		to, err := q.find(ctx, m.To, h)
		if err != nil || !to.hasAmount(m.Amount) || !wasReportedRejected(to.operation) {
			return err
		}
		return visit(ctx, to)
	}
	s, err := q.read(ctx, m.To)
	if errors.Is(err, ErrNotFound) || err == nil && s.sealed == nil { // A restore has lost it, so each member needs a decision.
		return nil
	}
	if err != nil {
		return err
	}
	members, err := q.standings(ctx, s, h)
	if err != nil {
		return err
	}
	return q.eachRejected(ctx, rowmatch.Sums([]rowmatch.Sum{{Amount: m.Amount, Approved: true}}, members)[0].Members, h, visit)
}
