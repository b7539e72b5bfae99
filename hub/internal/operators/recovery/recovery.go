// Package recovery brings what happened after a backup into a restored engine, and then ends the wait of package restored.
//
// Its source is an operations store from before the restore. A payment that the engine lacks is recreated under its idempotency key, with
// a flow that ends at once, so only the settlement runs. Each payment then gets its recorded legs and operations as a signal, and the
// executor queries the places before it acts. Every step is idempotent, so a run can be repeated.
package recovery

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
)

const (
	// margin covers the partitions' different checkpoint times, and clock skew. A payment that the backup has is left as it is.
	margin = 10 * time.Minute
	// pageSize payments are recovered concurrently.
	pageSize    = 64
	callTimeout = 30 * time.Second
)

// Report is the outcome of a run.
type Report struct {
	// Recreated payments were missing in the engine, Updated ones were behind their record, and Unchanged ones needed nothing.
	Recreated int `json:"recreated"`
	Updated   int `json:"updated"`
	Unchanged int `json:"unchanged"`
	// Reservations counts the refunds that were reserved again.
	Reservations int `json:"reservations"`
	// Released are the payments and requests that may have moved money, and whose records are too little to bring them back.
	Released []Item `json:"released"`
	// Failed are the payments with legs that could not be recovered.
	Failed []Item `json:"failed"`
	// Stopped are the recreated payments that had not paid yet. Unless a place shows that they have, they end with LOST_IN_RESTORE.
	Stopped []Item `json:"stopped,omitempty"`
	// Batches were recreated, and LostBatches could not be.
	Batches     int    `json:"batches"`
	LostBatches []Item `json:"lostBatches,omitempty"`
	// LostAgreements were opened after the backup. Only their callers can open them again, so they do not fail the recovery.
	LostAgreements []Item `json:"lostAgreements,omitempty"`
	// Decisions counts the DMN files that were deployed again. LostModels must be deployed before the restored work continues.
	Decisions  int    `json:"decisions"`
	LostModels []Item `json:"lostModels,omitempty"`
	// Cancelled counts the instances that were cancelled again, and Pauses the rails that were paused after the backup.
	Cancelled int `json:"cancelled"`
	Pauses    int `json:"pauses"`
	// Ended is true if the restored work continues.
	Ended bool `json:"ended"`
}

// String has the counts.
func (r Report) String() string {
	next := "the restored work still waits"
	if r.Ended {
		next = "the restored work continues"
	}
	const format = "payments: %d recreated, %d updated, %d unchanged; refunds reserved again: %d; " +
		"batches recreated: %d; instances cancelled again: %d; rails paused: %d; DMN files deployed again: %d; %s"
	return fmt.Sprintf(format, r.Recreated, r.Updated, r.Unchanged, r.Reservations, r.Batches, r.Cancelled, r.Pauses, r.Decisions, next)
}

// NotRecovered lists all that needs an operator.
func (r Report) NotRecovered() []Item {
	return slices.Concat(r.LostModels, r.Failed, r.Released, r.LostBatches)
}

// Item is a payment that needs an operator, with its recorded state.
type Item struct {
	TransactionID string `json:"transactionId"`
	Tenant        string `json:"tenantId"`
	CorrelationID string `json:"clientCorrelationId"`
	Amount        string `json:"amount"`
	Currency      string `json:"currency"`
	State         string `json:"state"`
	Error         string `json:"error,omitempty"`
	// Batch is set if the payment is a row of one.
	Batch string `json:"batchId,omitempty"`
}

// StoppedLine describes an item of [Report.Stopped] to an operator.
func (i Item) StoppedLine() string {
	line := i.TransactionID + " was not recorded as paid: unless a place shows that it was, it ends with LOST_IN_RESTORE"
	if i.Batch != "" {
		line += ", and payhub batch retry " + i.Batch + " pays it"
	}
	return line
}

// LostAgreementLine describes an item of [Report.LostAgreements] to an operator.
func (i Item) LostAgreementLine() string {
	return fmt.Sprintf("the agreement %s of %s (%s) is lost: %s", i.TransactionID, i.Tenant, i.State, i.Error)
}

func itemOf(t ops.Transfer, err error) Item {
	item := Item{
		TransactionID: t.TransactionID, Tenant: payment.Terms{Tenant: t.Tenant, PayeeTenant: t.PayeeTenant}.Owner(),
		CorrelationID: t.CorrelationID, Amount: t.Amount, Currency: t.Currency, State: t.State, Batch: t.Details.BatchID,
	}
	if err != nil {
		item.Error = err.Error()
	}
	return item
}

// OpenStore opens a store that must have records. A mistyped address would otherwise look like a recovery with nothing to do.
func OpenStore(ctx context.Context, address string) (*ops.Store, error) {
	if !strings.Contains(address, "://") {
		if _, err := os.Stat(address); err != nil {
			return nil, err
		}
	}
	store, err := ops.Open(ctx, address)
	if err != nil {
		return nil, err
	}
	partitions, err := store.Partitions(ctx)
	if err == nil && len(partitions) == 0 {
		err = errors.New("the operations store has no records")
	}
	if err != nil {
		return nil, errors.Join(err, store.Close())
	}
	return store, nil
}

