package submission

import (
	"context"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/internal/payment"
)

// settlement is a word about a whole submission. paid returns the members that it calls paid.
type settlement struct {
	submission string
	paid       func(ctx context.Context, s *state, members []member, h *handling) ([]rail.Push, error)
}

// settle applies the settlements of the handled responses. It is idempotent.
func (q *Queue) settle(ctx context.Context, h *handling) error {
	for _, whole := range h.settlements {
		can, err := q.capabilities(ctx)
		if err != nil {
			return err
		}
		// A query gives every report again, whereas a file may have come only once.
		mayLoseReports := can.Submissions.Manual || q.files != nil
		s, err := q.current(ctx, whole.submission)
		switch {
		case err != nil:
		case s.isContested(), h.exempted[s.id]:
			h.complain("the submission %s is done, but any of its members may have been rejected, so that pays none", s.id)
		case s.restored && s.isOpen() && mayLoseReports:
			h.complain("the submission %s is done, but a restore may have lost a report that rejects members, so that pays none", s.id)
		default:
			if s.isGivenUp() { // The refusal may have been handled after this response.
				h.complain("the submission %s is done, although it was refused or given up", s.id)
			}
			err = q.pay(ctx, s, whole, h)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// pay leaves out each member that has an outcome of its own, or was ever rejected by name.
func (q *Queue) pay(ctx context.Context, s *state, whole settlement, h *handling) error {
	members, err := q.members(ctx, s)
	if err != nil {
		return err
	}
	blamed, err := q.blamed(ctx, s)
	if err != nil {
		return err
	}
	paid, err := whole.paid(ctx, s, members, h)
	if err != nil {
		return err
	}
	paid = slices.DeleteFunc(paid, func(p rail.Push) bool { return h.exempted[p.Reference] || blamed[p.Reference] })
	err = each(ctx, paid, func(ctx context.Context, _ int, push rail.Push) error {
		return q.pushOne(ctx, push, false, h, func(_ *payment.Payment, o *payment.Operation) bool {
			own := payment.ReportOn(o)
			hasOwnOutcome := own != nil && own.Finding != payment.FoundPending // an earlier response has listed it
			return !hasOwnOutcome || s.isItsRefusal(own)
		})
	})
	q.wake(s.id)
	return err
}

// hasPaidMember reports whether an earlier response has paid a member, which a refusal of the whole would contradict.
func (q *Queue) hasPaidMember(ctx context.Context, s *state, h *handling) (bool, error) {
	members, err := q.members(ctx, s)
	if err != nil {
		return false, err
	}
	isPaid := make([]bool, len(members))
	err = each(ctx, members, func(ctx context.Context, i int, m member) error {
		found, err := q.look(ctx, m.candidate)
		o := h.withDraft(found).operation
		isPaid[i] = o != nil && o.Member.Submission == s.id && wasReportedPaid(o)
		return err
	})
	return slices.Contains(isPaid, true), err
}

// blamed returns the members that the refusal of a submission has rejected by name, although their journals do not show it.
func (q *Queue) blamed(ctx context.Context, s *state) (map[string]bool, error) {
	references := map[string]bool{}
	for _, e := range s.events {
		if e.Refusal == nil || e.Refusal.Blamed == "" {
			continue
		}
		content, err := q.getBlob(ctx, e.Refusal.Blamed)
		if err != nil {
			return nil, err
		}
		for reference := range strings.SplitSeq(string(content), "\n") {
			references[reference] = true
		}
	}
	return references, nil
}

// isItsRefusal reports whether a member's notice only passes on the refusal of the submission, which the provider may take back.
func (s *state) isItsRefusal(notice *payment.Result) bool {
	if s.verdict == nil || s.verdict.Kind != refused || notice == nil || notice.Finding != payment.FoundRejected {
		return false
	}
	beginning, isCut := strings.CutSuffix(notice.Reason, "…") // A journal keeps less of a reason.
	return notice.Reason == s.verdict.Reason || isCut && strings.HasPrefix(s.verdict.Reason, beginning)
}

// report is a status of a submission. implied are the members that it lists without a status of their own.
type report struct {
	rail.Response
	implied []rail.Push
}

func (r report) paid(_ context.Context, s *state, members []member, h *handling) (paid []rail.Push, _ error) {
	unlisted := referencesOf(members)
	for _, push := range r.Members {
		if _, isMember := unlisted[rail.ExpandReference(push.Reference)]; !isMember && push.Result.State != rail.Done {
			h.complain("the submission %s is done with exceptions that name no member, so no other member counts as paid", s.id)
			return nil, nil
		}
		unlisted[rail.ExpandReference(push.Reference)] = false
	}
	for _, push := range r.implied {
		if push.Reference = rail.ExpandReference(push.Reference); unlisted[push.Reference] {
			paid, unlisted[push.Reference] = append(paid, push), false
		}
	}
	for _, m := range members {
		if unlisted[m.Reference] && r.Result.State == rail.Done {
			paid = append(paid, rail.Push{Reference: m.Reference, Result: rail.Result{State: rail.Done}})
		}
	}
	return paid, nil
}
