package batch

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/records/restored"
)

// ErrNotRetryable means that a row has not failed, or was retried before.
var ErrNotRetryable = errors.New("only a failed or returned row can be retried, and only once")

// InvalidError lists the validation errors of a file or of corrections.
type InvalidError []string

// Error implements error.
func (e InvalidError) Error() string { return strings.Join(e, "; ") }

// Correction selects a failed row, and may change its payee. An empty field keeps the row's value.
type Correction struct {
	Row       int    `json:"row"`
	PayeeType string `json:"payeeType,omitempty"`
	PayeeID   string `json:"payeeId,omitempty"`
	PayeeFSP  string `json:"payeeDfspId,omitempty"`
	PayeeName string `json:"payeeName,omitempty"`
	BankCode  string `json:"bankCode,omitempty"`
	// Address replaces the payee's whole address.
	Address contract.Address `json:"address,omitzero"`
}

// Retry is a request to pay failed rows again.
type Retry struct {
	Tenant string
	// Of is the batch in which the rows have failed.
	Of string
	// Order has what the request says: CorrelationID, Checksum, TakenAt, CreatedBy, CallbackURL and Draft.
	Order contract.BatchOrder
	// Rows is empty for all void rows that were not retried before.
	Rows []Correction
	// Unclaimed is as in [Submission].
	Unclaimed []string
	// Disputed is as in [MarkDisputed].
	Disputed map[string]bool
}

// Corrector applies corrections to rows, then validates and routes them. It returns the rows with their totals.
type Corrector func(rows []contract.BatchRow, corrections map[int]Correction) ([]contract.BatchRow, []money.Amount, error)

// HoldRetry stores failed rows as a held batch, which [Decide] starts, and returns its id. A repeated request gets the same id, and
// another request with its key gets sdk.ErrKeyReused.
func HoldRetry(ctx context.Context, engine Engine, r Retry, correct Corrector) (id string, created bool, err error) {
	for {
		earlier, err := readRetries(ctx, engine, r.Tenant, r.Of)
		if err != nil {
			return "", false, err
		}
		for _, o := range earlier.orders {
			if o.CorrelationID != r.Order.CorrelationID || o.Draft != r.Order.Draft {
				continue
			}
			if o.Checksum != r.Order.Checksum {
				return "", false, sdk.ErrKeyReused
			}
			return o.ID, created, nil
		}
		// If another request has taken the number, the next round reads which rows are left.
		created, err = r.holdNext(ctx, engine, earlier, correct)
		if err != nil {
			return "", false, err
		}
	}
}

func (r Retry) holdNext(ctx context.Context, engine Engine, earlier retries, correct Corrector) (created bool, err error) {
	original, failed, err := readFailed(ctx, engine, r.Tenant, r.Of, earlier)
	if err != nil {
		return false, err
	}
	order := r.orderAfter(original, earlier.nextID(r.Tenant, r.Of))
	if err := restored.Check(ctx, engine, time.UnixMilli(original.TakenAt)); err != nil { // a backup lacks the later retries
		return false, err
	}
	MarkDisputed(failed, r.Disputed)
	chosen, corrections, err := r.choose(failed)
	if err != nil {
		return false, err
	}
	// The risk of an earlier attempt stays with its row.
	order.Retry.Risks = slices.DeleteFunc(order.Retry.Risks, func(risk contract.BatchRisk) bool {
		_, isChosen := slices.BinarySearchFunc(chosen, risk.Row, byRowNumber)
		return !isChosen
	})
	if err := r.addEarlierRisks(ctx, engine, original, chosen, order.Retry); err != nil {
		return false, err
	}
	var selected []contract.BatchRow
	for _, row := range chosen {
		if row.routed { // The retry takes today's route, because that rail may be gone.
			row.PayeeTenant = ""
		}
		selected = append(selected, row.BatchRow)
		if risks[outcome(row.Outcome)] != "" {
			order.Retry.Risks = append(order.Retry.Risks, contract.BatchRisk{Row: row.Row, Attempt: row.TransactionID, Outcome: row.Outcome})
		}
	}
	if selected, order.Amounts, err = correct(selected, corrections); err != nil {
		return false, err
	}
	var rows Rows
	for _, row := range selected {
		rows.addNumbered(row)
	}
	order.File, order.Payments = rows.Hash(), rows.Count()
	if err := keep(ctx, engine, r.Tenant, order, &rows); err != nil {
		return false, err
	}
	held := heldBatch{Start: newStart(r.Tenant, order), Hash: RequestHash(order), Unclaimed: r.Unclaimed}
	created, err = store(ctx, engine, heldKey(r.Tenant, order.ID), held.Hash, held)
	if errors.Is(err, sdk.ErrKeyReused) {
		return false, nil
	}
	return created, err
}

