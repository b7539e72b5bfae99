package submission

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/payments/executor"
	"github.com/payhub/payhub/hub/internal/payments/places"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
)

// handling is what has come of some responses, or with preview what would.
type handling struct {
	preview bool

	mu sync.Mutex
	// effects concern whole submissions, and outcomes has the amounts of the members by what is said of them.
	effects  []string
	outcomes map[string][]money.Amount
	// problems are what an operator has to look at.
	problems []string
	// settlements are the responses that call a whole submission done. [Queue.settle] applies them after all others.
	settlements []rail.Response
	// exempted has the members and submissions that no settlement pays. A preview cannot find that in their journals.
	exempted map[string]bool
}

func (h *handling) exempt(name string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.exempted == nil {
		h.exempted = map[string]bool{}
	}
	h.exempted[name] = true
}

func (h *handling) complain(format string, args ...any) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.problems = append(h.problems, fmt.Sprintf(format, args...))
}

// problem names the first problems, in a stable order.
func (h *handling) problem() string {
	const shown = 10
	slices.Sort(h.problems)
	text := strings.Join(h.problems[:min(len(h.problems), shown)], "; ")
	if len(h.problems) > shown {
		text += fmt.Sprintf("; and %d more", len(h.problems)-shown)
	}
	return text
}

func (h *handling) count(o *payment.Operation, result rail.Result, amount money.Amount) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if result.State == rail.Returned && result.Return != nil {
		amount = result.Return.Amount
	}
	if h.outcomes == nil {
		h.outcomes = map[string][]money.Amount{}
	}
	key := outcomeOf(o, result) + " " + string(amount.Currency)
	h.outcomes[key] = append(h.outcomes[key], amount)
}

// handle applies a response, and leaves the members that it does not list to [Queue.settle]. It is idempotent.
func (q *Queue) handle(ctx context.Context, r rail.Response, h *handling) error {
	whole := r.Result.State
	if r.Submission == "" {
		if whole == rail.Mismatch {
			h.complain("%s", shorten(r.Result.Reason))
		}
		return q.push(ctx, r, r.Members, h)
	}
	isPaid := func(p rail.Push) bool { return p.Result.State != rail.Rejected && hasOutcome(p) }
	isReceipt := r.Duplicate || slices.Contains([]rail.State{rail.Pending, rail.Done, rail.Rejected, rail.Mismatch}, whole)
	if !isReceipt && !slices.ContainsFunc(r.Members, hasOutcome) {
		return nil
	}
	s, err := q.record(ctx, r, slices.ContainsFunc(r.Members, isPaid), h)
	switch {
	case errors.Is(err, ErrNotFound), err == nil && s.sealed == nil:
		h.complain("it is about the submission %.40q, whose members the hub does not know", r.Submission)
		s = nil
	case err != nil:
		return err
	case s.isGivenUp() && whole != rail.Rejected && (s.verdict.Kind != refused || whole == rail.Done):
		h.complain("the provider has the submission %s, whose members were given up or sent again", s.id)
	case whole == rail.Rejected && !r.Duplicate && !s.isOpen() && !s.isGivenUp():
		h.complain("the provider has refused the submission %s, whose members have their outcomes", s.id)
	}
	pushes := r.Members
	isSoleRefusal := s != nil && s.verdict != nil && s.verdict.Kind == refused && whole == rail.Rejected
	switch {
	case r.Duplicate:
		return nil
	case s == nil && !idPattern.MatchString(r.Submission): // An id of that form may be one that a restore has lost.
		pushes = doubtRejections(pushes)
	case whole == rail.Rejected && (!isSoleRefusal || r.Result.Halted), whole == rail.Mismatch && s != nil && !s.isSoleCopy():
		// The members' own rejections may be those of a copy.
		pushes = slices.DeleteFunc(slices.Clone(pushes), func(p rail.Push) bool { return !isPaid(p) })
	}
	if !h.preview && slices.ContainsFunc(pushes, isMismatch) {
		if err := q.announceReceipt(ctx, s); err != nil {
			return err
		}
	}
	if err := q.push(ctx, r, pushes, h); err != nil || s == nil {
		return err
	}
	if s.isContested() {
		h.exempt(s.id)
	}
	if whole == rail.Done {
		h.settlements = append(h.settlements, r)
	}
	return q.recordDoubt(ctx, s, r, h)
}

