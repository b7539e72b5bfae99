package submission

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/rowmatch"
)

// StandingOf returns the standing of a member.
func StandingOf(p *payment.Payment, o *payment.Operation) rowmatch.Standing {
	switch late := lateRejection(p, o); {
	case late != nil && isCertain(*late):
		return rowmatch.Rejected
	case late != nil:
		return rowmatch.Unclear
	case wasReportedPaid(o):
		return rowmatch.Accepted
	case wasReportedRejected(o), o.State == payment.Rejected:
		return rowmatch.Rejected
	case o.Unresolved() && hasOwnDoubt(o):
		return rowmatch.Unclear
	}
	return rowmatch.Accepted
}

// MemberOf returns a payout as the matcher of sums needs it.
func MemberOf(p *payment.Payment, o *payment.Operation) rowmatch.Member {
	hasFailed := p.History.First == contract.Aborted
	return rowmatch.Member{Reference: o.Reference, Amount: p.Leg(o.Leg).Amount, Standing: StandingOf(p, o), HasFailed: hasFailed}
}

// bookedSum is one entry that a provider has booked for members of a submission. Its amount is positive.
type bookedSum struct {
	Reference string       `json:"providerReference,omitempty"`
	Amount    money.Amount `json:"amount"`
	Count     int          `json:"count,omitempty"`
	IsCredit  bool         `json:"isCredit,omitempty"`
}

// maxSums bounds the register of a submission.
const maxSums = rowmatch.MaxSums

// matchedSum begins the reference of a sum that operators have matched. The provider's reference for it is not known.
const matchedSum = "match "

// repeats reports whether two files have the same sum. One of them may lack its reference.
func (b bookedSum) repeats(other bookedSum) bool {
	isOneMatched := strings.HasPrefix(b.Reference, matchedSum) != strings.HasPrefix(other.Reference, matchedSum)
	mayShareReference := b.Reference == other.Reference || b.Reference == "" || other.Reference == "" || isOneMatched
	return mayShareReference && b.Amount == other.Amount && b.IsCredit == other.IsCredit
}

func (s *state) sums() (all []bookedSum) {
	for _, e := range s.events {
		if sum := cmp.Or(e.Debit, e.Credit); sum != nil {
			all = append(all, *sum)
		}
	}
	return all
}

// handleSums records and applies the sums that a response has for one submission.
func (q *Queue) handleSums(ctx context.Context, id string, sums []bookedSum, h *handling) error {
	if len(sums) > maxSums {
		h.complain("it has more than %d sums for the submission %s, and the further ones are not read", maxSums, id)
		sums = sums[:maxSums]
	}
	s, err := q.recordSums(ctx, id, sums, h)
	if errors.Is(err, ErrNotFound) {
		h.complain("it debits or credits the submission %s, whose members the hub does not know", id)
		return nil
	}
	if err != nil {
		return err
	}
	if h.sums == nil {
		h.sums = map[string][]bookedSum{}
	}
	h.sums[id] = append(h.sums[id], sums...)
	return q.applySums(ctx, s, sums, h)
}

// recordSums adds the sums that a submission lacks. It returns ErrNotFound if the hub does not know the submission's members.
func (q *Queue) recordSums(ctx context.Context, id string, sums []bookedSum, h *handling) (*state, error) {
	receipt := rail.Response{Submission: id}
	receipt.Result.State = rail.Pending
	s, err := q.record(ctx, receipt, false, h)
	if err != nil {
		return nil, err
	}
	if s.sealed == nil {
		return nil, ErrNotFound
	}
	for _, sum := range sums {
		s, err = q.update(ctx, id, func(s *state) (*event, error) {
			switch known := s.sums(); {
			case h.preview, len(known) >= maxSums, slices.ContainsFunc(known, sum.repeats):
				return nil, nil
			case sum.IsCredit:
				return &event{Kind: credited, booking: booking{Credit: &sum}, Reason: "its provider has credited " + sum.Amount.String()}, nil
			}
			return &event{Kind: debited, booking: booking{Debit: &sum}, Reason: "its provider has debited " + sum.Amount.String()}, nil
		})
		if err != nil {
			return nil, err
		}
	}
	return s, nil
}

// readSum is a sum with what it stands for.
type readSum struct {
	bookedSum
	rowmatch.Reading
}

// readSums matches the recorded sums of a submission, and those of the handled responses.
func (q *Queue) readSums(ctx context.Context, s *state, approved bool, h *handling) ([]readSum, error) {
	members, err := q.standings(ctx, s, h)
	if err != nil {
		return nil, err
	}
	var all []readSum
	var sums []rowmatch.Sum
	for _, b := range slices.Concat(s.sums(), h.sums[s.id]) {
		if slices.ContainsFunc(all, func(known readSum) bool { return known.repeats(b) }) {
			continue
		}
		sum := rowmatch.Sum{Amount: b.Amount, Count: b.Count, Approved: approved}
		if !b.IsCredit {
			sum.Amount = b.Amount.Neg()
		}
		all, sums = append(all, readSum{bookedSum: b}), append(sums, sum)
	}
	for i, reading := range rowmatch.Sums(sums, members) {
		all[i].Reading = reading
	}
	return all, nil
}