// Since returns the time from which a restore is recovered: that of its backup, or an earlier one that an operator gave.
func Since(restore restored.Restore, given time.Time) time.Time {
	if given.IsZero() || !restore.BackupAt.IsZero() && restore.BackupAt.Before(given) {
		return restore.BackupAt.UTC()
	}
	return given
}

// sinceOf moves the start of a recovery back to the end of the old store. That is earlier if a second restore has come before the
// recovery of the first.
func sinceOf(ctx context.Context, old *ops.Store, since time.Time) (time.Time, error) {
	partitions, err := old.Partitions(ctx)
	var end int64
	for _, p := range partitions {
		end = max(end, p.Timestamp)
	}
	if end > 0 && end < since.UnixMilli() {
		since = time.UnixMilli(end)
	}
	return since, err
}

// run is one recovery.
type run struct {
	Report
	engine    *sdk.Client
	old       *ops.Store
	restore   restored.Restore
	recoverer Recoverer
	since     time.Time
	cancelled atomic.Int64

	// These payments wait for their batches to be back.
	changedRows, refunded []contract.EndedPayment
}

// Run recovers what changed in an old store after a backup was taken. The restored work continues unless a payment has failed, because
// that one may have been stopped or refunded, or unless a model is lost, because that may have had a check. wrap may be nil.
func Run(ctx context.Context, engine *sdk.Client, old *ops.Store, backupTime time.Time, wrap Wrapper) (_ Report, err error) {
	r := &run{Report: Report{Released: []Item{}, Failed: []Item{}}, engine: engine, old: old}
	if r.restore, err = restored.Last(ctx, engine); err != nil {
		return r.Report, err
	}
	if r.restore.OtherLog.Active {
		return r.Report, restored.ErrOtherLog
	}
	if r.since, err = sinceOf(ctx, old, Since(r.restore, backupTime)); err != nil {
		return r.Report, err
	}
	if r.recoverer = (replayer{r}); wrap != nil {
		r.recoverer = wrap(r.recoverer, Session{Engine: engine, Old: old, Since: r.since, Cancel: r.cancel})
	}
	// A payment gets its recorded operations before it is cancelled, and a batch starts after its payments are back.
	steps := []func(context.Context) error{
		r.checkStore, r.recoverModels, r.recoverSettings, r.recoverKeys, r.recoverWebhooks,
		r.recoverPayments, r.recoverCancellations, r.recoverRefusals, r.recoverBatchRecords, r.recoverBatches, r.recoverPauses,
		r.recoverAgreements, r.recoverRowMarks, r.recoverExceptions, r.recoverCallbacks,
	}
	for _, step := range steps {
		if err = step(ctx); err != nil {
			break
		}
	}
	r.Cancelled = int(r.cancelled.Load())
	if err == nil && len(r.Failed)+len(r.LostModels) == 0 {
		err = restored.End(ctx, engine)
		r.Ended = err == nil
	}
	return r.Report, err
}

// checkStore rejects the restored cluster's own store, which would look like a recovery with nothing to do. The old cluster may have
// outlived the restore in a drill, so a later record alone proves nothing.
func (r *run) checkStore(ctx context.Context) error {
	if r.restore.At.IsZero() {
		return nil
	}
	filter := ops.InstanceFilter{Started: ops.Period{From: r.restore.At.UnixMilli() + 1}}
	newer, err := r.old.Instances(ctx, filter, ops.Page{})
	for _, i := range newer.Items {
		view, err := r.engine.LookupInstance(ctx, i.Key)
		if err != nil && !errors.Is(err, sdk.ErrNotFound) {
			return err
		}
		if view.CreatedAt.UnixMilli() == i.StartedAt {
			return errors.New("this is the store of the restored cluster, and not the one from before the restore")
		}
	}
	return err
}

// period is the time whose records the backup may lack.
func (r *run) period() ops.Period { return ops.Period{From: r.since.Add(-margin).UnixMilli()} }

// variablesOf returns the root variables that an instance had in the old cluster.
func (r *run) variablesOf(ctx context.Context, i ops.Instance) (map[string]json.RawMessage, error) {
	variables := map[string]json.RawMessage{}
	return variables, eachItem(ctx, r.old.Variables, ops.VariableFilter{InstanceKey: i.Key, ScopeKey: i.Key}, func(v ops.Variable) error {
		variables[v.Name] = v.Value
		return nil
	})
}

// eachItem visits all pages of a list.
func eachItem[F, T any](
	ctx context.Context, list func(context.Context, F, ops.Page) (ops.List[T], error), filter F, visit func(T) error,
) error {
	for page := (ops.Page{Limit: pageSize}); ; {
		found, err := list(ctx, filter, page)
		if err != nil {
			return err
		}
		for _, item := range found.Items {
			if err := visit(item); err != nil {
				return err
			}
		}
		if page.After = found.Next; page.After == "" {
			return nil
		}
	}
}
