package devrail

import (
	"bytes"
	"context"
	"encoding/csv"
	"fmt"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
)

// clearingTime is how long the bank takes for a submission.
const clearingTime = 10 * time.Second

// Bank is the simulated rail that takes submissions. Its files are CSV.
type Bank struct{}

// Capabilities implements rail.Rail.
func (Bank) Capabilities(context.Context) (rail.Capabilities, error) {
	return rail.Capabilities{Operations: []rail.Kind{rail.Payout}, Submissions: &rail.SubmissionRules{}}, nil
}

// Send implements rail.Rail.
func (Bank) Send(context.Context, rail.Operation) rail.Result {
	return rail.Result{State: rail.NotSent, Reason: "the simulated bank takes only submissions"}
}

// Query implements rail.Rail.
func (Bank) Query(context.Context, rail.Operation) rail.Result { return rail.Result{State: rail.None} }

// Submit implements rail.Submitter.
func (b Bank) Submit(ctx context.Context, s rail.Submission) rail.SubmissionResult {
	return b.QuerySubmission(ctx, s)
}

// QuerySubmission implements rail.Submitter.
func (Bank) QuerySubmission(_ context.Context, s rail.Submission) rail.SubmissionResult {
	result := rail.SubmissionResult{Result: rail.Result{State: rail.Done}}
	for _, m := range s.Members {
		switch {
		case strings.HasSuffix(m.Party.ID, silent):
			return rail.SubmissionResult{Result: rail.Result{Reason: "the simulated bank does not respond"}}
		case strings.HasSuffix(m.Party.ID, rejected):
			result.Members = append(result.Members, rail.Push{Reference: m.Reference, Result: outcomes["rejected"]})
		}
	}
	if cleared := s.SealedAt.Add(clearingTime); time.Now().Before(cleared) {
		return rail.SubmissionResult{Result: rail.Result{State: rail.Pending, ExpectedBy: cleared}}
	}
	return result
}

var outcomes = map[string]rail.Result{
	"done":     {State: rail.Done},
	"rejected": {State: rail.Rejected, Code: contract.CodeAccountClosed, Reason: "the account at the simulated bank is closed"},
	"returned": {State: rail.Returned},
}

// WriteFile implements rail.FileExchanger.
func (Bank) WriteFile(s rail.Submission) (rail.File, error) {
	var rows [][]string
	for _, m := range s.Members {
		rows = append(rows, []string{rail.ShortReference(m.Reference), m.Amount.Decimal(), string(m.Amount.Currency)})
	}
	var content bytes.Buffer
	err := csv.NewWriter(&content).WriteAll(rows)
	return rail.File{Name: s.ID + ".csv", MediaType: "text/csv", Content: content.Bytes()}, err
}

// ReadFile implements rail.FileExchanger. Each line has a reference and an outcome.
func (Bank) ReadFile(file rail.File) ([]rail.Response, error) {
	rows, err := csv.NewReader(bytes.NewReader(file.Content)).ReadAll()
	var response rail.Response
	for i, row := range rows {
		result, known := outcomes[row[len(row)-1]]
		if len(row) != 2 || !known {
			return nil, fmt.Errorf("line %d must have a reference, and done, rejected or returned", i+1)
		}
		response.Members = append(response.Members, rail.Push{Reference: row[0], Result: result, ReturnedInFull: true})
	}
	return []rail.Response{response}, err
}
