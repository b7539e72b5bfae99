package http

import (
	"errors"
	"fmt"
	"slices"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/rail/internal/scalar"
)

// reading is the contract's Reading: what an adapter has found in an uploaded file.
type reading struct {
	Unreadable string       `json:"unreadable"`
	Results    []fileResult `json:"results"`
	Movements  []entry      `json:"movements"`
}

// responses returns nothing if any part is invalid, because that part may reject a member that another one calls paid.
func (r reading) responses() (all []rail.Response, _ error) {
	switch {
	case r.Unreadable != "":
		return nil, fmt.Errorf("%.400s", r.Unreadable)
	case r.Results == nil && r.Movements == nil: // the response of a catch-all route is not an empty file
		return nil, errors.New("the adapter's response has neither results nor movements")
	}
	for i, result := range r.Results {
		response, err := result.parse()
		if err != nil {
			return nil, fmt.Errorf("result %d of the adapter's response is invalid: %w", i+1, err)
		}
		all = append(all, response)
	}
	entries := rail.Response{Booked: true}
	for i, e := range r.Movements {
		if err := e.addTo(&entries); err != nil {
			return nil, fmt.Errorf("movement %d of the adapter's response is invalid: %w", i+1, err)
		}
	}
	if len(r.Movements) > 0 {
		all = append(all, entries)
	}
	return all, nil
}

// fileResult is a SubmissionResult with the id of its submission, or only members.
type fileResult struct {
	Submission string `json:"submission"`
	submissionOutcome
}

var statesOfWhole = []rail.State{rail.Done, rail.Rejected, rail.Pending, rail.Mismatch}

func (f fileResult) parse() (rail.Response, error) {
	response := rail.Response{Submission: f.Submission}
	response.Duplicate = f.Duplicate
	if f.Submission != "" {
		response.Result = f.outcome.result()
	}
	switch {
	case f.Submission == "" && (f.State != "" || f.Duplicate):
		return response, errors.New("it has a state, and names no submission")
	case f.Submission != "" && response.Result.State == rail.Unknown:
		return response, errors.New(response.Result.Reason)
	case f.Submission != "" && !slices.Contains(statesOfWhole, response.Result.State):
		return response, fmt.Errorf("a file cannot give the state %s to a submission", f.State)
	}
	for i, m := range f.Members {
		push, err := m.parse()
		if err == nil && m.State == "" {
			err = errors.New("it has no state")
		}
		if err != nil {
			return response, fmt.Errorf("member %d: %w", i+1, err)
		}
		response.Members = append(response.Members, push)
	}
	return response, nil
}

// entry is a movement in a file.
type entry struct {
	movement
	Submission, Payee scalar.Text
}

var movementKinds = []rail.MovementKind{
	rail.MovementPayment, rail.MovementReversal, rail.MovementCharge, rail.MovementInterest, rail.MovementTransfer,
}

// addTo adds what an entry of a statement says about payouts. The reconciliation reports every other entry.
func (e entry) addTo(entries *rail.Response) error {
	m, err := e.parse()
	if err != nil {
		return err
	}
	m.Submission, m.Payee = string(e.Submission), string(e.Payee)
	isDebit := m.Kind == rail.MovementPayment && m.Amount.Minor < 0
	switch {
	case !slices.Contains(movementKinds, m.Kind):
		return fmt.Errorf("the contract does not list the kind %.32q", m.Kind)
	case m.Submission != "" && m.Reference != "":
		return errors.New("it has both submission and reference")
	case isDebit && m.Submission != "":
		entries.Movements = append(entries.Movements, m)
	case isDebit:
		done := rail.Result{State: rail.Done, ProviderReference: m.ProviderReference}
		push := rail.Push{Reference: m.Reference, Result: done, Amount: new(m.Amount.Neg()), Payee: m.Payee}
		entries.Members = append(entries.Members, push)
		return push.Validate()
	case !m.Amount.IsPositive():
	case m.Kind == rail.MovementPayment && m.Reference != "": // It may cancel the debit of a rejected member.
		entries.Movements = append(entries.Movements, m)
	case m.Kind == rail.MovementReversal && m.Original != "":
		returned := rail.Result{State: rail.Returned, Return: &rail.Return{ID: m.ProviderReference, Amount: m.Amount}}
		push := rail.Push{Reference: m.Original, Result: returned}
		m.Reference = m.Original
		entries.Members, entries.Movements = append(entries.Members, push), append(entries.Movements, m)
		return push.Validate()
	}
	return nil
}
