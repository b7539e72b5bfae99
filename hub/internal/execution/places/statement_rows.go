package places

import (
	"fmt"

	"github.com/payhub/payhub/internal/payment/rowmatch"
)

// StatementRows is what a rail's settings declare about the rows of its statements.
type StatementRows struct {
	// WithinDays is how many banking days after its execution a payment's row may come.
	WithinDays int
	// ReferenceLength is how many characters of a short reference the provider keeps; 0 is all.
	ReferenceLength int
}

// Validate names the setting that is out of range.
func (r StatementRows) Validate() error {
	const maxDays, maxLength = 10, 34
	if r.WithinDays < 0 || r.WithinDays > maxDays {
		return fmt.Errorf("statementRows.withinDays must be between 0 and %d, not %d", maxDays, r.WithinDays)
	}
	if r.ReferenceLength != 0 && (r.ReferenceLength < rowmatch.MinCutLength || r.ReferenceLength > maxLength) {
		return fmt.Errorf("statementRows.referenceLength must be between %d and %d, not %d", rowmatch.MinCutLength, maxLength, r.ReferenceLength)
	}
	return nil
}