func hasOutcome(p rail.Push) bool {
	return slices.Contains([]rail.State{rail.Done, rail.Rejected, rail.Mismatch, rail.Returned}, p.Result.State)
}

// record stores what a response says about a submission as a whole.
func (q *Queue) record(ctx context.Context, r rail.Response, hasPaid bool, h *handling) (*state, error) {
	can, err := q.capabilities(ctx)
	if err != nil {
		return nil, err
	}
	if len(r.Submission) > 35 {
		return nil, ErrNotFound
	}
	return q.update(ctx, r.Submission, func(s *state) (*event, error) {
		if !s.isOpen() {
			return nil, nil
		}
		e := receiptOf(s, r, can, q.on.Now())
		if r.Result.State == rail.Rejected && !r.Duplicate {
			e = refusalOf(s, r, hasPaid)
		}
		if e != nil && h.preview {
			h.effects = append(h.effects, effectOf(s, *e))
			s.apply(*e, s.length+1)
			return nil, nil
		}
		return e, nil
	})
}

// minPostponement bounds the register of a submission whose provider names a later time in each response.
const minPostponement = time.Hour

// receiptOf returns nil if a response that shows the receipt of a submission is no news.
func receiptOf(s *state, r rail.Response, can rail.Capabilities, now time.Time) *event {
	e := &event{Kind: received, Duplicate: r.Duplicate}
	if expected := r.Result.ExpectedBy; expected.After(now) && !r.Duplicate {
		e.ExpectedBy = earliest(expected, s.sealed.At.Add(rail.MaxExpectation))
	}
	switch {
	case !s.received, e.ExpectedBy.After(now) && e.ExpectedBy.Sub(s.expectedBy) >= minPostponement:
		e.Until = deadline(can, latest(now, e.ExpectedBy))
	case !r.Duplicate || s.copies > 1:
		return nil
	}
	return e
}

// refusalOf rejects the members only if the provider can have had no other copy.
func refusalOf(s *state, response rail.Response, hasPaid bool) *event {
	r := response.Result
	e := &event{Kind: doubted, Final: true, Contested: !r.Halted && slices.ContainsFunc(response.Members, isObjection)}
	switch {
	case hasPaid:
		e.Reason = "its provider has refused it, and also reports members as paid: " + r.Reason
	case s.restored || s.group.Suspect:
		e.Reason = "its provider has refused it, and a restore may have lost another copy or a later submission: " + r.Reason
	case s.copies > 1:
		e.Reason = "its provider has refused a copy, and may have executed another one: " + r.Reason
	default:
		cause := &refusal{Code: r.Code, Halted: r.Halted, Scope: string(r.Scope)}
		return &event{Kind: refused, Reason: r.Reason, Refusal: cause, Contested: e.Contested}
	}
	isRepeat := s.final && strings.HasPrefix(s.doubt, "its provider has refused")
	if isRepeat && (s.isContested() || !e.Contested) {
		return nil
	}
	return e
}

// inRounds orders the pushes that have an outcome, because one file may have a payment, its second debit and its return.
func inRounds(pushes []rail.Push) [][]rail.Push {
	var first, repeats, returns []rail.Push
	seen := map[string]bool{}
	for _, push := range pushes {
		switch {
		case !hasOutcome(push):
		case push.Result.State == rail.Returned:
			returns = append(returns, push)
		case seen[push.Reference]:
			repeats = append(repeats, push)
		default:
			first, seen[push.Reference] = append(first, push), true
		}
	}
	return [][]rail.Push{first, repeats, returns}
}

// push gives members their outcomes.
func (q *Queue) push(ctx context.Context, r rail.Response, pushes []rail.Push, h *handling) error {
	for _, round := range inRounds(pushes) {
		err := each(ctx, round, func(ctx context.Context, _ int, push rail.Push) error {
			h.exempt(rail.ExpandReference(push.Reference))
			return q.pushOne(ctx, push, h, func(_ *payment.Payment, o *payment.Operation) bool {
				// A released payout keeps its reference, and the rejection of its old submission says nothing about the new one.
				isOwn := r.Submission == "" || o.Member.Submission == r.Submission || o.Member.Restored
				return isOwn || push.Result.State != rail.Rejected
			})
		})
		if err != nil {
			return err
		}
	}
	q.wakeAll()
	return nil
}

