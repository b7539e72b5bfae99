//go:build integration || slow

package railtest_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/rail/railtest"
	"github.com/payhub/payhub/flows/contract"
)

// fileRail is a correct rail with files unless it has a bug. Its provider pays the first member, and rejects the second.
type fileRail struct {
	fake
	writes  int
	written rail.Submission
}

func (f *fileRail) Capabilities(context.Context) (rail.Capabilities, error) {
	return rail.Capabilities{Operations: []rail.Kind{rail.Payout}, Submissions: &rail.SubmissionRules{StoresFile: true}}, nil
}

func (f *fileRail) Submit(_ context.Context, s rail.Submission) rail.SubmissionResult {
	if s.File == nil {
		return rail.SubmissionResult{Result: rail.Result{State: rail.NotSent}}
	}
	return rail.SubmissionResult{Result: rail.Result{State: rail.Pending, ProviderReference: "B1"}}
}

func (f *fileRail) QuerySubmission(_ context.Context, s rail.Submission) rail.SubmissionResult {
	if s.ProviderReference != "B1" {
		return rail.SubmissionResult{Result: f.unless("finds only by receipt", rail.Result{}, rail.None)}
	}
	result := rail.SubmissionResult{Result: rail.Result{State: rail.Done}}
	for _, m := range s.Members {
		if m.Party.ID == "rejected" {
			result.Members = append(result.Members, rail.Push{Reference: m.Reference, Result: rail.Result{State: rail.Rejected}})
		}
	}
	return result
}

func (f *fileRail) WriteFile(s rail.Submission) (rail.File, error) {
	if s.File != nil && f.bug != "ignores the stored file" {
		return *s.File, nil
	}
	f.writes++
	f.written = s
	return rail.File{Name: fmt.Sprint(f.writes)}, nil
}

func (f *fileRail) ReadFile(file rail.File) ([]rail.Response, error) {
	var r rail.Response
	switch paid, rejected := f.written.Members[0], f.written.Members[1]; {
	case file.Name == "noise" && f.bug == "fails on noise":
		return nil, rail.ErrReaderUnavailable
	case file.Name == "noise":
		return nil, errors.New("it is no response")
	case file.Name == "results" && f.bug == "names another column":
		r.Members = []rail.Push{{Reference: rejected.Party.ID, Result: rail.Result{State: rail.Rejected}}}
	case file.Name == "results":
		r.Members = []rail.Push{{Reference: rejected.Reference, Result: f.unless("pays an error", rail.Result{State: rail.Rejected}, rail.Done)}}
	case f.bug == "books a sum":
		r.Booked, r.Movements = true, []rail.Movement{{Submission: f.written.ID, Amount: amount.Neg()}}
	case f.bug == "lists no signs":
		r.Booked, r.Movements = true, []rail.Movement{{Reference: paid.Reference, Amount: amount}}
	default:
		if f.bug == "misreads amounts" {
			paid.Amount.Minor *= 100
		}
		r.Booked, r.Members = true, []rail.Push{{Reference: paid.Reference, Amount: &paid.Amount, Result: rail.Result{State: rail.Done}}}
	}
	return []rail.Response{r}, nil
}

func TestEachCheckOfFilesFindsItsBug(t *testing.T) {
	oneFile := []string{"a submission has one file"}
	outcomes := []string{"the files about a submission give each member its outcome"}
	carry := func(context.Context, rail.File) ([]rail.File, error) {
		return []rail.File{{Name: "results"}, {Name: "statement"}}, nil
	}
	for bug, want := range map[string][]string{
		"":                        nil,
		"books a sum":             nil,
		"finds only by receipt":   {"a submission gives each member its outcome"},
		"ignores the stored file": oneFile,
		"fails on noise":          oneFile,
		"names another column":    outcomes,
		"pays an error":           outcomes,
		"lists no signs":          outcomes,
		"misreads amounts":        outcomes,
	} {
		synctest.Test(t, func(t *testing.T) {
			subject := railtest.Subject{
				Rail: &fileRail{fake: fake{bug: bug}}, Amount: amount, Hub: &railtest.Hub{Carry: carry},
				Paid: contract.Party{ID: "paid"}, Rejected: contract.Party{ID: "rejected"},
			}
			var failures []string
			for _, check := range railtest.Checks() {
				if strings.Contains(check.Name, "submission") && check.Run(t.Context(), subject).State == railtest.Failed {
					failures = append(failures, check.Name)
				}
			}
			if !slices.Equal(failures, want) {
				t.Errorf("a rail that %q fails %q, want %q", bug, failures, want)
			}
		})
	}
}
