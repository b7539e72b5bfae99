package ops

import (
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// Rules of access read columns, and never search a payment's facts. PostgreSQL has those packed, and they include a caller's metadata.

// The values of the column failure_source. It is empty for any other failure, and without one.
const (
	failedByHook  = "hook"
	failedAtPayee = "payee"
)

// hasFailureSource selects the rows whose failure_source is valid. failure_state is the state for which it was written, because a node
// of an earlier release changes a row without these columns. A row without legs has neither.
const hasFailureSource = "failure_state = state"

// The conditions on what has failed a payment.
const (
	isFailedByHook  = "CASE WHEN " + hasFailureSource + " THEN failure_source = '" + failedByHook + "' ELSE " + factsFailedByHook + " END"
	isFailedAtPayee = "CASE WHEN " + hasFailureSource + " THEN failure_source = '" + failedAtPayee + "' ELSE " + factsFailedAtPayee + " END"
)

// failureSource returns the column failure_source of a payment with a status.
func failureSource(p *payment.Payment, status contract.Status) string {
	switch {
	case rejectedByHook(p):
		return failedByHook
	case status.State != contract.Aborted && status.State != contract.InDoubt:
		return ""
	case status.Step == contract.VarPayeeLookup, status.Step == contract.VarCredit:
		return failedAtPayee
	}
	return ""
}

func rejectedByHook(p *payment.Payment) bool { return p.Failure != nil && p.Failure.ByHook }