// addEarlierRisks adds the attempts before the last one that have become unconfirmed since. A row would wait for those until it expires.
func (r Retry) addEarlierRisks(
	ctx context.Context, engine Engine, original contract.BatchOrder, rows []FailedRow, retry *contract.BatchRetry,
) error {
	if len(r.Rows) == 0 && !r.Order.Draft { // One such row must not stop the others.
		return nil
	}
	for _, row := range rows {
		for _, id := range EarlierAttempts(r.Tenant, original, row.Row) {
			found, err := obstacle(ctx, engine, r.Tenant, retry, []string{id})
			switch {
			case err != nil:
				return err
			case found != outcomeUnconfirmed:
			case !r.Order.Draft:
				return needsApprover(row.Row, found)
			default:
				retry.Risks = slices.DeleteFunc(retry.Risks, func(risk contract.BatchRisk) bool { return risk.Attempt == id })
				retry.Risks = append(retry.Risks, contract.BatchRisk{Row: row.Row, Attempt: id, Outcome: string(found)})
			}
		}
	}
	return nil
}

func needsApprover(row int, risk outcome) error {
	return fmt.Errorf("row %d needs an operator's retry with an approver, because %s: %w", row, risks[risk], ErrNotRetryable)
}

func (r Retry) orderAfter(original contract.BatchOrder, id string) contract.BatchOrder {
	order := r.Order
	order.ID, order.FileName, order.Purpose = id, original.FileName, original.Purpose
	order.Institution, order.Program, order.Labels = original.Institution, original.Program, original.Labels
	order.Retry = &contract.BatchRetry{Since: original.TakenAt}
	if original.Retry != nil {
		*order.Retry = *original.Retry
	}
	order.Retry.Risks = slices.Clone(order.Retry.Risks)
	order.Retry.Of = append(slices.Clone(order.Retry.Of), original.ID)
	return order
}

func byRowNumber(row FailedRow, number int) int { return row.Row - number }

// choose returns the rows that the request is for, in the order of the file.
func (r Retry) choose(failed []FailedRow) (rows []FailedRow, corrections map[int]Correction, err error) {
	corrections = map[int]Correction{}
	for _, c := range r.Rows {
		i, found := slices.BinarySearchFunc(failed, c.Row, byRowNumber)
		switch _, twice := corrections[c.Row]; {
		case twice:
			return nil, nil, InvalidError{fmt.Sprintf("row %d is listed twice", c.Row)}
		case !found:
			return nil, nil, fmt.Errorf("row %d has not failed: %w", c.Row, ErrNotRetryable)
		case failed[i].RetriedBy != "":
			return nil, nil, fmt.Errorf("the batch %s retries row %d: %w", failed[i].RetriedBy, c.Row, ErrNotRetryable)
		case risks[outcome(failed[i].Outcome)] != "" && !r.Order.Draft:
			return nil, nil, needsApprover(c.Row, outcome(failed[i].Outcome))
		}
		corrections[c.Row] = c
	}
	var unnamed []int
	for _, row := range failed {
		_, named := corrections[row.Row]
		switch {
		case named:
			rows = append(rows, row)
		case len(r.Rows) > 0, row.RetriedBy != "":
		case outcome(row.Outcome) == outcomeVoid:
			rows = append(rows, row)
		default:
			unnamed = append(unnamed, row.Row)
		}
	}
	if len(rows) == 0 && len(unnamed) > 0 {
		return nil, nil, fmt.Errorf("row %d was returned, or its rejection is not confirmed, so a retry must name it: %w",
			unnamed[0], ErrNotRetryable)
	}
	if len(rows) == 0 {
		return nil, nil, fmt.Errorf("no row is left to retry: %w", ErrNotRetryable)
	}
	return rows, corrections, nil
}

// fileOf returns the id of the batch that first had the rows of an order.
func fileOf(order contract.BatchOrder) string {
	if order.Retry != nil {
		return order.Retry.Of[0]
	}
	return order.ID
}