func (q *Queue) standings(ctx context.Context, s *state, h *handling) ([]rowmatch.Member, error) {
	members, err := q.members(ctx, s)
	if err != nil {
		return nil, err
	}
	blamed, err := q.blamed(ctx, s)
	if err != nil {
		return nil, err
	}
	all := make([]rowmatch.Member, len(members))
	return all, each(ctx, members, func(ctx context.Context, i int, m member) error {
		found, err := q.look(ctx, m.candidate)
		all[i] = rowmatch.Member{Reference: m.Reference, Amount: m.Amount}
		switch found = h.withDraft(found); {
		case blamed[m.Reference]:
			all[i].Standing = rowmatch.Rejected
		case found.operation != nil && !s.isItsRefusal(payment.ReportOn(found.operation)):
			all[i] = MemberOf(found.payment, found.operation)
		}
		return err
	})
}

// applySums does what must precede the other entries of a file, and leaves paying the members to [Queue.settle]. fresh are the sums
// that the file has brought.
func (q *Queue) applySums(ctx context.Context, s *state, fresh []bookedSum, h *handling) error {
	sums, err := q.readSums(ctx, s, false, h)
	if err != nil {
		return err
	}
	var debits []readSum
	for _, sum := range sums {
		if !sum.IsCredit {
			debits = append(debits, sum)
			continue
		}
		err := q.eachRejected(ctx, sum.Members, h, func(ctx context.Context, to payout) error { return q.creditBack(ctx, to, "", h) })
		if err != nil {
			return err
		}
	}
	hasFreshDebit := slices.ContainsFunc(fresh, func(b bookedSum) bool { return !b.IsCredit })
	if hasFreshDebit || len(debits) > 0 && s.isOpen() && !s.isContested() {
		h.settlements = append(h.settlements, settlement{s.id, debitedSums{queue: q, fresh: fresh}.paid})
	}
	if err := q.holdRejected(ctx, s, debits, h); err != nil {
		return err
	}
	isFresh := func(d readSum) bool { return slices.ContainsFunc(fresh, d.repeats) }
	isUnproved := func(d readSum) bool { return d.Verdict != rowmatch.Proved }
	if len(debits) < 2 || !slices.ContainsFunc(debits[1:], isFresh) || !slices.ContainsFunc(debits, isUnproved) {
		return nil
	}
	h.complain("it has a second debit of the submission %s, so the provider may have executed that twice", s.id)
	return q.noteDebits(ctx, s, debits[:2], h)
}

// holdRejected makes each rejected member that a debit includes wait for its credit.
func (q *Queue) holdRejected(ctx context.Context, s *state, debits []readSum, h *handling) error {
	var members []rowmatch.Member
	for _, d := range debits {
		members = append(members, d.Members...)
	}
	return q.eachRejected(ctx, members, h, func(ctx context.Context, to payout) error {
		if h.preview || !s.expectsCreditBack(to.operation) || wasCredited(to.operation, to.view.Journal) {
			return nil
		}
		return q.holdDebit(ctx, to, "")
	})
}

func (q *Queue) eachRejected(ctx context.Context, members []rowmatch.Member, h *handling, visit func(context.Context, payout) error) error {
	rejected := slices.DeleteFunc(slices.Clone(members), func(m rowmatch.Member) bool { return m.Standing != rowmatch.Rejected })
	return each(ctx, rejected, func(ctx context.Context, _ int, m rowmatch.Member) error {
		to, err := q.find(ctx, m.Reference, h)
		if err != nil || to.operation == nil {
			return err
		}
		return visit(ctx, to)
	})
}

// noteDebits gives each member the debits of its submission, so that its return waits for an operator.
func (q *Queue) noteDebits(ctx context.Context, s *state, debits []readSum, h *handling) error {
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

// debitedSums is the debits of a submission as a settlement. It reads them again, because other reports may have come in between.
type debitedSums struct {
	queue    *Queue
	fresh    []bookedSum
	approved bool
}

func (d debitedSums) paid(ctx context.Context, s *state, _ []member, h *handling) (paid []rail.Push, _ error) {
	sums, err := d.queue.readSums(ctx, s, d.approved, h)
	if err != nil {
		return nil, err
	}
	debits := slices.DeleteFunc(sums, func(sum readSum) bool { return sum.IsCredit })
	for _, sum := range debits {
		if sum.Verdict != rowmatch.Proved && slices.ContainsFunc(d.fresh, sum.repeats) {
			h.complain("its debit of %s does not show which members of the submission %s it stands for", sum.Amount, s.id)
		}
		for _, m := range sum.Members {
			// The debit's reference is not the member's, whose own may follow in a notification.
			paid = append(paid, rail.Push{Reference: m.Reference, Result: rail.Result{State: rail.Done}})
		}
	}
	if d.approved {
		err = d.queue.holdRejected(ctx, s, debits, h)
	}
	return paid, err
}
