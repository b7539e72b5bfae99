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
	"github.com/payhub/payhub/hub/internal/execution/executor"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/rowmatch"
)

// handling is what has come of some responses, or with preview what would.
type handling struct {
	preview bool
	// isFile is false for the result of a request.
	isFile bool

	mu sync.Mutex
	// effects concern whole submissions, and outcomes has the amounts of the members by what is said of them.
	effects  []string
	outcomes map[string][]money.Amount
	// problems are what an operator has to look at.
	problems []string
	// cause is that of the [Exception], and payments are the ids of those that it is about.
	cause    string
	payments []string
	// settlements are what pays a whole submission. [Queue.settle] applies them after all other responses.
	settlements []settlement
	// exempted has the members and submissions that no settlement pays. A preview cannot find that in their journals.
	exempted map[string]bool
	// drafts has what a preview would have added to the journals, by the references of the members.
	drafts map[string]draft
	// sums has those that the responses have booked, by submission.
	sums map[string][]bookedSum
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

func (h *handling) exception() Exception {
	const maxNamed = 100
	return Exception{Cause: h.cause, Reason: h.problem(), Payments: h.payments[:min(len(h.payments), maxNamed)], Count: len(h.payments)}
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

// count takes a key of outcomeTexts.
func (h *handling) count(outcome string, amount money.Amount) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.outcomes == nil {
		h.outcomes = map[string][]money.Amount{}
	}
	key := outcome + " " + string(amount.Currency)
	h.outcomes[key] = append(h.outcomes[key], amount)
}

// handle applies a response, and leaves the members that it does not list to [Queue.settle]. It is idempotent.
func (q *Queue) handle(ctx context.Context, r rail.Response, h *handling) error {
	whole := r.Result.State
	if r.Submission == "" {
		return q.handleLoose(ctx, r, h)
	}
	implied := slices.DeleteFunc(slices.Clone(r.Members), func(p rail.Push) bool { return !p.Implied })
	r.Members = slices.DeleteFunc(slices.Clone(r.Members), func(p rail.Push) bool { return p.Implied })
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
	if s != nil && s.isContradictedBy(r) {
		if err := q.contradictPaid(ctx, s, r, h); err != nil {
			return err
		}
	}
	pushes := r.Members
	isSoleRefusal := s != nil && s.verdict != nil && s.verdict.Kind == refused && whole == rail.Rejected
	switch {
	case r.Duplicate:
		return nil
	case s == nil && !rowmatch.IsSubmission(r.Submission): // An id of that form may be one that a restore has lost.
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
	if whole == rail.Done || len(implied) > 0 {
		h.settlements = append(h.settlements, settlement{s.id, report{r, implied}.paid})
	}
	if len(s.sums()) > 0 && slices.ContainsFunc(pushes, isObjection) { // Sums may have come before the rejections that explain them.
		if err := q.applySums(ctx, s, nil, h); err != nil {
			return err
		}
	}
	return q.recordDoubt(ctx, s, r, h)
}

// handleLoose applies a response that is about no single submission, such as a statement.
func (q *Queue) handleLoose(ctx context.Context, r rail.Response, h *handling) error {
	if r.Result.State == rail.Mismatch {
		h.complain("%s", shorten(r.Result.Reason))
	}
	if r.PayeeCheck != nil {
		h.cause = CausePayeeCheck
		for _, reference := range r.PayeeCheck.References {
			id, _, _ := strings.Cut(reference, ":")
			h.payments = append(h.payments, id)
		}
	}
	further, err := q.handleMovements(ctx, r.Movements, h)
	if err != nil {
		return err
	}
	return q.push(ctx, r, slices.Concat(r.Members, further), h)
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
	return q.update(ctx, r.Submission, func(s *state) (_ *event, err error) {
		if !s.isOpen() {
			return nil, nil
		}
		e := receiptOf(s, r, can, q.on.Now())
		if r.Result.State == rail.Rejected && !r.Duplicate {
			wasPaid, err := q.hasPaidMember(ctx, s, h)
			if err != nil {
				return nil, err
			}
			e = refusalOf(s, r, hasPaid || wasPaid)
		}
		if e != nil && e.Kind == refused && e.Refusal.Halted {
			if e.Refusal.Blamed, err = q.storeBlamed(ctx, r, h); err != nil {
				return nil, err
			}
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
	const maxReference = 128
	if reference := r.Result.ProviderReference; s.providerReference == "" && !r.Duplicate && len(reference) <= maxReference {
		e.ProviderReference = reference
	}
	switch {
	case !s.received, e.ExpectedBy.After(now) && e.ExpectedBy.Sub(s.expectedBy) >= minPostponement:
		e.Until = deadline(can, latest(now, e.ExpectedBy))
	case e.ProviderReference != "":
	case !r.Duplicate || s.copies > 1:
		return nil
	}
	return e
}

// refusalOf rejects the members only if the provider can have had no other copy.
func refusalOf(s *state, response rail.Response, hasPaid bool) *event {
	r := response.Result
	e := &event{Kind: doubted, Final: true, Contested: len(blamedBy(response)) > 0}
	switch {
	case hasPaid:
		e.Reason = "its provider has refused it, and also reports members as paid: " + r.Reason
	case s.restored || s.group.Suspect:
		e.Reason = "its provider has refused it, and a restore may have lost another copy or a later submission: " + r.Reason
	case s.copies > 1:
		e.Reason = "its provider has refused a copy, and may have executed another one: " + r.Reason
	default:
		cause := &refusal{Code: r.Code, Halted: r.Halted, Scope: string(r.Scope)}
		// If the provider takes a halted refusal back, the members that are not blamed must count as paid, or they are sent again.
		return &event{Kind: refused, Reason: r.Reason, Refusal: cause, Contested: e.Contested && !r.Halted}
	}
	isRepeat := s.final && strings.HasPrefix(s.doubt, "its provider has refused")
	if isRepeat && (s.isContested() || !e.Contested) {
		return nil
	}
	return e
}

// blamedBy returns the members that a refusal rejects for reasons of their own.
func blamedBy(r rail.Response) (references []string) {
	for _, push := range r.Members {
		sharesHalt := r.Result.Halted && push.Result.Halted
		if isObjection(push) && !sharesHalt {
			references = append(references, rail.ExpandReference(push.Reference))
		}
	}
	return references
}

// storeBlamed returns the id of a blob, or "" if a refusal blames no member.
func (q *Queue) storeBlamed(ctx context.Context, r rail.Response, h *handling) (string, error) {
	blamed := blamedBy(r)
	for _, reference := range blamed {
		h.exempt(reference)
	}
	if len(blamed) == 0 || h.preview {
		return "", nil
	}
	return q.putBlob(ctx, []byte(strings.Join(blamed, "\n")))
}

// inRounds orders the pushes that have an outcome, because one file may have a payment, its second debit and its return.
func inRounds(pushes []rail.Push) [][]rail.Push {
	var first, repeats, returns, furtherReturns []rail.Push
	seen, returned := map[string]bool{}, map[string]bool{}
	for _, push := range pushes {
		switch {
		case !hasOutcome(push):
		case push.Result.State == rail.Returned && returned[push.Reference]:
			furtherReturns = append(furtherReturns, push)
		case push.Result.State == rail.Returned:
			returns, returned[push.Reference] = append(returns, push), true
		case seen[push.Reference]:
			repeats = append(repeats, push)
		default:
			first, seen[push.Reference] = append(first, push), true
		}
	}
	return [][]rail.Push{first, repeats, returns, furtherReturns}
}

// push gives members their outcomes.
func (q *Queue) push(ctx context.Context, r rail.Response, pushes []rail.Push, h *handling) error {
	for _, round := range inRounds(pushes) {
		err := each(ctx, round, func(ctx context.Context, _ int, push rail.Push) error {
			h.exempt(rail.ExpandReference(push.Reference))
			return q.pushOne(ctx, push, r.Booked, h, func(_ *payment.Payment, o *payment.Operation) bool {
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

// pushOne reviews a push, and gives its payout what follows from it. isBooked is as in rail.Response.
func (q *Queue) pushOne(ctx context.Context, push rail.Push, isBooked bool, h *handling, takes places.Filter) error {
	if err := push.Validate(); err != nil {
		h.complain("a result is invalid: %v", err)
		return nil
	}
	to, err := q.peek(ctx, push, h)
	matched := to.operation != nil
	if err == nil && matched && takes(to.payment, to.operation) {
		op := executor.RailOperation(0, to.payment, to.operation)
		news := &review{
			Queue: q, h: h, to: to, op: op, isBooked: isBooked, payee: push.Payee, wasSuccess: push.Result.State == rail.Done,
			result: push.ResultFor(op),
		}
		if err := news.run(ctx); err != nil || news.result.State == rail.Unknown {
			return err
		}
		if h.preview {
			h.draftNotice(to.operation, executor.Notice(to.operation, news.result))
			return nil
		}
		matched, err = q.callbacks.Apply(ctx, q.on, rail.Push{Reference: op.Reference, Result: news.result}, takes)
	}
	if err == nil && !matched {
		h.complain("%s %q fits no payout", push.Result.State, push.Reference+push.Result.ProviderReference)
	}
	return err
}
