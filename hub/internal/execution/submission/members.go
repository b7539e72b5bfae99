package submission

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
)

// member is a payout as it is stored at the sealing, so that every copy has the same content.
type member struct {
	candidate
	Party       contract.Party        `json:"party"`
	Amount      money.Amount          `json:"amount"`
	Name        string                `json:"name,omitempty"`
	BankCode    string                `json:"bankCode,omitempty"`
	Description string                `json:"description,omitempty"`
	Instruction *contract.Instruction `json:"instruction,omitempty"`
	Refunds     *rail.Original        `json:"refunds,omitempty"`
}

func (q *Queue) members(ctx context.Context, s *state) (all []member, err error) {
	content, err := q.getBlob(ctx, s.sealed.Content)
	if err != nil {
		return nil, fmt.Errorf("the members of submission %s cannot be read: %w", s.id, err)
	}
	return all, json.Unmarshal(content, &all)
}

// describe returns a sealed submission in the terms of its rail.
func describe(s *state, members []member) rail.Submission {
	described := rail.Submission{ID: s.id, SealedAt: s.sealed.At, ExecutionDate: s.sealed.ExecutionDate}
	for _, m := range members {
		described.Members = append(described.Members, rail.Operation{
			Reference: m.Reference, Kind: rail.Payout, Party: m.Party, Amount: m.Amount, SentAt: s.sealed.At,
			Name: m.Name, BankCode: m.BankCode, Description: m.Description, Instruction: m.Instruction, Refunds: m.Refunds,
		})
	}
	return described
}

// payout is a candidate as the engine has it now. operation is nil if the engine has none.
type payout struct {
	view      sdk.InstanceView
	payment   *payment.Payment
	operation *payment.Operation
}

func (q *Queue) look(ctx context.Context, c candidate) (payout, error) {
	view, err := q.on.Engine.Lookup(ctx, q.keyOf(c))
	if errors.Is(err, sdk.ErrNotFound) {
		return payout{}, nil
	}
	if err != nil {
		return payout{}, err
	}
	found := payout{view: view, payment: journal.Read(view)}
	if o := found.payment.AdmittedOperation(c.Reference); o != nil && found.payment.PlaceOf(o) == q.on.Place {
		found.operation = o
	}
	return found, nil
}

// isOpenIn reports whether the payout is a member of a submission, and has no outcome.
func (p payout) isOpenIn(id string) bool {
	return p.operation != nil && p.operation.Member.Submission == id && p.operation.Unresolved()
}

func (q *Queue) signal(ctx context.Context, to payout, name string, update *payment.SubmissionUpdate) error {
	var signal payment.Signal
	if update != nil {
		signal = payment.Signal{Reference: to.operation.Reference, Submission: update}
	}
	entry := sdk.Append{Instance: to.view.Key, Name: payment.SignalSubmission + name, Variables: signal, Signal: true, Unique: true}
	_, _, err := q.on.Engine.AppendJournal(ctx, entry)
	return err
}

// dismiss wakes payouts that a submission has not taken, so that they look for themselves what comes next.
func (q *Queue) dismiss(ctx context.Context, id string, candidates []candidate) error {
	return each(ctx, candidates, func(ctx context.Context, _ int, c candidate) error {
		found, err := q.look(ctx, c)
		if found.operation == nil || !found.operation.Unresolved() {
			return err
		}
		return q.signal(ctx, found, id, nil)
	})
}

// hasOutcomes reports whether the provider has reported on a member, which proves that it has the submission.
func (q *Queue) hasOutcomes(ctx context.Context, id string, members []member) (bool, error) {
	var found atomic.Bool
	err := each(ctx, members, func(ctx context.Context, _ int, m member) error {
		if found.Load() {
			return nil
		}
		now, err := q.look(ctx, m.candidate)
		if o := now.operation; o != nil && o.Member.Submission == id && payment.ReportOn(o) != nil {
			found.Store(true)
		}
		return err
	})
	return found.Load(), err
}

// announce gives the members the submission's doubt or verdict.
func (q *Queue) announce(ctx context.Context, s *state, members []member) error {
	update := updateOf(s)
	err := each(ctx, members, func(ctx context.Context, _ int, m member) error {
		if s.verdict != nil && s.verdict.Kind == refused {
			return q.reject(ctx, s, m)
		}
		found, err := q.look(ctx, m.candidate)
		if !found.isOpenIn(s.id) {
			return err
		}
		if s.verdict != nil && s.verdict.Decision == contract.DecideDone && hasOwnDoubt(found.operation) {
			return nil
		}
		return q.signal(ctx, found, fmt.Sprint(s.id, " ", s.news), &update)
	})
	if err != nil {
		return err
	}
	_, err = q.update(ctx, s.id, func(now *state) (*event, error) {
		if now.announced >= s.news {
			return nil, nil
		}
		return &event{Kind: announced, Sequence: s.news}, nil
	})
	return err
}

func updateOf(s *state) payment.SubmissionUpdate {
	update := payment.SubmissionUpdate{Submission: s.id, Sequence: s.news}
	switch v := s.verdict; {
	case s.releases():
		update.Release, update.Renew = true, v.Kind == decided
		if v.Kind == withdrawn {
			update.StoppedBy = v.By
		}
	case v != nil:
		update.Decision = &payment.Decision{Decision: v.Decision, Reason: v.Reason, By: v.By}
	case s.doubt != "":
		update.Doubt, update.Repeatable = "its submission "+s.id+" is in doubt: "+s.doubt, !s.final
	}
	return update
}

// reject gives a member the refusal of its submission.
func (q *Queue) reject(ctx context.Context, s *state, m member) error {
	r := s.verdict.Refusal
	result := rail.Result{State: rail.Rejected, Code: r.Code, Reason: s.verdict.Reason, Halted: r.Halted, Scope: rail.Scope(r.Scope)}
	isMember := func(_ *payment.Payment, o *payment.Operation) bool { return o.Member.Submission == s.id }
	_, err := q.callbacks.Apply(ctx, q.on, rail.Push{Reference: m.Reference, Result: result}, isMember)
	return err
}
