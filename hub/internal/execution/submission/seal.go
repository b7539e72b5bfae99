package submission

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/execution/executor"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/internal/payment"
)

const (
	// linger is how long payouts gather on a rail without cut-offs. A batch whose other rows are stuck gets batchLinger after its last join.
	linger      = time.Minute
	batchLinger = 10 * time.Minute
	// batchQuiet lets the rows of a fed batch join again together, as after a release.
	batchQuiet = 2 * time.Second
	// CutOffGrace is how long after a cut-off a sealing still counts for it.
	CutOffGrace = 15 * time.Minute
	// expiryMargin leaves a member the time to be sent before its expiry.
	expiryMargin = 10 * time.Second
)

// gather closes a gathering once it is due. It returns when to look again; zero for no particular time.
func (f *follower) gather(ctx context.Context, s *state) (next time.Time, err error) {
	listed, lastJoin, err := f.candidates(ctx, s.id)
	if err != nil {
		return next, err
	}
	if len(listed) == 0 {
		lastJoin = s.events[0].at
	}
	f.noteActivity(lastJoin)
	next, err = f.closingTime(ctx, s, lastJoin)
	isFull := len(listed) >= maxSize(f.can)
	switch {
	case err != nil, !isFull && f.on.Now().Before(next):
		return next, err
	case !s.group.Suspect && f.on.Paused(ctx): // the payouts can still be cancelled, or take another rail
		return time.Time{}, nil
	}
	return next, f.close(ctx, s.id, "", "")
}

func (f *follower) closingTime(ctx context.Context, s *state, lastJoin time.Time) (time.Time, error) {
	openedAt := s.events[0].at
	if s.group.Suspect { // the recovery brings further ones
		last, err := restored.Last(ctx, f.on.Engine)
		if last.AwaitsRecovery {
			f.noteActivity(f.on.Now())
			return f.on.Now().Add(linger), err
		}
		return lastJoin.Add(linger), err
	}
	cutOff, hasCutOff := f.can.Submissions.Calendar.NextCutOff(openedAt)
	if s.group.Batch == "" {
		if !hasCutOff {
			cutOff = openedAt.Add(linger)
		}
		return cutOff, nil
	}
	if !hasCutOff {
		cutOff = lastJoin.Add(batchLinger)
	}
	isFed, err := f.batches.IsFed(ctx, f.on.Place.Tenant, s.group.Batch)
	if isFed {
		cutOff = earliest(cutOff, lastJoin.Add(batchQuiet))
	}
	return cutOff, err
}

func (q *Queue) close(ctx context.Context, id, by, action string) error {
	_, err := q.update(ctx, id, func(s *state) (*event, error) {
		if s.closed {
			return nil, nil
		}
		return &event{Kind: closed, By: by, Action: action}, nil
	})
	return err
}

// seal takes the candidates of a closed gathering that still wait, and stores them as its members.
func (f *follower) seal(ctx context.Context, s *state) error {
	if err := f.register(apiJoined, s.id).Append(ctx, sdk.Append{Name: entryCut, Variables: struct{}{}, Unique: true}); err != nil {
		return err
	}
	listed, _, err := f.candidates(ctx, s.id)
	if err != nil {
		return err
	}
	size := min(len(listed), maxSize(f.can))
	switch {
	case s.abandoned():
		size = 0
	case s.group.Suspect:
		size = len(listed)
	}
	members, expiries := make([]member, size), make([]time.Time, size)
	err = each(ctx, listed[:size], func(ctx context.Context, i int, c candidate) (err error) {
		members[i], expiries[i], err = f.take(ctx, s, c)
		return err
	})
	if err == nil {
		err = f.dismiss(ctx, s.id, listed[size:])
	}
	if err != nil {
		return err
	}
	e, err := f.sealing(ctx, s, slices.DeleteFunc(members, func(m member) bool { return m.Reference == "" }))
	if err != nil {
		return err
	}
	e.Until = earliest(append(expiries, e.Until)...)
	_, err = f.update(ctx, s.id, func(now *state) (*event, error) {
		if now.sealed != nil || now.ended || now.abandoned() != s.abandoned() {
			return nil, nil
		}
		return e, nil
	})
	return err
}