func (q *Queue) pushOne(ctx context.Context, push rail.Push, h *handling, takes places.Filter) error {
	if err := push.Validate(); err != nil {
		h.complain("a result is invalid: %v", err)
		return nil
	}
	if isMismatch(push) {
		name, err := q.payeeOf(ctx, push)
		if err != nil {
			return err
		}
		push.Result.Reason = withoutName(push.Result.Reason, name)
	}
	var debited *candidate
	matched, err := q.callbacks.Apply(ctx, q.on, push, func(p *payment.Payment, o *payment.Operation) bool {
		if !takes(p, o) {
			return false
		}
		op := executor.RailOperation(0, p, o)
		result := push.ResultFor(op)
		if result.State == rail.Rejected && o.Unresolved() && hasOwnDoubt(o) { // In a journal, the doubt outranks the rejection.
			result.State = rail.Mismatch
		}
		h.count(o, result, op.Amount)
		if !h.preview && isFurtherDebit(o, push) {
			debited = &candidate{Reference: o.Reference, Key: journal.KeyOf(p.Terms)}
		}
		return !h.preview
	})
	if err == nil && debited != nil {
		err = q.noteDebit(ctx, *debited, push.Result.ProviderReference)
	}
	if err == nil && !matched {
		h.complain("%s %q fits no payout", push.Result.State, push.Reference+push.Result.ProviderReference)
	}
	return err
}

// settle pays the other members of the submissions that the handled responses call done. It is idempotent.
func (q *Queue) settle(ctx context.Context, h *handling) error {
	for _, r := range h.settlements {
		can, err := q.capabilities(ctx)
		if err != nil {
			return err
		}
		s, err := q.current(ctx, r.Submission)
		switch {
		case err != nil:
		case s.isContested(), h.exempted[s.id]:
			h.complain("the submission %s is done, but any of its members may have been rejected, so that pays none", s.id)
		case s.restored && s.isOpen() && can.Submissions.Manual: // The hub polls other rails again, but only an operator repeats an upload.
			h.complain("the submission %s is done, but a restore may have lost a report that rejects members, so that pays none", s.id)
		default:
			if s.isGivenUp() { // The refusal may have been handled after this response.
				h.complain("the submission %s is done, although it was refused or given up", s.id)
			}
			err = q.payUnlisted(ctx, s, r, h)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (q *Queue) payUnlisted(ctx context.Context, s *state, r rail.Response, h *handling) error {
	members, err := q.members(ctx, s)
	if err != nil {
		return err
	}
	unlisted := referencesOf(members)
	for _, push := range r.Members {
		if _, isMember := unlisted[rail.ExpandReference(push.Reference)]; !isMember && push.Result.State != rail.Done {
			h.complain("the submission %s is done with exceptions that name no member, so no other member counts as paid", s.id)
			return nil
		}
		unlisted[rail.ExpandReference(push.Reference)] = false
	}
	err = each(ctx, members, func(ctx context.Context, _ int, m member) error {
		if !unlisted[m.Reference] || h.exempted[m.Reference] {
			return nil
		}
		push := rail.Push{Reference: m.Reference, Result: rail.Result{State: rail.Done}}
		return q.pushOne(ctx, push, h, func(_ *payment.Payment, o *payment.Operation) bool {
			hasOwnOutcome := o.Notice != nil && o.Notice.Finding != payment.FoundPending // an earlier response has listed it
			return !hasOwnOutcome || s.isItsRefusal(o.Notice)
		})
	})
	q.wake(s.id)
	return err
}

// isItsRefusal reports whether a member's notice only passes on the refusal of the submission, which the provider may take back.
func (s *state) isItsRefusal(notice *payment.Result) bool {
	if s.verdict == nil || s.verdict.Kind != refused || notice.Finding != payment.FoundRejected {
		return false
	}
	if notice.Halted { // The member would otherwise be sent again.
		return true
	}
	beginning, isCut := strings.CutSuffix(notice.Reason, "…") // A journal keeps less of a reason.
	return notice.Reason == s.verdict.Reason || isCut && strings.HasPrefix(s.verdict.Reason, beginning)
}
