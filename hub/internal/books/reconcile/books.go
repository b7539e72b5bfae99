package reconcile

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/payhub/payhub/adapters/ams"
)

// mostHolds is the longest list of holds that an account system gives.
const mostHolds = 1000

// statementPage is the most lines of a statement that an account system gives at once.
const statementPage = 1000

// loadPostings copies the postings of a period: all of them, or only those of the payments and open breaks that the run has.
func (r *run) loadPostings(ctx context.Context, when period, knownOnly bool) error {
	return r.eachSystem(func(s *accountSystem) error { return r.loadPostingsOf(ctx, s, when, knownOnly) })
}

func (r *run) loadPostingsOf(ctx context.Context, s *accountSystem, when period, knownOnly bool) error {
	if s.unlisted || !when.from.Before(when.to) {
		return nil
	}
	visit := func(p ams.Posting) error {
		r.progress(phaseBooks)
		p.ID, p.Account = s.qualified(p.ID), ams.Account(s.qualified(string(p.Account)))
		if key, _ := splitReference(string(p.Reference)); !knownOnly || r.scratch.has(key) {
			r.scratch.add(key, postingItem, p.ID, r.day.has(p.At), r.postingOf(p))
		}
		return errors.Join(r.scratch.err, ctx.Err())
	}
	first := !s.byAccount
	err := ams.Postings(ctx, s.System, when.from, when.to, visit)
	if s.byAccount = errors.Is(err, errors.ErrUnsupported); s.byAccount {
		err = r.statementPostings(ctx, s, when, visit)
	}
	switch {
	case errors.Is(err, errors.ErrUnsupported):
		s.byAccount, s.unlisted = false, true
		r.warn(s.name() + " cannot list its postings: each payment was queried by its references, " +
			"and duplicates and postings without a payment cannot be found")
		return nil
	case s.byAccount && first:
		r.warn(s.name() + " cannot list all its postings: only the statements of accounts with a payment on this day were read")
	}
	if err != nil {
		return fmt.Errorf("list the postings of %s: %w", s.name(), err)
	}
	return nil
}

// statementPostings lists the postings of a period from the statements of the payments' accounts. A query by reference would not
// do: the guard responds from its own notes, so it still reports a posting that the books have lost.
func (r *run) statementPostings(ctx context.Context, s *accountSystem, when period, visit func(ams.Posting) error) error {
	for _, account := range slices.Sorted(maps.Keys(s.accounts)) {
		for request, more := (ams.StatementRequest{Account: account, Limit: statementPage}), true; more; {
			read := s.Statement(ctx, request)
			switch no, _ := read.Rejection(); no.Code {
			case ams.CodeUnsupported:
				return errors.ErrUnsupported
			case ams.CodeAccountNotFound:
				read = ams.Done(ams.Statement{})
			}
			page, ok := read.Value()
			if !ok {
				return read.Err()
			}
			for _, l := range page.Lines {
				request.After = l.Sequence
				_, suffix := splitReference(string(l.Reference))
				if suffix == "" || !when.has(l.At) { // without a reference it is not payhub's
					continue
				}
				operation := cmp.Or(l.Operation, ams.Operation(suffix))
				if err := visit(ams.Posting{ID: fmt.Sprint(account, "/", l.Sequence), Reference: l.Reference, Operation: operation, Account: account, Amount: l.Amount, At: l.At}); err != nil {
					return err
				}
			}
			r.progress(phaseBooks)
			more = page.More && len(page.Lines) > 0
		}
	}
	return nil
}

func (r *run) postingOf(p ams.Posting) posting {
	made := posting{
		ID: p.ID, Reference: string(p.Reference), Account: string(p.Account), Amount: amount(p.Amount), Today: r.day.has(p.At),
		Side: sideCredit, Reversal: p.Operation == ams.OperationReverse || p.Operation == ams.OperationRelease,
	}
	if _, rest := splitReference(made.Reference); strings.Contains(rest, "fee") {
		made.Side = sideFee
		return made
	}
	if debit := p.Amount.Minor < 0; debit != made.Reversal {
		made.Side = sideDebit
	}
	made.Amount.Minor = max(p.Amount.Minor, -p.Amount.Minor)
	return made
}

// loadHolds copies the holds that are open now and were placed by the end of the day.
func (r *run) loadHolds(ctx context.Context) (err error) {
	if r.timedHolds, err = r.history.TimedHolds(ctx); err != nil {
		return fmt.Errorf("read the flows that wait: %w", err)
	}
	r.allHolds = true
	return r.eachSystem(func(s *accountSystem) error { return r.loadHoldsOf(ctx, s) })
}

func (r *run) loadHoldsOf(ctx context.Context, s *accountSystem) error {
	listed := ams.Rejected[[]ams.HeldAmount](ams.CodeUnsupported, "")
	if lister, ok := s.System.(ams.HoldLister); ok {
		listed = lister.HeldBefore(ctx, r.day.to, mostHolds)
	}
	holds, err := ams.FoundHolds(listed)
	r.allHolds = r.allHolds && err == nil && len(holds) < mostHolds
	if no, rejected := listed.Rejection(); rejected && no.Code == ams.CodeUnsupported {
		r.warn(s.name() + " cannot list its holds: stale holds cannot be found")
		return nil
	}
	if _, incomplete := err.(*ams.IncompleteHolds); incomplete {
		r.warn(err.Error())
	} else if err != nil {
		return fmt.Errorf("list the holds of %s: %w", s.name(), err)
	}
	if len(holds) >= mostHolds {
		r.warn(fmt.Sprintf("only the oldest %d open holds were checked", mostHolds))
	}
	for _, h := range holds {
		key, _ := splitReference(string(h.Reference))
		held := hold{string(h.Reference), s.qualified(string(h.Account)), amount(h.Amount), h.Placed}
		r.scratch.add(key, holdItem, s.qualified(held.Reference), true, held)
	}
	return r.scratch.err
}

func isLoan(account ams.Account) bool {
	_, is := account.Loan()
	return is
}

func (r *run) warn(text string) { r.result.Warnings = append(r.result.Warnings, text) }
