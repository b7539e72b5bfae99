package railtest

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
)

// envelopes lets the checks of a payout run on a rail that takes submissions. Each payout is the only member of a submission.
type envelopes struct {
	to rail.Submitter

	mu sync.Mutex
	// sealed has the submissions, and receipts the provider's references of them, by the reference of the member.
	sealed   map[string]rail.Submission
	receipts map[string]string
}

// inSubmissions returns the trial whose payouts are members of submissions.
func (t trial) inSubmissions() (trial, error) {
	to, err := submitter(t)
	switch {
	case err != nil:
		return t, err
	case t.can.Submissions.Manual:
		return t, unproven{"operators carry the rail's files", "upload the provider's files for these cases to payhub dev"}
	case t.can.NoQuery && !t.Pushes:
		const remedy = "implement the query, or pass --pushes and --listen if the adapter pushes its results"
		return t, unproven{"the rail has no query of a submission", remedy}
	}
	t.can.Idempotent = t.can.Submissions.DropsDuplicates
	t.envelopes = &envelopes{to: to, sealed: map[string]rail.Submission{}, receipts: map[string]string{}}
	return t, nil
}

// seal returns the same submission for each copy of a payout.
func (e *envelopes) seal(t trial, op rail.Operation) (s rail.Submission, receipt string, err error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	s, isSealed := e.sealed[op.Reference]
	if !isSealed {
		s = newSubmission(t)
	}
	op.CallbackURL, op.ProviderReference = "", ""
	s.Members = []rail.Operation{op}
	if !isSealed {
		s, err = withStoredFile(t, s)
		e.sealed[op.Reference] = s
	}
	return s, e.receipts[op.Reference], err
}

// open returns what a result says about the member, and keeps the submission's receipt.
func (e *envelopes) open(r rail.SubmissionResult, op rail.Operation) rail.Result {
	e.mu.Lock()
	defer e.mu.Unlock()
	if !r.Duplicate {
		e.receipts[op.Reference] = cmp.Or(e.receipts[op.Reference], r.Result.ProviderReference)
	}
	return outcomeOf(r, op)
}

func (t trial) keepRequestID(op rail.Operation, result rail.Result) rail.Result {
	if result.NoReceipt && result.ProviderReference != "" {
		t.requestIDs.LoadOrStore(op.Reference, result.ProviderReference)
	}
	return result
}

func (t trial) sendUnrecorded(ctx context.Context, op rail.Operation) rail.Result {
	if t.envelopes == nil {
		return t.keepRequestID(op, t.Rail.Send(ctx, op))
	}
	s, _, err := t.envelopes.seal(t, op)
	if err != nil {
		return rail.Result{State: rail.NotSent, Reason: err.Error()}
	}
	if t.Remote {
		ctx = statedDeadline{ctx, op.Deadline}
	}
	return t.envelopes.open(t.envelopes.to.Submit(ctx, s), op)
}

func (t trial) queryUnrecorded(ctx context.Context, op rail.Operation) rail.Result {
	if t.envelopes == nil {
		if id, kept := t.requestIDs.Load(op.Reference); kept && op.ProviderReference != "" {
			op.ProviderRequestID = id.(string)
		}
		return t.keepRequestID(op, t.Rail.Query(ctx, op))
	}
	if t.can.NoQuery {
		return rail.Result{Reason: string(noQuery)}
	}
	s, receipt, err := t.envelopes.seal(t, op)
	if err != nil {
		return rail.Result{Reason: err.Error()}
	}
	s.File, s.ProviderReference = nil, receipt
	return t.envelopes.open(t.envelopes.to.QuerySubmission(ctx, s), op)
}

// queryAfterLoss queries an operation as payhub does if it has never got a response.
func (t trial) queryAfterLoss(ctx context.Context, op rail.Operation) rail.Result {
	if e := t.envelopes; e != nil {
		e.mu.Lock()
		delete(e.receipts, op.Reference)
		e.mu.Unlock()
	}
	op.ProviderReference = ""
	return t.query(ctx, op)
}

// statedDeadline does not end at its deadline, so a submission can reach an adapter late, as it may over a slow network.
type statedDeadline struct {
	context.Context
	at time.Time
}

// Deadline implements context.Context.
func (s statedDeadline) Deadline() (time.Time, bool) { return s.at, true }

// unlistedMember requires that a member with an unlisted code gets no outcome, while the member beside it is paid.
func unlistedMember(ctx context.Context, t trial) error {
	if t.can.NoQuery || t.can.Submissions.MaxSize == 1 {
		op := t.operation(t.Unlisted)
		return staysOpen(op, t.send(ctx, op), func() rail.Result { return t.query(ctx, op) })
	}
	to, s := t.envelopes.to, newSubmission(t, t.Paid, t.Unlisted)
	sent, err := withStoredFile(t, s)
	if err != nil {
		return err
	}
	paid, unlisted := s.Members[0], s.Members[1]
	last, poll := to.Submit(ctx, sent), poller{}
	for {
		s.ProviderReference = cmp.Or(s.ProviderReference, last.Result.ProviderReference)
		if isFinal(outcomeOf(last, paid)) || isFinal(outcomeOf(last, unlisted)) {
			break
		}
		if !poll.wait(ctx) {
			return fmt.Errorf("beside a member with an unlisted code, the one for %s is still %s", t.Paid.ID, describe(outcomeOf(last, paid)))
		}
		last = unlessInterrupted(ctx, to.QuerySubmission(ctx, s), last)
	}
	query := func() rail.Result { return outcomeOf(to.QuerySubmission(ctx, s), unlisted) }
	return cmp.Or(
		staysOpen(unlisted, outcomeOf(last, unlisted), query),
		expect("the member for "+t.Paid.ID, outcomeOf(last, paid), rail.Done))
}

// watchQueries is how often the kit queries a member whose state must not change.
const watchQueries = 8

func staysOpen(op rail.Operation, last rail.Result, query func() rail.Result) error {
	for range watchQueries {
		if isFinal(last) || last.State == rail.None || last.State == rail.NotSent {
			return expect("the member for "+op.Party.ID, last, rail.Pending)
		}
		time.Sleep(pollEvery)
		last = query()
	}
	return nil
}

// largeSize is one more than the largest usual page of a provider's results.
const largeSize = 101

// allPagesRead rejects a member at each end of a submission, because a provider may list the newest row first.
func allPagesRead(ctx context.Context, t trial) error {
	to, err := sender(t)
	if err != nil {
		return err
	}
	if t.Rejected.ID == "" {
		return noParty("--rejected-party")
	}
	parties := slices.Repeat([]contract.Party{t.Paid}, min(largeSize, cmp.Or(t.can.Submissions.MaxSize, largeSize)))
	parties[0], parties[len(parties)-1] = t.Rejected, t.Rejected
	s := newSubmission(t, parties...)
	s.Members[len(parties)/2].Amount = t.adding(1).Amount // This finds a rail that gives each member the amount of another.
	sent, err := withStoredFile(t, s)
	if err != nil {
		return err
	}
	outcomes, err := settleSubmission(ctx, to, s, to.Submit(ctx, sent))
	return cmp.Or(err, t.expectOutcomes(s, outcomes))
}
