package reconcile

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/payhub/payhub/adapters/ams"
)

// mostHolds is the longest list of holds that an account system gives.
const mostHolds = 1000

// loadPostings copies the postings of a period: all of them, or only those of payments that the run has.
func (r *run) loadPostings(ctx context.Context, when period, knownOnly bool) error {
	if r.unlisted || !when.from.Before(when.to) {
		return nil
	}
	err := ams.Postings(ctx, r.system, when.from, when.to, func(p ams.Posting) error {
		r.progress(phaseBooks)
		if key, _ := splitReference(string(p.Reference)); !knownOnly || r.scratch.hasPayment(key) {
			r.scratch.add(key, postingItem, p.ID, r.day.has(p.At), r.postingOf(p))
		}
		return errors.Join(r.scratch.err, ctx.Err())
	})
	if r.unlisted = errors.Is(err, errors.ErrUnsupported); r.unlisted {
		r.warn("the account system cannot list its postings: each payment was queried by its references, and duplicates and postings without a payment cannot be found")
		return nil
	}
	if err != nil {
		return fmt.Errorf("list the postings of the account system: %w", err)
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
func (r *run) loadHolds(ctx context.Context) error {
	listed := ams.Rejected[[]ams.HeldAmount](ams.CodeUnsupported, "")
	if lister, ok := r.system.(ams.HoldLister); ok {
		listed = lister.HeldBefore(ctx, r.day.to, mostHolds)
	}
	if no, rejected := listed.Rejection(); rejected && no.Code == ams.CodeUnsupported {
		r.warn("the account system cannot list its holds: stale holds cannot be found")
		return nil
	}
	holds, err := ams.FoundHolds(listed)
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

// queryPostings adds the postings that the account system reports under the standard references of a payment, on the wanted accounts.
func (r *run) queryPostings(ctx context.Context, g *group, wanted func(ams.Account) bool) error {
	if len(g.payments) == 0 {
		return nil
	}
	operations := []ams.Operation{ams.OperationBook, "late-book", ams.OperationCredit}
	for i := range g.payments {
		if p := &g.payments[i]; r.unlisted && p.OwnKeys && p.Credit.Tenant == r.tenant { // these credits cannot be queried
			operations, p.Credit.Required = operations[:2], false
		}
	}
	for _, operation := range operations {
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
