package submission

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
)

// Standing says how likely a provider's one debit for a submission is to leave a member out.
type Standing int

// The standings, in the order of that likelihood.
const (
	Accepted Standing = iota
	Unclear
	Rejected
)

// StandingOf returns the standing of a member.
func StandingOf(p *payment.Payment, o *payment.Operation) Standing {
	switch late := lateRejection(p, o); {
	case late != nil && isCertain(*late):
		return Rejected
	case late != nil:
		return Unclear
	case wasReportedPaid(o):
		return Accepted
	case wasReportedRejected(o), o.State == payment.Rejected:
		return Rejected
	case o.Unresolved() && hasOwnDoubt(o):
		return Unclear
	}
	return Accepted
}

// Share is a member's part of a submission's total.
type Share struct {
	// Reference is that of the member's operation.
	Reference string
	Amount    money.Amount
	Standing  Standing
}

// Allocate returns the members that one debit stands for: all, all that are not rejected, or all that are accepted. It returns nil if
// the amount is none of these sums.
func Allocate(amount money.Amount, members []Share) []Share {
	for _, worst := range []Standing{Rejected, Unclear, Accepted} {
		covered := slices.DeleteFunc(slices.Clone(members), func(m Share) bool { return m.Standing > worst })
		var total money.Amount
		for _, m := range covered {
			total.Currency, total.Minor = m.Amount.Currency, total.Minor+m.Amount.Minor
		}
		if total == amount {
			return covered
		}
	}
	return nil
}

// debit is one sum that a provider has booked for a submission.
type debit struct {
	Reference string       `json:"providerReference,omitempty"`
	Amount    money.Amount `json:"amount"`
}

// maxDebits bounds the register of a submission.
const maxDebits = 10

// repeats reports whether two files have the same debit. One of them may lack its reference.
func (d debit) repeats(other debit) bool {
	return d.Amount == other.Amount && (d.Reference == other.Reference || d.Reference == "" || other.Reference == "")
}

func (s *state) debits() (all []debit) {
	for _, e := range s.events {
		if e.Debit != nil {
			all = append(all, *e.Debit)
		}
	}
	return all
}

// handleMovements takes the debits of whole submissions, and the credits of members.
func (q *Queue) handleMovements(ctx context.Context, movements []rail.Movement, h *handling) error {
	for _, m := range movements {
		// A file with another id is from another program that uses the account. The reconciliation reports it.
		if _, isOwn := OpenedOn(m.Submission); isOwn && m.Amount.Minor < 0 {
			if err := q.handleDebit(ctx, m.Submission, debit{shorten(m.ProviderReference), m.Amount.Neg()}, h); err != nil {
				return err
			}
		}
	}
	credits := slices.DeleteFunc(slices.Clone(movements), func(m rail.Movement) bool { return m.Reference == "" || !m.Amount.IsPositive() })
	return each(ctx, credits, func(ctx context.Context, _ int, m rail.Movement) error { return q.noteCredit(ctx, m, h) })
}

func (q *Queue) handleDebit(ctx context.Context, id string, d debit, h *handling) error {
	receipt := rail.Response{Submission: id}
	receipt.Result.State = rail.Pending
	s, err := q.record(ctx, receipt, false, h)
	if errors.Is(err, ErrNotFound) || err == nil && s.sealed == nil {
		h.complain("it debits the submission %s, whose members the hub does not know", id)
		return nil
	}
	if err != nil {
		return err
	}
	s, err = q.update(ctx, id, func(s *state) (*event, error) {
		if known := s.debits(); h.preview || len(known) >= maxDebits || slices.ContainsFunc(known, d.repeats) {
			return nil, nil
		}
		return &event{Kind: debited, Debit: &d, Reason: "its provider has debited " + d.Amount.String()}, nil
	})
	if err != nil {
		return err
	}
	if h.debits == nil {
		h.debits = map[string][]debit{}
	}
	h.debits[id] = append(h.debits[id], d)
	h.settlements = append(h.settlements, settlement{id, sum{q, d, false}.paid})
	if first := append(s.debits(), h.debits[id]...)[0]; !d.repeats(first) {
		h.complain("it has a second debit of the submission %s, for %s, so the provider may have executed that twice", id, d.Amount)
		return q.noteDebits(ctx, s, []debit{first, d}, h)
	}
	return nil
}

// noteDebits gives each member the debits of its submission, so that its return waits for an operator.
func (q *Queue) noteDebits(ctx context.Context, s *state, debits []debit, h *handling) error {
	members, err := q.members(ctx, s)
	if err != nil {
		return err
	}
	return each(ctx, members, func(ctx context.Context, _ int, m member) error {
		to, err := q.look(ctx, m.candidate)
		for _, d := range debits {
			if err == nil && to.operation != nil {
				err = q.note(ctx, to, entryDebit, fmt.Sprint(d.Reference, " ", d.Amount), h)
			}
		}
		return err
	})
}

// sum is a debit as a settlement. isKnown is true if an earlier file has brought it.
type sum struct {
	queue *Queue
	debit
	isKnown bool
}

func (d sum) paid(ctx context.Context, s *state, members []member, h *handling) (paid []rail.Push, _ error) {
	blamed, err := d.queue.blamed(ctx, s)
	if err != nil {
		return nil, err
	}
	shares := make([]Share, len(members))
	err = each(ctx, members, func(ctx context.Context, i int, m member) error {
		found, err := d.queue.look(ctx, m.candidate)
		shares[i] = Share{Reference: m.Reference, Amount: m.Amount}
		switch found = h.withDraft(found); {
		case blamed[m.Reference]:
			shares[i].Standing = Rejected
		case found.operation != nil && !s.isItsRefusal(payment.ReportOn(found.operation)):
			shares[i].Standing = StandingOf(found.payment, found.operation)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	covered := Allocate(d.Amount, shares)
	if covered == nil && !d.isKnown {
		h.complain("its debit of %s is not the total of the submission %s, with or without the rejected members", d.Amount, s.id)
	}
	for _, share := range covered {
		// The debit's reference is not the member's, whose own may follow in a notification.
		paid = append(paid, rail.Push{Reference: share.Reference, Result: rail.Result{State: rail.Done}})
	}
	return paid, nil
}
