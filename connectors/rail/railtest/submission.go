package railtest

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
)

var submissionRules = []rule{
	{
		"a submission gives each member its outcome",
		"list each member that is not paid by its reference or short reference, and never return none without the provider's reference",
		membersEnd,
	},
	{"a submission of many members gives each its outcome", "read every page of the provider's results", allPagesRead},
	{"a submission that was never sent is not known", "return none or an error, and never a refusal", submissionNeverSent},
	{"a submission's copy is dropped", "return duplicate or the first copy's result, or do not declare dropsDuplicates", copyDropped},
	{"a submission has one file", "write the same bytes for the same submission, and reject a file that is no response", sameFile},
	{
		"the files about a submission give each member its outcome",
		"name each member by its reference or short reference, and list money that has left the account as negative", filesGiveOutcomes,
	},
}

// submitter returns the rail, or why a check of submissions does not apply or has failed.
func submitter(t trial) (rail.Submitter, error) {
	s, isSubmitter := t.Rail.(rail.Submitter)
	switch {
	case t.can.Submissions == nil:
		return nil, skip("the rail takes no submissions")
	case !isSubmitter:
		return nil, errors.New("the rail declares submissions, and is no rail.Submitter")
	case t.Paid.ID == "":
		return nil, noParty("--party")
	}
	return s, t.can.Submissions.Validate()
}

// sender is submitter for the checks that send and query.
func sender(t trial) (rail.Submitter, error) {
	s, err := submitter(t)
	if err == nil && (t.can.Submissions.Manual || t.can.NoQuery) {
		return nil, skip("the outcomes of a submission come only in files or pushes")
	}
	return s, err
}

func newSubmission(t trial, parties ...contract.Party) rail.Submission {
	now := time.Now().UTC().Truncate(time.Second)
	s := rail.Submission{ID: "T" + rand.Text()[:20], SealedAt: now, ExecutionDate: t.can.Submissions.Calendar.ExecutionDate(now)}
	t.kind, t.Hub = rail.Payout, nil
	for _, party := range parties {
		if party.ID != "" {
			s.Members = append(s.Members, t.operation(party))
		}
	}
	return s
}

// outcomeOf returns what a result says about one member.
func outcomeOf(r rail.SubmissionResult, op rail.Operation) rail.Result {
	if r.Duplicate {
		return rail.Result{State: rail.Pending}
	}
	if i := slices.IndexFunc(r.Members, func(p rail.Push) bool { return p.Names(op) }); i >= 0 {
		return r.Members[i].ResultFor(op)
	}
	return r.Result
}

// settleSubmission queries a submission until each member has an outcome. last is the result of Submit.
func settleSubmission(ctx context.Context, to rail.Submitter, s rail.Submission, last rail.SubmissionResult) ([]rail.Result, error) {
	outcomes, poll := make([]rail.Result, len(s.Members)), poller{}
	for {
		if state := last.Result.State; state == rail.NotSent || state == rail.None {
			return nil, fmt.Errorf("the submission is %s", describe(last.Result))
		}
		for i, op := range s.Members {
			if !isFinal(outcomes[i]) {
				outcomes[i] = outcomeOf(last, op)
			}
			if outcomes[i].State == rail.Mismatch {
				return nil, fmt.Errorf("%s is %s", memberName(s, i), describe(outcomes[i]))
			}
		}
		open := slices.IndexFunc(outcomes, func(r rail.Result) bool { return !isFinal(r) })
		if open < 0 {
			return outcomes, nil
		}
		if !poll.wait(ctx) {
			return nil, withoutOutcome(s, open, last)
		}
		if !last.Duplicate {
			s.ProviderReference = cmp.Or(s.ProviderReference, last.Result.ProviderReference)
		}
		last = unlessInterrupted(ctx, to.QuerySubmission(ctx, s), last)
	}
}

func memberName(s rail.Submission, i int) string {
	return fmt.Sprintf("member %d, for %s,", i+1, s.Members[i].Party.ID)
}

// withoutOutcome explains why the last result leaves a member open.
func withoutOutcome(s rail.Submission, i int, last rail.SubmissionResult) error {
	op := s.Members[i]
	still := fmt.Sprintf("%s is still %s at the timeout", memberName(s, i), describe(outcomeOf(last, op)))
	if len(last.Members) == 0 || slices.ContainsFunc(last.Members, func(p rail.Push) bool { return p.Names(op) }) {
		return errors.New(still)
	}
	for _, entry := range last.Members {
		if !slices.ContainsFunc(s.Members, entry.Names) {
			return fmt.Errorf("%s, and the result lists %q, which is no member's reference or short reference", still, entry.Reference)
		}
	}
	return fmt.Errorf("%s, because the result lists only %d of %d members", still, len(last.Members), len(s.Members))
}

func membersEnd(ctx context.Context, t trial) error {
	to, err := sender(t)
	if err != nil {
		return err
	}
	s := newSubmission(t, t.Paid, t.Rejected)
	sent, err := withStoredFile(t, s)
	if err != nil {
		return err
	}
	outcomes, err := settleSubmission(ctx, to, s, to.Submit(ctx, sent))
	if err := cmp.Or(err, t.expectOutcomes(s, outcomes)); err != nil {
		return err
	}
	// After a lost response, payhub queries without the provider's reference.
	if again := to.QuerySubmission(ctx, s).Result; again.State == rail.None {
		return errors.New("a query without the provider's reference is none, although the provider has the submission")
	}
	return nil
}

// expectOutcomes takes those of a submission for the parties Paid and Rejected.
func (t trial) expectOutcomes(s rail.Submission, outcomes []rail.Result) (err error) {
	for i, got := range outcomes {
		want := rail.Done
		if s.Members[i].Party.ID == t.Rejected.ID {
			want = rail.Rejected
		}
		err = cmp.Or(err, expect(memberName(s, i), got, want))
	}
	return err
}

func submissionNeverSent(ctx context.Context, t trial) error {
	to, err := sender(t)
	if err != nil {
		return err
	}
	result := to.QuerySubmission(ctx, newSubmission(t, t.Paid)).Result
	if result.State == rail.Unknown {
		return nil
	}
	return expect("the query", result, rail.None)
}

func copyDropped(ctx context.Context, t trial) error {
	to, err := sender(t)
	if err != nil {
		return err
	}
	if !t.can.Submissions.DropsDuplicates {
		return skip("the provider does not drop duplicates, so payhub repeats no submission")
	}
	s := newSubmission(t, t.Paid)
	sent, err := withStoredFile(t, s)
	if err != nil {
		return err
	}
	first, err := settleSubmission(ctx, to, s, to.Submit(ctx, sent))
	if err != nil {
		return err
	}
	second, err := settleSubmission(ctx, to, s, to.Submit(ctx, sent))
	if err != nil {
		return err
	}
	if second[0].State == rail.Done && first[0].ProviderReference != second[0].ProviderReference {
		return fmt.Errorf("one member has the two receipts %s and %s", first[0].ProviderReference, second[0].ProviderReference)
	}
	return expect("the member of the copy", second[0], rail.Done)
}
