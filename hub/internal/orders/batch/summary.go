package batch

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// plus adds a sum to others, which stay in the order of states and currencies.
func plus(sums []contract.BatchSum, s contract.BatchSum) ([]contract.BatchSum, error) {
	i, found := slices.BinarySearchFunc(sums, s, func(a, b contract.BatchSum) int {
		return cmp.Or(cmp.Compare(a.State, b.State), cmp.Compare(a.Amount.Currency, b.Amount.Currency))
	})
	if !found {
		return slices.Insert(sums, i, s), nil
	}
	amount, err := sums[i].Amount.Add(s.Amount)
	if err != nil {
		return nil, err
	}
	sums[i].Amount = amount
	sums[i].Payments += s.Payments
	return sums, nil
}

// Add adds up sums of the same state and currency, which of picks from anything.
func Add[T any](all []T, of func(T) contract.BatchSum) (sums []contract.BatchSum, err error) {
	for _, one := range all {
		if sums, err = plus(sums, of(one)); err != nil {
			return nil, err
		}
	}
	return sums, nil
}

// The states of a batch.
const (
	InProgress = "IN_PROGRESS"
	Completed  = "COMPLETED" // every payment has ended
	Cancelled  = "CANCELLED" // it was cancelled or rejected, and the rows that had started have ended
	Held       = "HELD"      // a draft or a possible duplicate that waits for an operator's decision
)

// Summary is how far a batch is, with the fields of Payment Hub EE's batches.
type Summary struct {
	BatchID       string `json:"batchId"`
	RequestID     string `json:"requestId"` // the caller's own id, under the two names that it has there
	CorrelationID string `json:"correlationId"`
	Status        string `json:"status"`
	File          string `json:"file"`
	Purpose       string `json:"purpose"`
	Institution   string `json:"registeringInstitutionId"`
	Program       string `json:"programId"`
	PayerFSP      string `json:"payerFsp"`
	CreatedAt     int64  `json:"createdAt"` // ms since 1970 UTC
	// PossibleDuplicateOf is the id of a recent batch with some of the same rows. DuplicateRows counts those and the file's own copies.
	PossibleDuplicateOf string `json:"possibleDuplicateOf,omitempty"`
	DuplicateRows       int    `json:"duplicateRows,omitempty"`
	// ExecuteAt, Draft and CreatedBy are as in [contract.BatchOrder]. RetryOf is the batch in which the rows have failed.
	ExecuteAt int64  `json:"executeAt,omitempty"`
	Draft     bool   `json:"draft,omitempty"`
	CreatedBy string `json:"createdBy,omitempty"`
	RetryOf   string `json:"retryOf,omitempty"`
	// RowsAtRisk counts the rows of a retry whose payees may get more than is owed; see [HeldRow.Risk].
	RowsAtRisk int `json:"rowsAtRisk,omitempty"`

	Counts
	Sums
	// Amounts are the sums in each currency; those beside them are there when the file has one currency.
	Amounts []Sums `json:"amounts"`
}

// Counts are numbers of payments. Total is the sum of the others.
type Counts struct {
	Total      int `json:"total"`
	Successful int `json:"successful"`
	Failed     int `json:"failed"`
	InDoubt    int `json:"inDoubt"`           // a policy or a person has to find out
	Ongoing    int `json:"ongoing"`           // on their way, or not started yet
	Cancelled  int `json:"cancelled"`         // never to be started
	Skipped    int `json:"skipped,omitempty"` // duplicates that the approver has left out
	// Returned counts those of the successful payments that their rail has given back, in whole or part.
	Returned int `json:"returned,omitempty"`
	// Refunded counts those that their payee has refunded, in whole or part.
	Refunded int `json:"refunded,omitempty"`
	// Blocked counts those of the ongoing payments that cannot start, because 1,000 earlier ones wait for their place or an operator.
	Blocked int `json:"blocked,omitempty"`
	// NotStopped counts the payments of a cancelled batch that are paid or may still be: the successful, in doubt and ongoing ones.
	NotStopped int `json:"notStopped,omitempty"`

	SuccessPercentage int `json:"successPercentage"` // whole ones, rounded down
	FailPercentage    int `json:"failPercentage"`
}

// Sums are amounts in one currency, as decimal text. TotalAmount is the sum of the others.
type Sums struct {
	Currency         string `json:"currency,omitempty"`
	TotalAmount      string `json:"totalAmount,omitempty"`
	SuccessfulAmount string `json:"successfulAmount,omitempty"`
	FailedAmount     string `json:"failedAmount,omitempty"`
	SkippedAmount    string `json:"skippedAmount,omitempty"`
	PendingAmount    string `json:"pendingAmount,omitempty"` // all the rest
	// ReturnedAmount is the part of SuccessfulAmount that has come back.
	ReturnedAmount string `json:"returnedAmount,omitempty"`
	// RefundedAmount is the part of SuccessfulAmount that was refunded.
	RefundedAmount string `json:"refundedAmount,omitempty"`
}

