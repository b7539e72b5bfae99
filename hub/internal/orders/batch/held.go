package batch

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/records/restored"
)

// heldBatch is a batch that waits for a decision.
type heldBatch struct {
	Start start  `json:"heldBatch"`
	Hash  []byte `json:"hash"`
	// Unclaimed, Notes and RepeatsExpired are those of its [Submission].
	Unclaimed      []string `json:"unclaimed,omitempty"`
	Notes          *Notes   `json:"fileNotes,omitempty"`
	RepeatsExpired string   `json:"repeatsExpired,omitempty"`
}

// Decision is an operator's decision on a held batch.
type Decision struct {
	Approved bool   `json:"approved"`
	By       string `json:"by"`
	// NewRowsOnly approves only the rows that are no duplicates when the batch starts.
	NewRowsOnly bool `json:"newRowsOnly,omitempty"`
	// LeaveOut has the numbers of the rows that are not paid, in ascending order.
	LeaveOut []int `json:"leaveOut,omitempty"`
	// Checked is true if a second user has approved the decision.
	Checked bool `json:"checked,omitempty"`
	// Reason is empty if the operator gave none, or if an action has it.
	Reason string `json:"reason,omitempty"`
}

// decisionRecord is a decision as it is stored.
type decisionRecord struct {
	Batch string `json:"decisionOnBatch"`
	Decision
	// Rejected is for the event of a rejection. The held batch may be on another partition.
	Rejected *start `json:"rejectedBatch,omitempty"`
}

// ErrDraft means that a draft was approved without a second user.
var ErrDraft = errors.New("an operator has prepared this batch, so a second user must approve it")

func (d Decision) hash() []byte {
	hash := strconv.AppendBool(nil, d.Approved)
	if d.Approved && d.NewRowsOnly {
		hash = []byte("new rows")
	}
	if len(d.LeaveOut) == 0 {
		return hash
	}
	sum := sha256.Sum256(fmt.Append(hash, d.LeaveOut))
	return sum[:]
}

// LeavesOut reports whether the decision names a row as one that is not paid.
func (d Decision) LeavesOut(row int) bool {
	_, found := slices.BinarySearch(d.LeaveOut, row)
	return found
}

// Pays reports whether an approval pays a row.
func (d Decision) Pays(row HeldRow) bool {
	isSkipped := row.SucceededLate || row.Duplicate && d.NewRowsOnly
	return !isSkipped && !d.LeavesOut(row.Row)
}

// On returns the decision as it applies to an order. Only two operators may have a retry repeat another file's row.
func (d Decision) On(order contract.BatchOrder) Decision {
	d.NewRowsOnly = d.NewRowsOnly || order.Retry != nil && !order.Draft
	return d
}

// DecisionOn returns the decision on a batch. It is the zero value if there is none.
func DecisionOn(ctx context.Context, engine Engine, tenant, id string) (d Decision, err error) {
	_, err = read(ctx, engine, decisionKey(tenant, id), &d)
	return d, err
}

func batchKey(tenant, id string) sdk.OnceKey {
	return sdk.OnceKey{Tenant: tenant, API: apiBatch, Key: id}
}

func heldKey(tenant, id string) sdk.OnceKey {
	return sdk.OnceKey{Tenant: tenant, API: apiHeld, Key: id}
}

func decisionKey(tenant, id string) sdk.OnceKey {
	return sdk.OnceKey{Tenant: tenant, API: apiDecision, Key: id}
}

