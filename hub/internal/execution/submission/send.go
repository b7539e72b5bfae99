package submission

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/payhub/payhub/connectors/rail"
)

const (
	// sendTimeout ends a request. A copy whose node has stopped is on its way for flightTime at most.
	sendTimeout = 2 * time.Minute
	flightTime  = sendTimeout + 5*time.Second
	// firstRepeat leaves the time for one poll of a mailbox, because a refusal proves nothing after a repeat.
	firstRepeat = 90 * time.Second
	firstRetry  = 5 * time.Second
	// receiptTime is how long an unknown outcome may last before the submission is in doubt.
	receiptTime = 5 * time.Minute
	maxBackoff  = time.Hour
)

// deadline is the end of a wait for the provider, in banking days.
func deadline(can rail.Capabilities, since time.Time) time.Time {
	return can.Submissions.Calendar.Deadline(since, cmp.Or(can.MaxPending, day))
}

func (t transmission) isInFlight(now time.Time) bool {
	return t.inFlight && now.Sub(t.lastAt) < flightTime
}

// nextCopy returns when the hub may send a copy; zero if it must not.
func nextCopy(s *state, rules *rail.SubmissionRules) time.Time {
	switch {
	case !s.isOpen(), s.final, rules.Manual, !s.due && !rules.DropsDuplicates:
		return time.Time{}
	case s.inFlight:
		return s.lastAt.Add(flightTime)
	case s.failures > 0:
		return s.lastAt.Add(min(firstRetry<<min(s.failures-1, 16), maxBackoff/4))
	case s.due:
		return s.events[0].at
	}
	return s.lastAt.Add(min(firstRepeat<<min(max(s.copies-1, 0), 16), maxBackoff))
}

// transmit sends a copy if one is due. It returns when the next one is.
func (f *follower) transmit(ctx context.Context, s *state) (next time.Time, err error) {
	maySend := func(s *state) bool {
		at, now := nextCopy(s, f.can.Submissions), f.on.Now()
		return !at.IsZero() && !now.Before(at) && now.Before(s.sendBy)
	}
	if !maySend(s) {
		return nextCopy(s, f.can.Submissions), nil
	}
	if f.on.Paused(ctx) || s.sealed.Identity != f.identity(ctx) {
		return time.Time{}, nil
	}
	// However long the entry takes, nothing is sent after the time that other nodes count from it.
	request, cancel := context.WithTimeout(ctx, sendTimeout)
	defer cancel()
	var mine bool
	var described rail.Submission
	s, err = f.update(request, s.id, func(s *state) (e *event, err error) {
		if mine = maySend(s); !mine {
			return nil, nil
		}
		e = &event{Kind: sending, Until: f.on.Now().Add(receiptTime)}
		described, err = f.describeCopy(request, s, f.members, f.can, e)
		return e, err
	})
	if err != nil || !mine {
		return time.Time{}, err
	}
	var result rail.SubmissionResult
	if result.Result.State = rail.NotSent; request.Err() == nil {
		result = f.on.Rail.(rail.Submitter).Submit(request, described)
	}
	return time.Time{}, f.conclude(ctx, s, result)
}

// conclude records the result of a copy. It outlasts a node that stops, because the provider may never repeat it.
func (f *follower) conclude(ctx context.Context, s *state, result rail.SubmissionResult) error {
	brief, cancel := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)
	defer cancel()
	end := event{Kind: unanswered, Reason: result.Result.Reason}
	if result.Result.State == rail.NotSent {
		end.Kind = notSent
	}
	if state := result.Result.State; !result.Duplicate && (state == rail.NotSent || state == rail.Unknown) {
		f.on.Gate.NoteError(result.Result.Reason)
		f.on.Log.Warn("a submission has no receipt", "submission", s.id, "state", state.String(), "code", result.Result.Code)
	}
	recorded := ctx
	if ctx.Err() != nil {
		recorded = brief
	}
	if err := f.respond(recorded, result); err != nil {
		return err
	}
	_, err := f.update(recorded, s.id, func(now *state) (*event, error) {
		switch {
		case !now.inFlight:
			return nil, nil
		case now.last != s.last: // another copy has followed, so this one keeps counting
			return nil, nil
		}
		return &end, nil
	})
	return err
}

