package submission

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/records/restored"
)

// Conflict is why the state of a submission does not allow what an operator has requested.
type Conflict string

// Error implements error.
func (c Conflict) Error() string { return string(c) }

// Seal closes a gathering before its time.
func (q *Queue) Seal(ctx context.Context, id, by, action string) error {
	return q.close(ctx, id, by, action)
}

// Download returns the file of a submission. That counts as a copy, because the operator can hand it to the provider. mayHave
// reports whether the provider may have a copy already.
func (q *Queue) Download(ctx context.Context, id, by string) (file rail.File, mayHave bool, err error) {
	can, err := q.capabilities(ctx)
	if err != nil {
		return file, false, err
	}
	exchanger, exchanges := q.exchanger(can)
	if !exchanges {
		return file, false, ErrNoFiles
	}
	_, err = q.update(ctx, id, func(s *state) (*event, error) {
		switch {
		case s.sealed == nil:
			return nil, Conflict("the submission is not sealed")
		case s.isGivenUp(), s.final && (!s.received || s.doubt != ""):
			return nil, Conflict("the submission must not reach its provider any more, because its members may be decided or sent again")
		case !s.final && q.on.Paused(ctx):
			return nil, Conflict("the rail is paused")
		}
		members, err := q.members(ctx, s)
		if err != nil {
			return nil, err
		}
		e := &event{Kind: sending, By: by, Until: deadline(can, q.on.Now())}
		described, err := q.describeCopy(ctx, s, members, can, e)
		if err != nil {
			return nil, err
		}
		if file, err = exchanger.WriteFile(described); err != nil {
			return nil, Conflict("the file cannot be written: " + err.Error())
		}
		mayHave = s.copies > 0 || s.received
		return e, nil
	})
	return file, mayHave, err
}

// Decision is an operator's word about all members of a submission that have no outcome.
type Decision struct {
	Decision           contract.Decision
	By, Action, Reason string
	// Version is the one that the operator saw.
	Version int
}

// Check returns the effect of a decision and the version that it is based on, or a [Conflict].
func (q *Queue) Check(ctx context.Context, id string, decision contract.Decision) (effect string, version int, err error) {
	s, err := q.current(ctx, id)
	if err != nil {
		return "", 0, err
	}
	e, err := q.decisionOf(ctx, s, Decision{Decision: decision, Version: s.version})
	if err != nil {
		return "", s.version, err
	}
	open := "those of its " + payouts(s.sealed.Count, s.sealed.Total) + " that have no outcome"
	switch {
	case e.Kind == withdrawn:
		effect = "the submission is never sent, and its " + payouts(s.sealed.Count, s.sealed.Total) + " are cancelled"
	case decision == contract.DecideDone:
		effect = open + " count as paid, and their payers are debited. One that the provider has put in doubt needs its own decision"
	case decision == contract.DecideRejected:
		effect = open + " fail, and their payers get the money back. If the provider pays them after all, the payers are debited again"
	case decision == contract.DecideReceived:
		effect = open + " wait for the provider's response, and nothing is sent"
	case e.Final:
		effect = open + " go into a new submission. If the provider has them already, they are paid twice"
	default:
		effect = "the same submission, with " + payouts(s.sealed.Count, s.sealed.Total) + ", is sent again. " +
			"If the provider has it already and does not drop duplicates, they are paid twice"
	}
	return effect, s.version, nil
}

// Decide records a decision, once for each action. The members follow.
func (q *Queue) Decide(ctx context.Context, id string, d Decision) error {
	if err := restored.Check(ctx, q.on.Engine, time.Time{}); err != nil {
		return err
	}
	_, err := q.update(ctx, id, func(s *state) (*event, error) {
		if slices.ContainsFunc(s.events, func(e event) bool { return e.Action == d.Action }) {
			return nil, nil
		}
		return q.decisionOf(ctx, s, d)
	})
	return err
}

func (q *Queue) decisionOf(ctx context.Context, s *state, d Decision) (*event, error) {
	can, err := q.capabilities(ctx)
	if err != nil {
		return nil, err
	}
	now := q.on.Now()
	switch {
	case !s.isOpen():
		return nil, Conflict("the submission is " + string(s.name()) + ", and cannot be decided")
	case s.version != d.Version:
		return nil, Conflict("the provider or another operator has said something about the submission since the request")
	case s.isInFlight(now):
		return nil, Conflict("a copy of the submission is on its way; decide in two minutes")
	case !slices.Contains(s.decisions(), d.Decision):
		return nil, Conflict(fmt.Sprintf("the submission is %s, so the decision must be one of %v", s.name(), s.decisions()))
	}
	e := &event{Kind: decided, Decision: d.Decision, By: d.By, Action: d.Action, Reason: d.Reason, Until: deadline(can, now)}
	if s.neverSent() {
		e.Kind = withdrawn
	}
	if d.Decision != contract.DecideResend {
		return e, nil
	}
	if e.Final = s.final || s.sealed.Identity != q.identity(ctx); e.Final {
		return e, nil
	}
	members, err := q.members(ctx, s)
	if err != nil {
		return nil, err
	}
	proved, err := q.hasOutcomes(ctx, s.id, members)
	if proved {
		return nil, Conflict("the provider has reported on members of the submission, so it has it: decide received")
	}
	return e, err
}

// decisions lists what an operator can decide.
func (s *state) decisions() []contract.Decision {
	switch {
	case !s.isOpen():
		return []contract.Decision{}
	case s.neverSent():
		return []contract.Decision{contract.DecideRejected}
	case s.doubt != "":
		return []contract.Decision{contract.DecideReceived, contract.DecideResend, contract.DecideDone, contract.DecideRejected}
	case s.received:
		return []contract.Decision{contract.DecideDone, contract.DecideRejected}
	}
	return []contract.Decision{contract.DecideReceived, contract.DecideDone, contract.DecideRejected}
}