// Decide records the decision on a held batch, and starts the batch if it is approved. The first decision is final: another one fails
// with sdk.ErrKeyReused. It returns sdk.ErrNotFound if the batch was never held, and an [sdk.Busy] if the batch cannot start yet.
// It may be repeated.
func Decide(ctx context.Context, engine Engine, tenant, id string, decision Decision) error {
	held, err := readHeld(ctx, engine, tenant, id)
	if err != nil {
		return err
	}
	started, err := read(ctx, engine, batchKey(tenant, id), &start{})
	if err != nil {
		return err
	}
	if started && !decision.Approved {
		return sdk.ErrKeyReused
	}
	starts := decision.Approved && !started
	if starts && held.Start.Batch.Draft && !decision.Checked {
		return ErrDraft
	}
	decision = decision.On(held.Start.Batch)
	if starts { // it may have been rejected after a backup
		if err := restored.Check(ctx, engine, time.UnixMilli(held.Start.Batch.TakenAt)); err != nil {
			return err
		}
	}
	record := decisionRecord{Batch: id, Decision: decision}
	if !decision.Approved {
		record.Rejected = &held.Start
	}
	_, err = store(ctx, engine, decisionKey(tenant, id), decision.hash(), record)
	if err == nil && !decision.Approved {
		return endApprovals(ctx, engine, tenant, id)
	}
	if err != nil || !starts {
		return err
	}
	return beginApproved(ctx, engine, held, decision)
}

// beginApproved compares the rows again, because other batches may have paid or failed some of them since the upload.
func beginApproved(ctx context.Context, engine Engine, held heldBatch, decision Decision) error {
	s := held.Start
	decided, err := engine.Lookup(ctx, decisionKey(s.Tenant, s.Batch.ID))
	if err != nil {
		return err
	}
	own := claim{Batch: s.Batch.ID, File: s.Batch.File, Payments: s.Batch.Payments, Approved: true, Retry: s.Batch.Retry}
	others, err := announce(ctx, engine, s.Tenant, own, daysOf(s.Batch, dayOf(decided.CreatedAt.UnixMilli()))...)
	if err != nil {
		return err
	}
	if decision.NewRowsOnly || s.Batch.Retry != nil || len(decision.LeaveOut) > 0 {
		if s.Batch, err = approvedPart(ctx, engine, held, others, decision); err != nil {
			return err
		}
		s.DuplicateRows = s.Batch.Submitted.Payments - s.Batch.Payments - len(decision.LeaveOut)
	}
	_, err = begin(ctx, engine, s, held.Hash)
	return err
}

// approvedPart stores the rows that a decision pays as a file of their own, and returns the order that pays it.
func approvedPart(ctx context.Context, engine Engine, held heldBatch, others recentBatches, d Decision) (contract.BatchOrder, error) {
	order := held.Start.Batch
	all, err := markDuplicates(ctx, engine, held, others)
	if err != nil {
		return order, err
	}
	var fresh Rows
	totals := map[money.Currency]int64{} // the whole file's totals did not overflow
	for _, row := range all {
		if !d.Pays(row) {
			continue
		}
		amount := AmountOf(row.BatchRow)
		totals[amount.Currency] += amount.Minor
		fresh.addNumbered(row.BatchRow)
	}
	order.Submitted = &contract.BatchFile{File: order.File, Payments: order.Payments, Amounts: order.Amounts}
	order.File, order.Payments, order.Amounts = fresh.Hash(), fresh.Count(), nil
	for _, total := range order.Submitted.Amounts {
		order.Amounts = append(order.Amounts, money.Amount{Minor: totals[total.Currency], Currency: total.Currency})
	}
	return order, keep(ctx, engine, held.Start.Tenant, order, &fresh)
}

func readHeld(ctx context.Context, engine Engine, tenant, id string) (held heldBatch, err error) {
	found, err := read(ctx, engine, heldKey(tenant, id), &held)
	if err == nil && !found {
		err = sdk.ErrNotFound
	}
	return held, err
}

// findHeld summarises a batch that was held and has not started; sdk.ErrNotFound if there is none.
func findHeld(ctx context.Context, engine Engine, tenant, id string) (Summary, error) {
	held, err := readHeld(ctx, engine, tenant, id)
	if err != nil {
		return Summary{}, err
	}
	var decision Decision
	decided, err := read(ctx, engine, decisionKey(tenant, id), &decision)
	if err != nil {
		return Summary{}, err
	}
	status := Held // also if the approval was interrupted before the start: the operator saw an error and repeats it
	if decided && !decision.Approved {
		status = Cancelled
	}
	return held.Start.summarize(nil, status)
}

// errUploading delays an approval. An upload that was interrupted pays nothing, so its rows must not be skipped.
var errUploading = errors.New("another file with some of the same rows is being uploaded")
