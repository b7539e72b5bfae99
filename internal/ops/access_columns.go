package ops

import (
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// accessColumns are what the rules of access read. Those never search a payment's facts, which PostgreSQL has packed, and which include
// a caller's metadata.
type accessColumns struct{ createdBy, failureSource string }

// The values of the column failure_source. It is empty for any other failure, and without one.
const (
	failedByHook  = "hook"
	failedAtPayee = "payee"
)

// The column failure_state is the state for which failure_source was written. During a rolling upgrade, a node of data format 9 writes
// some rows without these columns. Until the next node starts and migrates such a row, its failure is hidden from the payee, and it is a
// candidate for every creator.
const (
	isFailedByHook  = "(failure_source = '" + failedByHook + "' OR failure_state <> state)"
	isFailedAtPayee = "failure_source = '" + failedAtPayee + "' AND failure_state = state"
	// mayBeOfCreator only narrows the rows, so the caller compares the creator again.
	mayBeOfCreator = "(created_by = ? OR created_by = '' AND " + lacksAccessColumns + ")"
)

// accessOf returns the columns of a payment with a status.
func accessOf(p *payment.Payment, status contract.Status) accessColumns {
	c := accessColumns{createdBy: p.Terms.CreatedBy}
	switch {
	case p.Failure != nil && p.Failure.ByHook:
		c.failureSource = failedByHook
	case status.State != contract.Aborted && status.State != contract.InDoubt:
	case status.Step == contract.VarPayeeLookup, status.Step == contract.VarCredit:
		c.failureSource = failedAtPayee
	}
	return c
}

// ofCreator narrows the rows to those that may be a creator's.
func (c *paymentCondition) ofCreator(creator string) {
	c.where(mayBeOfCreator, creator)
	c.lookups = append(c.lookups, prefixLookup(maxSelective, []string{creator, ""}, "created_by"))
}