// sealing stores the members, and returns the event that follows.
func (f *follower) sealing(ctx context.Context, s *state, members []member) (*event, error) {
	if len(members) == 0 {
		return &event{Kind: ended}, nil
	}
	content, err := json.Marshal(members)
	if err != nil {
		return nil, err
	}
	now, calendar := f.on.Now().UTC().Truncate(time.Second), f.can.Submissions.Calendar
	fixed := sealing{Count: len(members), At: now, ExecutionDate: calendar.ExecutionDate(now), Identity: f.identity(ctx)}
	if cutOff, found := calendar.NextCutOff(s.events[0].at); found && now.Sub(cutOff) < CutOffGrace {
		fixed.ExecutionDate = calendar.ExecutionDate(cutOff)
	}
	fixed.Total.Currency = s.group.Currency
	for _, m := range members {
		if fixed.Total, err = fixed.Total.Add(m.Amount); err != nil {
			return nil, err
		}
	}
	fixed.Content, err = f.putBlob(ctx, content)
	return &event{Kind: sealed, Sealing: &fixed, Until: deadline(f.can, now)}, err
}

// take seals one candidate, and returns it with its expiry. It returns the zero value if the submission cannot have it.
func (q *Queue) take(ctx context.Context, s *state, c candidate) (_ member, expiry time.Time, err error) {
	for {
		found, err := q.look(ctx, c)
		if found.operation == nil {
			return member{}, expiry, err
		}
		p, o := found.payment, found.operation
		if p.Terms.ExpiresAt != 0 && p.MayVoid(o) {
			expiry = time.UnixMilli(p.Terms.ExpiresAt)
		}
		if found.isOpenIn(s.id) {
			return memberOf(c, executor.RailOperation(0, p, o)), expiry, nil
		}
		isExpiring := !expiry.IsZero() && expiry.Sub(q.on.Now()) < expiryMargin
		if s.group.Suspect || isExpiring || !payment.MaySeal(p, o) || executor.PaidMember(p) != nil {
			return member{}, time.Time{}, nil
		}
		if p.MayVoid(o) {
			if maySend, err := q.batches.MaySend(ctx, p.Terms); err != nil {
				return member{}, expiry, err
			} else if !maySend {
				return member{}, time.Time{}, q.signal(ctx, found, s.id, nil)
			}
		}
		// The sequence number makes the seal take effect on exactly the journal that was checked.
		_, appended, err := q.on.Engine.AppendJournal(ctx, sdk.Append{
			Instance: found.view.Key, Name: payment.EntrySealed + s.id + " " + c.Reference, Unique: true,
			Sequence:  int32(len(found.view.Journal) + 1),
			Variables: payment.Signal{Reference: c.Reference, Submission: &payment.SubmissionUpdate{Submission: s.id}},
		})
		switch {
		case appended:
			return memberOf(c, executor.RailOperation(0, p, o)), expiry, nil
		case err == nil && hasSeal(found.view, s.id, c): // the submission has released it, and this node has stalled
			return member{}, time.Time{}, nil
		case err != nil && !errors.Is(err, sdk.ErrJournalMoved):
			return member{}, expiry, err
		}
	}
}

func hasSeal(view sdk.InstanceView, id string, c candidate) bool {
	return slices.ContainsFunc(view.Journal, func(e sdk.JournalEntry) bool { return e.Name == payment.EntrySealed+id+" "+c.Reference })
}

func memberOf(c candidate, op rail.Operation) member {
	return member{
		candidate: c, Party: op.Party, Amount: op.Amount,
		Name: op.Name, BankCode: op.BankCode, Description: op.Description, Instruction: op.Instruction, Refunds: op.Refunds,
	}
}

// earliest ignores zero times.
func earliest(times ...time.Time) (first time.Time) {
	for _, t := range times {
		if !t.IsZero() && (first.IsZero() || t.Before(first)) {
			first = t
		}
	}
	return first
}
