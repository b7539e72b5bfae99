package fineract

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/internal/payment/amscall"
	"github.com/payhub/payhub/internal/wire"
)

// takesBack reports whether a move reverses the repayment of another payment. Its payment passes the money on, so a reversal by staff or
// by a third payment must not count as its own.
func takesBack(m guard.Move) bool {
	own, _, _ := strings.Cut(string(m.Reference), ":")
	original, _, _ := strings.Cut(string(m.Target), ":")
	return m.Admitted && m.Operation == ams.OperationReverse && own != original
}

// reversalPrefix tells payhub's reversals from those to which another program has given an id.
const reversalPrefix = "payhub:"

// reversalID is what Fineract keeps with a repayment that an operation has taken back.
func reversalID(reference ams.Reference) string { return reversalPrefix + transferCode(reference) }

func (t loanTransaction) takenBack() bool { return strings.HasPrefix(t.ReversalID, reversalPrefix) }

// undoRepayment adjusts a repayment to nothing, which is how Fineract reverses one. Only the external id finds it for certain: Fineract
// posts a repayment again under a new id when an earlier one is added or reversed.
func (c *core) undoRepayment(ctx context.Context, l loan, m guard.Move) ams.Outcome[time.Time] {
	return then(c.transactionOf(ctx, l, m), func(r loanTransaction) ams.Outcome[time.Time] {
		switch {
		case r.ID == 0:
			return ams.Rejected[time.Time](ams.CodeOriginalNotFound, "account %q has no repayment %s", m.Account, externalID(m))
		case r.reversed() && !r.shows(m):
			return rejectLoan[time.Time](l, ams.CodeNotReversible, amscall.LoanReversedBefore, "has had the repayment reversed before")
		}
		body := loanBody(m, time.Date(r.Date[0], time.Month(r.Date[1]), r.Date[2], 0, 0, 0, 0, time.UTC), "0")
		if takesBack(m) {
			body["reversalExternalId"] = reversalID(m.Reference)
		}
		return c.loanCommand(ctx, l, step{action: actionAdjust, move: m}, fmt.Sprint(l.transactions(), "/", r.ID), body)
	})
}

// ofLoanReversals lists the reversals that have taken a repayment back.
func (l postingList) ofLoanReversals(ctx context.Context) error {
	seen := map[string]bool{}
	return l.posted(ctx, "LOAN", actionAdjust, func(command sent) error {
		a := command.audit
		_, reference := remarked(command.Note)
		if command.ReversalID != reversalID(reference) || seen[command.ReversalID] {
			return nil
		}
		id := loanTransactionInURL.FindStringSubmatch(a.URL)
		if id == nil {
			return fmt.Errorf("command %d of fineract's audit trail names no transaction", a.ID)
		}
		read := ask[loanTransaction](ctx, l.core, loan{ID: a.LoanID}.transactions()+"/"+id[1])
		t, _ := read.Value()
		if t.ReversalID != command.ReversalID { // The command has failed.
			return read.Err()
		}
		seen[command.ReversalID] = true
		amount, err := wire.Amount(t.Amount, t.Currency.Code)
		if err != nil {
			return fmt.Errorf("fineract's loan transaction %d: %w", t.ID, err)
		}
		return l.visit(ams.Posting{
			ID: fmt.Sprint("loan/", t.ID, "/reversal"), Reference: reference, Operation: ams.OperationReverse,
			Account: ams.LoanAccount(a.Loan), Amount: amount.Neg(), At: a.at(),
		})
	})
}

var loanTransactionInURL = regexp.MustCompile(`/transactions/(\d+)`)