// Summarize says how far a batch is. The sums are of payments that were started, in whatever state; those that are missing from a
// batch that is not cancelled are ongoing.
func Summarize(tenant string, order contract.BatchOrder, sums []contract.BatchSum, status string) (Summary, error) {
	s := Summary{
		BatchID: order.ID, RequestID: order.CorrelationID, CorrelationID: order.CorrelationID, Status: status, File: order.FileName, Purpose: order.Purpose,
		Institution: order.Institution, Program: order.Program, PayerFSP: tenant, CreatedAt: order.TakenAt, Amounts: []Sums{},
		ExecuteAt: order.ExecuteAt, Draft: order.Draft, CreatedBy: order.CreatedBy,
	}
	if retry := order.Retry; retry != nil {
		s.RetryOf = retry.Of[len(retry.Of)-1]
		atRisk := map[int]bool{}
		for _, risk := range retry.Risks {
			atRisk[risk.Row] = true
		}
		s.RowsAtRisk = len(atRisk)
	}
	s.Counts = count(order.Payments, sums, status)
	if status == Cancelled {
		s.Status = statusAfterCancellation(s.Counts)
	}
	submitted := order.AsSubmitted()
	s.Total, s.Skipped = submitted.Payments, submitted.Payments-order.Payments
	for i, total := range order.Amounts {
		in, err := sumsIn(total, sums)
		if err != nil {
			return s, err
		}
		if s.Skipped > 0 {
			skipped, err := submitted.Amounts[i].Sub(total)
			if err != nil {
				return s, err
			}
			in.TotalAmount, in.SkippedAmount = submitted.Amounts[i].Decimal(), skipped.Decimal()
		}
		s.Amounts = append(s.Amounts, in)
	}
	if len(s.Amounts) == 1 {
		s.Sums = s.Amounts[0]
	}
	return s, nil
}

// statusAfterCancellation is CANCELLED only once the counts are final, and only if some row is not paid.
func statusAfterCancellation(c Counts) string {
	switch {
	case c.Ongoing+c.InDoubt > 0:
		return InProgress
	case c.Total > 0 && c.Successful == c.Total:
		return Completed
	}
	return Cancelled
}

func count(total int, sums []contract.BatchSum, status string) Counts {
	c, started := Counts{Total: total}, 0
	for _, sum := range sums {
		started += sum.Payments
		switch sum.State {
		case contract.Committed:
			c.Successful += sum.Payments
		case contract.Aborted:
			c.Failed += sum.Payments
		case contract.InDoubt:
			c.InDoubt += sum.Payments
		}
	}
	if status == Cancelled {
		c.Cancelled, c.NotStopped = total-started, started-c.Failed
	}
	c.Ongoing = total - c.Successful - c.Failed - c.InDoubt - c.Cancelled
	if total > 0 {
		c.SuccessPercentage, c.FailPercentage = c.Successful*100/total, c.Failed*100/total
	}
	return c
}

func sumsIn(total money.Amount, sums []contract.BatchSum) (Sums, error) {
	zero := money.Amount{Currency: total.Currency}
	successful, failed, pending := zero, zero, total
	for _, sum := range sums {
		if sum.Amount.Currency != total.Currency {
			continue
		}
		var err error
		switch sum.State {
		case contract.Committed:
			successful, err = successful.Add(sum.Amount)
		case contract.Aborted:
			failed, err = failed.Add(sum.Amount)
		default:
			continue
		}
		if err == nil {
			pending, err = pending.Sub(sum.Amount)
		}
		if err != nil {
			return Sums{}, err
		}
	}
	return Sums{
		Currency: string(total.Currency), TotalAmount: total.Decimal(),
		SuccessfulAmount: successful.Decimal(), FailedAmount: failed.Decimal(), PendingAmount: pending.Decimal(),
	}, nil
}

// Now gives the sums of a batch's payments as somebody knows them who also hears what becomes of payments after their end; empty when the batch
// is not known there.
type Now func(ctx context.Context, id string) []contract.BatchSum

