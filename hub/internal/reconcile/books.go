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
	if r.unlisted || r.creditOnly || !when.from.Before(when.to) {
		return nil
	}
	visit := func(p ams.Posting) error {
		r.progress(phaseBooks)
		if key, _ := splitReference(string(p.Reference)); !knownOnly || r.scratch.has(key) {
			r.scratch.add(key, postingItem, p.ID, r.day.has(p.At), r.postingOf(p))
		}
		return errors.Join(r.scratch.err, ctx.Err())
	}
	first := !r.byAccount
	err := ams.Postings(ctx, r.system, when.from, when.to, visit)
	if r.byAccount = errors.Is(err, errors.ErrUnsupported); r.byAccount {
		err = r.statementPostings(ctx, when, visit)
	}
	switch {
	case errors.Is(err, errors.ErrUnsupported):
		r.byAccount, r.unlisted = false, true
		r.warn("the account system cannot list its postings: each payment was queried by its references, and duplicates and postings without a payment cannot be found")
		return nil
	case r.byAccount && first:
		r.warn("the account system cannot list all its postings: only the statements of accounts with a payment on this day were read")
	}
	if err != nil {
		return fmt.Errorf("list the postings of the account system: %w", err)
	}
	return nil
}

// statementPostings lists the postings of a period from the statements of the payments' accounts. A query by reference would not
// do: the guard responds from its own notes, so it still reports a posting that the books have lost.
func (r *run) statementPostings(ctx context.Context, when period, visit func(ams.Posting) error) error {
	for _, account := range slices.Sorted(maps.Keys(r.accounts)) {
		for request, more := (ams.StatementRequest{Account: account, Limit: statementPage}), true; more; {
			read := r.system.Statement(ctx, request)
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

// unread reports whether the postings of an account are in no list that the run has read.
func (r *run) unread(account ams.Account) bool {
	return isLoan(account) || r.byAccount && !r.accounts[account]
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
func (r *run) loadHolds(ctx context.Context) error {
	for _, id := range r.furtherSystems {
		r.warn("the account system " + id + " was not compared: only the default account system is")
	}
	if r.creditOnly {
		r.warn("the account system was not compared: it takes only credits, and has no statements")
		return nil
	}
	listed := ams.Rejected[[]ams.HeldAmount](ams.CodeUnsupported, "")
	if lister, ok := r.system.(ams.HoldLister); ok {
		listed = lister.HeldBefore(ctx, r.day.to, mostHolds)
	}
	if no, rejected := listed.Rejection(); rejected && no.Code == ams.CodeUnsupported {
		r.warn("the account system cannot list its holds: stale holds cannot be found")
		return nil
	}
	holds, err := ams.FoundHolds(listed)
	r.allHolds = err == nil && len(holds) < mostHolds
	if _, incomplete := err.(*ams.IncompleteHolds); incomplete {
		r.warn(err.Error())
	} else if err != nil {
		return fmt.Errorf("list the holds of the account system: %w", err)
	}
	if len(holds) >= mostHolds {
		r.warn(fmt.Sprintf("only the oldest %d open holds were checked", mostHolds))
	}
	for _, h := range holds {
		key, _ := splitReference(string(h.Reference))
		r.scratch.add(key, holdItem, string(h.Reference), true, hold{string(h.Reference), string(h.Account), amount(h.Amount), h.Placed})
	}
	return r.scratch.err
}

// feeCredit ends the reference under which the fee of a hook is credited.
const feeCredit ams.Operation = "fee:credit"

// queryPostings adds the postings that the account system reports under the standard references of a payment, on the wanted accounts.
func (r *run) queryPostings(ctx context.Context, g *group, wanted func(ams.Account) bool) error {
	released := false
	for i := range g.payments {
		released = released || !g.payments[i].HasLegs
		if err := r.queryLegs(ctx, g, &g.payments[i], wanted); err != nil {
			return err
		}
	}
	if !released {
		return nil
	}
	operations := []ams.Operation{ams.OperationBook, "late-book", ams.OperationCredit}
	for i := range g.payments {
		if p := &g.payments[i]; (r.unlisted || r.byAccount && p.Credit.Account == "") && p.OwnKeys && p.Credit.Tenant == r.tenant { // these credits cannot be queried
			operations, p.Credit.Required = operations[:2], false
		}
	}
	for _, operation := range append(operations, feeCredit) {
		if operation == feeCredit && !slices.ContainsFunc(g.postings, func(p posting) bool { return p.Side == sideDebit && p.Amount.Minor > g.payments[0].Amount.Minor }) {
			continue
		}
		reference := ams.ReferenceOf(g.key, operation)
		queried := r.system.Status(ctx, reference)
		status, ok := queried.Value()
		if !ok {
			return fmt.Errorf("query %s at the account system: %w", reference, queried.Err())
		}
		if receipt := status.Receipt; (status.State == ams.StateBooked || status.State == ams.StateReversed) && receipt.Account != "" && wanted(receipt.Account) {
			p := posting{ID: string(reference), Reference: string(reference), Account: string(receipt.Account), Side: sideDebit, Amount: amount(receipt.Amount)}
			if operation == ams.OperationCredit {
				p.Side = sideCredit
			}
			if operation == feeCredit {
				p.Side = sideFee
			}
			g.postings = append(g.postings, p)
			if p.Reversal = status.State == ams.StateReversed; p.Reversal {
				g.postings = append(g.postings, p)
			}
		}
	}
	return nil
}

func isLoan(account ams.Account) bool {
	_, is := account.Loan()
	return is
}

func (r *run) warn(text string) { r.result.Warnings = append(r.result.Warnings, text) }
