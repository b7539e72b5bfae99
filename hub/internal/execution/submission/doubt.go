package submission

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/internal/payment"
)

// isObjection reports whether a push rejects its payout, or puts it in doubt.
func isObjection(p rail.Push) bool { return p.Result.State == rail.Rejected || isMismatch(p) }

func isMismatch(p rail.Push) bool { return p.Result.State == rail.Mismatch }

// hasOwnDoubt reports whether the provider has put a member in doubt, so that an operator decides it by itself.
func hasOwnDoubt(o *payment.Operation) bool {
	return o.Notice != nil && o.Notice.Finding == payment.FoundOverdue && !o.Member.Repeatable
}

// doubtRejections is for a response with an altered id, whose rejections may be about any submission that a payout has been in.
func doubtRejections(pushes []rail.Push) []rail.Push {
	pushes = slices.Clone(pushes)
	for i, push := range pushes {
		if push.Result.State == rail.Rejected {
			pushes[i].Result = rail.Result{State: rail.Mismatch, Reason: "it was rejected in an unknown submission: " + push.Result.Reason}
		}
	}
	return pushes
}

// findDoubt returns why a response may have rejected members that it does not name. It is empty if the response is clear.
func (q *Queue) findDoubt(ctx context.Context, s *state, r rail.Response) (string, error) {
	if r.Result.State == rail.Mismatch {
		return cmp.Or(r.Result.Reason, "its provider's response is not understood"), nil
	}
	if r.Result.State == rail.Rejected || !slices.ContainsFunc(r.Members, isObjection) {
		return "", nil
	}
	members, err := q.members(ctx, s)
	if err != nil {
		return "", err
	}
	isMember := referencesOf(members)
	for _, push := range r.Members {
		if isObjection(push) && push.Reference != "" && !isMember[rail.ExpandReference(push.Reference)] {
			return fmt.Sprintf("its provider has not accepted %.50q, which names no member", push.Reference), nil
		}
	}
	return "", nil
}

func referencesOf(members []member) map[string]bool {
	references := map[string]bool{}
	for _, m := range members {
		references[m.Reference] = true
	}
	return references
}

// recordDoubt puts a submission in doubt for a response that may reject any member. A repeat does not undo an operator's decision.
func (q *Queue) recordDoubt(ctx context.Context, s *state, r rail.Response, h *handling) error {
	reason, err := q.findDoubt(ctx, s, r)
	if reason == "" {
		return err
	}
	h.complain("its result for the submission %s is unclear", s.id)
	h.exempt(s.id)
	e := event{Kind: doubted, Final: true, Contested: true, Reason: shorten(reason)}
	isRepeat := func(earlier event) bool { return earlier.Contested && earlier.Reason == e.Reason }
	_, err = q.update(ctx, s.id, func(now *state) (*event, error) {
		switch {
		case !now.isOpen(), slices.ContainsFunc(now.events, isRepeat):
			return nil, nil
		case h.preview:
			h.effects = append(h.effects, effectOf(now, e))
			return nil, nil
		}
		return &e, nil
	})
	return err
}

// isContradictedBy reports whether a response may reject all members of a submission that no longer waits for one. A report that the
// submission got while it was open is no news.
func (s *state) isContradictedBy(r rail.Response) bool {
	isUnclear := r.Result.State == rail.Mismatch && !slices.ContainsFunc(r.Members, hasOutcome)
	mayRejectAll := !r.Duplicate && (r.Result.State == rail.Rejected || isUnclear)
	isRepeat := func(e event) bool {
		return e.Kind == doubted && r.Result.Reason != "" && strings.Contains(e.Reason, shorten(r.Result.Reason))
	}
	return mayRejectAll && !s.isOpen() && !s.isGivenUp() && !slices.ContainsFunc(s.events, isRepeat)
}

// contradictPaid gives each paid member a return that waits for an operator, because the response may be about another copy.
func (q *Queue) contradictPaid(ctx context.Context, s *state, r rail.Response, h *handling) error {
	members, err := q.members(ctx, s)
	if err != nil {
		return err
	}
	reason := "its submission " + s.id + " may have been refused: " + r.Result.Reason
	return each(ctx, members, func(ctx context.Context, _ int, m member) error {
		returned := rail.Result{State: rail.Returned, Return: &rail.Return{ID: m.Reference + rejectionSuffix, Amount: m.Amount, Reason: reason}}
		return q.pushOne(ctx, rail.Push{Reference: m.Reference, Result: returned}, false, h, func(p *payment.Payment, o *payment.Operation) bool {
			isPaid := o.Member.Submission == s.id && o.State == payment.Done
			return isPaid && lateRejection(p, o) == nil && payment.Returned(p) != m.Amount
		})
	})
}

// announceReceipt ends the members' share in the submission's doubt before some get one of their own. A member with a notice ignores
// that news, so it would keep the old reason, and could never be decided by itself.
func (q *Queue) announceReceipt(ctx context.Context, s *state) error {
	if s == nil || !s.isOpen() || s.announced >= s.news {
		return nil
	}
	members, err := q.members(ctx, s)
	if err != nil {
		return err
	}
	return q.announce(ctx, s, members)
}

// contestOpen is for a file that cannot be read. It may reject members of any submission that the provider had at that time.
func (q *Queue) contestOpen(ctx context.Context, before time.Time, h *handling) error {
	all, err := q.listings(ctx)
	if err != nil {
		return err
	}
	for _, l := range all {
		_, err := q.update(ctx, l.ID, func(s *state) (*event, error) {
			switch {
			case !s.isOpen(), s.neverSent(), s.isContested(), s.sealed.At.After(before):
				return nil, nil
			case h.preview:
				h.effects = append(h.effects, "no later status of the whole submission "+s.id+" pays its members")
				return nil, nil
			}
			return &event{Kind: contested, Contested: true, Reason: "a file that may reject its members cannot be read"}, nil
		})
		if err != nil && !errors.Is(err, ErrNotFound) {
			return err
		}
	}
	return nil
}