// Find reads a batch at the engine, right after it was taken too. The engine has counted payments as they ended: as soon as now, which may be nil,
// knows of the end of as many, they count as they are. sdk.ErrNotFound when the tenant has none with this id.
func Find(ctx context.Context, engine Engine, now Now, tenant, id string) (Summary, error) {
	view, err := engine.Lookup(ctx, batchKey(tenant, id))
	if errors.Is(err, sdk.ErrNotFound) {
		return findHeld(ctx, engine, tenant, id)
	}
	if err != nil {
		return Summary{}, err
	}
	var v start
	if err := json.Unmarshal(view.Variables, &v); err != nil {
		return Summary{}, err
	}
	status := InProgress
	switch {
	case v.Progress.Over:
		status = Completed
	case view.Ended:
		status = Cancelled
	}
	current, err := currentSums(ctx, engine, now, v.BatchStart, view)
	if err != nil {
		return Summary{}, err
	}
	summary, err := v.summarize(current, status)
	if err != nil {
		return Summary{}, err
	}
	if status == InProgress && len(v.Progress.Open) >= mostOpen {
		summary.Blocked = v.Batch.Payments - v.Progress.Started
	}
	return withMoneyBack(ctx, engine, summary, view)
}

// currentSums returns those of now unless they lag behind the engine's.
func currentSums(ctx context.Context, engine Engine, now Now, b contract.BatchStart, view sdk.InstanceView) ([]contract.BatchSum, error) {
	sums := b.Progress.Sums
	var pending []int // of a cancelled batch; there may be too many to read for each request
	if view.Ended && !b.Progress.Over {
		open, err := uncounted(ctx, engine, b)
		if err != nil {
			return nil, err
		}
		if sums, err = withPayments(sums, open); err != nil {
			return nil, err
		}
		pending = unpackRows(b.Progress.Pending)
	}
	if now != nil {
		current := now(ctx, b.Batch.ID)
		hasOlderRows := started(current) > b.Batch.Payments // An expired batch may have had the same id.
		if !hasOlderRows && ended(current) >= ended(sums) && started(current) >= started(sums)+len(pending) {
			return current, nil
		}
	}
	payments, err := lookAtAll(ctx, engine, b, pending)
	if err != nil {
		return nil, err
	}
	if sums, err = withPayments(sums, payments); err != nil {
		return nil, err
	}
	return withChanges(ctx, engine, b, view, sums)
}

func (s start) summarize(sums []contract.BatchSum, status string) (Summary, error) {
	summary, err := Summarize(s.Tenant, s.Batch, sums, status)
	summary.PossibleDuplicateOf, summary.DuplicateRows = s.DuplicateOf, s.DuplicateRows
	return summary, err
}

func started(sums []contract.BatchSum) (payments int) {
	for _, s := range sums {
		payments += s.Payments
	}
	return payments
}

func ended(sums []contract.BatchSum) int {
	return started(slices.DeleteFunc(slices.Clone(sums), func(s contract.BatchSum) bool { return !s.State.Final() && s.State != contract.InDoubt }))
}

// withPayments adds payments that no step has counted to a copy of some sums.
func withPayments(sums []contract.BatchSum, payments []rowPayment) (_ []contract.BatchSum, err error) {
	sums = slices.Clone(sums)
	for _, seen := range payments {
		if sums, err = plus(sums, contract.BatchSum{State: seen.state, Payments: 1, Amount: seen.amount}); err != nil {
			return nil, err
		}
	}
	return sums, nil
}

// uncounted reads the open payments of a batch, and those that were started after its last complete step. It leaves out the pending ones.
func uncounted(ctx context.Context, engine Engine, b contract.BatchStart) ([]rowPayment, error) {
	open, err := lookAtAll(ctx, engine, b, b.Progress.Open)
	if err != nil {
		return nil, err
	}
	recent, err := startedSinceStep(ctx, engine, b)
	return append(open, recent...), err
}

// startedSinceStep reads the payments that were started after the last complete step. A recovery may have brought back several parts.
func startedSinceStep(ctx context.Context, engine Engine, b contract.BatchStart) (payments []rowPayment, err error) {
	for part := (b.Progress.Started + contract.BatchPart - 1) / contract.BatchPart; ; part++ {
		rows, err := RowNumbers(ctx, engine, b.Tenant, b.Batch, part)
		if err != nil {
			return nil, err
		}
		more, err := lookAtAll(ctx, engine, b, rows)
		payments = append(payments, more...)
		if err != nil || len(more) < contract.BatchPart {
			return payments, err
		}
	}
}

// lookAtAll reads the payments of those of some rows that were started.
func lookAtAll(ctx context.Context, engine Engine, b contract.BatchStart, rows []int) ([]rowPayment, error) {
	found := make([]rowPayment, len(rows))
	err := each(ctx, paymentsAtOnce, len(rows), func(ctx context.Context, i int) (err error) {
		found[i], err = look(ctx, engine, PaymentKey(b.Tenant, b.Batch.ID, rows[i]))
		if errors.Is(err, sdk.ErrNotFound) {
			return nil
		}
		return err
	})
	return slices.DeleteFunc(found, func(p rowPayment) bool { return p.state == "" }), err
}