// query asks the provider about a submission that it may have. It returns when the next query is due.
func (f *follower) query(ctx context.Context, s *state) (next time.Time, err error) {
	now := f.on.Now()
	if !f.mayQuery(s) || s.isInFlight(now) || s.sealed.Identity != f.identity(ctx) {
		return next, nil
	}
	if next = latest(f.nextQuery, s.expectedBy); now.Before(next) {
		return next, nil
	}
	age := now.Sub(latest(s.sealed.At, s.lastAt, s.expectedBy))
	f.nextQuery = now.Add(min(max(cmp.Or(f.can.PollEvery, 5*time.Second), age/10), maxBackoff))
	request, cancel := context.WithTimeout(ctx, sendTimeout)
	defer cancel()
	described := describe(s, f.members)
	described.ProviderReference = s.providerReference
	result := f.on.Rail.(rail.Submitter).QuerySubmission(request, described)
	if err = f.respond(ctx, result); err == nil {
		f.queried = result.Result.State
	}
	return f.nextQuery, err
}

func (f *follower) mayQuery(s *state) bool {
	return !f.can.NoQuery && !f.can.Submissions.Manual && !s.group.Suspect && !s.neverSent()
}

// respond takes the result of a request. A poll repeats most outcomes, so each is applied once.
func (f *follower) respond(ctx context.Context, result rail.SubmissionResult) error {
	whole := result.Result
	members := fingerprints(result.Members)
	seen := digest(fmt.Append(nil, whole.State, whole.ProviderReference, result.Duplicate, whole.ExpectedBy.Unix(), members))
	if seen == f.lastResult && whole.State != rail.Rejected {
		return nil
	}
	var h handling
	if err := f.handle(ctx, rail.Response{Submission: f.id, SubmissionResult: result}, &h); err != nil {
		return err
	}
	if err := f.settle(ctx, &h); err != nil {
		return err
	}
	if len(h.problems) > 0 {
		if err := f.keep(ctx, rail.File{Name: "the result of submission " + f.id}, h.exception()); err != nil {
			return err
		}
	}
	f.lastResult = seen
	return nil
}

func fingerprints(pushes []rail.Push) (all []string) {
	for _, p := range pushes {
		all = append(all, fmt.Sprint(p.Reference, p.Result.State, p.Result.ProviderReference, p.Amount, p.Result.Return))
	}
	return all
}

// checkDeadline gives up a submission that was not sent in time, and puts one in doubt that may have been. It returns the deadline.
func (f *follower) checkDeadline(ctx context.Context, s *state) (next time.Time, err error) {
	now := f.on.Now()
	hasMoved := s.due && s.sealed.Identity != f.identity(ctx)
	if next = s.until; s.due {
		next = s.sendBy
	}
	if s.doubt != "" || s.isInFlight(now) {
		return time.Time{}, nil
	}
	// The hub sends no copy after a download, but on such a rail nobody may know that the operator has to deliver it.
	rules := f.can.Submissions
	isStalled := s.wasTakenOver && !s.due && !s.received && !rules.Manual && !rules.DropsDuplicates
	if now.Before(next) && !hasMoved && !isStalled {
		return next, nil
	}
	e := &event{Kind: doubted, Reason: "its provider has not confirmed that it has it"}
	switch {
	case s.neverSent():
		e = &event{Kind: withdrawn, Reason: "it could not be sent in time"}
	case s.received:
		e.Reason, e.Final = "its provider has not reported all outcomes in time", true
	case isStalled:
		e.Reason = "it was downloaded before the hub had delivered it, so the hub has stopped sending it. " +
			"Decide received if the download went to the provider, and otherwise resend"
	case f.queried == rail.None:
		e.Reason = "its provider has no trace of it"
	case s.problem != "":
		e.Reason += " (" + s.problem + ")"
	}
	if e.Kind == doubted && !s.received {
		if proved, err := f.hasOutcomes(ctx, s.id, f.members); err != nil {
			return time.Time{}, err
		} else if proved {
			e = &event{Kind: received, Until: deadline(f.can, now)}
		}
	}
	_, err = f.update(ctx, s.id, func(latest *state) (*event, error) {
		if latest.length != s.length {
			return nil, nil
		}
		return e, nil
	})
	return time.Time{}, err
}

func latest(times ...time.Time) (last time.Time) {
	for _, t := range times {
		if t.After(last) {
			last = t
		}
	}
	return last
}
