package payroll

import (
	"errors"
	"fmt"

	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/hub/internal/orders/intake"
)

// Besides the errors of this file, [Service.Accept] returns an [*intake.UnsupportedError] if the tenant has no flow for transfers, and
// the errors of [batch.Submit]. Drafts and retries report invalid rows as a [batch.InvalidError].

var (
	// ErrBusy means that the context has ended while other files had all slots.
	ErrBusy = errors.New("other files are being processed")
	// ErrTooManyRows means that a file is valid but too long.
	ErrTooManyRows = fmt.Errorf("the file has more than %d payments: send them as several batches", maxRows)
)

// RequestError means that a batch is rejected as a whole, and not for any of its rows.
type RequestError struct {
	Fault intake.Fault
	Field string
	// Reason is a whole sentence.
	Reason string
}

// Error implements error.
func (e *RequestError) Error() string { return e.Reason }

// RowsError lists the validation errors of a file.
type RowsError struct {
	// Violations is not empty.
	Violations []Violation
	// Unlisted is a sentence that counts the further errors. It is empty if there are none.
	Unlisted string
}

// Error implements error.
func (e *RowsError) Error() string { return e.Violations[0].String() }

// ForbiddenError means that a row's payer is not among the accounts that the client is limited to.
type ForbiddenError struct{ Violation }

// Error implements error.
func (e *ForbiddenError) Error() string { return e.String() }

// RepeatCheckError means that a request is rejected unless it repeats an accepted one, and that this could not be checked.
// The client must repeat it.
type RepeatCheckError struct{ Cause error }

// Error implements error.
func (e *RepeatCheckError) Error() string { return e.Cause.Error() }

// Unwrap returns the cause.
func (e *RepeatCheckError) Unwrap() error { return e.Cause }

// Cell is the place of a validation error in a sheet, for a client that words the error in another language.
type Cell struct {
	Line    int    `json:"line"`
	Column  string `json:"column"`
	Missing bool   `json:"missing,omitempty"`
}

// CellsError adds their cells to the errors of a draft.
type CellsError struct {
	error
	Cells []Cell
}

// Unwrap returns the errors as sentences.
func (e *CellsError) Unwrap() error { return e.error }

// withCells adds the cells that a validation error names to the error that reports it.
func withCells(reported, validation error) error {
	invalid, listsRows := errors.AsType[*RowsError](validation)
	if !listsRows {
		return reported
	}
	located := &CellsError{error: reported}
	for _, v := range invalid.Violations {
		cell := Cell{Column: v.Field, Missing: v.Fault == intake.Missing}
		if _, err := fmt.Sscanf(v.Row, lineFormat, &cell.Line); err == nil && cell.Column != "" {
			located.Cells = append(located.Cells, cell)
		}
	}
	return located
}

// forOperator turns a validation error into the sentences that an operator reads.
func forOperator(err error) (all batch.InvalidError) {
	invalid, listsRows := errors.AsType[*RowsError](err)
	if !listsRows {
		return batch.InvalidError{err.Error()}
	}
	for _, v := range invalid.Violations {
		all = append(all, v.String())
	}
	if invalid.Unlisted != "" {
		all = append(all, invalid.Unlisted)
	}
	return all
}
