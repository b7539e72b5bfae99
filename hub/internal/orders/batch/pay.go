package batch

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/internal/platform/fastjson"
	"github.com/payhub/payhub/internal/platform/retry"
	"github.com/payhub/payhub/internal/platform/transient"
)

// How much of the engine batches take, so that single payments do not wait behind them.
const (
	batchesAtOnce  = 4    // of a tenant; its others take turns with them, a hundred rows each
	paymentsAtOnce = 16   // of a batch, until its width grows
	mostOpen       = 1000 // payments of a batch that no rail has accepted and that do not end; no more are started before some do
)

// stepsAtOnce is a tenant's bulkhead. It is far above batchesAtOnce, so that the tenants whose batches hang do not fill the worker.
const stepsAtOnce = 64

// maxUnpaid bounds BatchProgress.Unpaid, which each step writes again.
const maxUnpaid = 1000

// Starter starts the payment of a row once, under [PaymentKey].
type Starter interface {
	StartRow(ctx context.Context, tenant string, order contract.BatchOrder, row contract.BatchRow) error
}

type payer struct {
	engine  Engine
	starter Starter
	windows *sync.Map // *window by tenant
	now     func() time.Time
}

type (
	stepInput  = contract.Request[contract.BatchStep]
	stepAnswer = contract.Answer[contract.BatchProgress]
)

// Handler serves contract.JobBatchPay. Whatever a step does, it does once, however often it comes.
func Handler(engine Engine, starter Starter) sdk.Handler {
	p := payer{engine: engine, starter: starter, windows: &sync.Map{}, now: time.Now}
	handling := sdk.Handling[stepInput, stepAnswer]{Do: p.step, Calls: func(in stepInput) string { return "batches of " + in.Request.Tenant }}
	return sdk.HandleWith(contract.JobBatchPay, handling, sdk.MaxJobs(stepsAtOnce), sdk.Lease(10*time.Second))
}

func (p payer) step(ctx context.Context, job sdk.Job[stepInput]) sdk.Outcome[stepAnswer] {
	s := job.Variables.Request
	next, err := p.advance(ctx, s, job.ProcessInstanceKey)
	if err == nil {
		err = p.tell(ctx, s, next)
	}
	switch {
	case err == nil:
		return sdk.Done(stepAnswer{Result: next})
	case transient.Is(err), ctx.Err() != nil:
		return sdk.NotSent[stepAnswer](&sdk.Busy{After: time.Second, Cause: err}) // the log knows what was started
	case errors.Is(err, sdk.ErrNotFound):
		return sdk.Fatal[stepAnswer](fmt.Errorf("rows or payments of the batch are not in the log any more (engine.idempotency.retention is how long they are kept): %w", err))
	case status.Code(err) == codes.NotFound:
		return sdk.Fatal[stepAnswer](fmt.Errorf("the tenant's flow for payments is not deployed: deploy it, then resolve this incident: %w", err))
	}
	return sdk.NotSent[stepAnswer](err)
}

// advance looks at the payments that had not ended, and pays the next rows unless too many have not.
func (p payer) advance(ctx context.Context, s contract.BatchStep, instance int64) (contract.BatchProgress, error) {
	next := s.Progress
	if seconds := secondsUntilDue(s.Batch, p.now()); seconds > 0 {
		next.Pause = seconds
		_, err := StartPayeeSearch(ctx, p.engine, s.Tenant, s.Batch.AsSubmitted())
		return next, err
	}
	found := findings{sums: slices.Clone(next.Sums), unpaid: slices.Clone(next.Unpaid)}
	err := each(ctx, paymentsAtOnce, len(next.Open), func(ctx context.Context, i int) error {
		seen, err := p.lookAgain(ctx, s, next.Open[i])
		return found.add(next.Open[i], seen, err)
	})
	if err == nil && len(next.Pending) > 0 {
		next.Samples++
		err = p.checkPending(ctx, s, &found)
	}
	if err != nil {
		return next, err
	}
	if len(found.open) < mostOpen && next.Started < s.Batch.Payments {
		started, err := p.pay(ctx, s, instance, &found)
		if err != nil {
			return next, err
		}
		next.Started += started
	}
	next.Open, next.Sums, next.Unpaid = append([]int{}, found.open...), found.sums, found.unpaid
	slices.Sort(next.Open)
	next.Pending = packRows(newRowSet(found.pending))
	next.Over = next.Started == s.Batch.Payments && len(next.Open)+len(next.Pending) == 0
	next.Pause = pause(next, s.Batch.Payments, &found)
	return next, nil
}

// pause is how many seconds to wait before the next step: none while there are rows to pay, else ever longer until something moves.
func pause(p contract.BatchProgress, payments int, found *findings) int {
	switch {
	case p.Over, p.Started < payments && len(p.Open) < mostOpen:
		return 0
	case 10*found.ended >= len(p.Open)+sampleSize(len(found.pending)):
		return 1
	case found.ended > 0: // each step reads all open rows, which is wasteful while a slow place pays them one by one
		return min(max(1, 2*p.Pause), 15)
	}
	return min(max(1, 2*p.Pause), 60)
}

// errCancelled ends a step whose batch was cancelled meanwhile.
var errCancelled = errors.New("the batch was cancelled; the rows that were not started are not paid")

// pay starts the payments of the next part, a few at a time, and waits a while until each has ended or its rail has accepted it.
func (p payer) pay(ctx context.Context, s contract.BatchStep, instance int64, found *findings) (int, error) {
	if err := restored.Check(ctx, p.engine, time.UnixMilli(s.Batch.TakenAt)); err != nil {
		return 0, err
	}
	part := s.Progress.Started / contract.BatchPart
	rows, err := Part(ctx, p.engine, s.Tenant, s.Batch, part)
	if err != nil {
		return 0, err
	}
	searched, err := searchedBatches(ctx, p.engine, s.Tenant, s.Batch)
	if err != nil {
		return 0, err
	}
	stored, _ := p.windows.LoadOrStore(s.Tenant, newWindow())
	slots, _ := stored.(*window)
	if err := slots.batches.Acquire(ctx, 1); err != nil {
		return 0, err
	}
	defer slots.batches.Release(1)
	accounts := rowPayers{engine: p.engine, tenant: s.Tenant, order: s.Batch}
	var expectsPending atomic.Bool
	expectsPending.Store(len(found.pending) > 0)
	var took atomic.Int64 // the sum of the rows' durations
	err = each(ctx, slots.widthOf(s.Batch.ID), len(rows), func(ctx context.Context, i int) error {
		if err := slots.enter(ctx); err != nil {
			return err
		}
		defer slots.leave()
		began := p.now()
		defer func() { took.Add(int64(p.now().Sub(began))) }()
		account, err := accounts.of(ctx, rows[i])
		if err == nil {
			rows[i].PayeeAtAcceptance, err = boundPayee(ctx, p.engine, s.Tenant, searched, rows[i])
		}
		if err != nil {
			return err
		}
		superseded, err := p.checkRunning(ctx, instance)
		if err != nil {
			return err
		}
		rows[i].PayerAtAcceptance, rows[i].SupersededBy = account, superseded[rows[i].Row]
		if err := p.starter.StartRow(ctx, s.Tenant, s.Batch, rows[i]); err != nil {
			return err
		}
		key := PaymentKey(s.Tenant, s.Batch.ID, rows[i].Row)
		seen, err := p.await(ctx, key, expectsPending.Load())
		if seen.pending {
			expectsPending.Store(true)
		}
		if seen.atScheme {
			slots.shrink()
			seen, err = p.awaitScheme(ctx, key)
		} else {
			slots.grow()
		}
		return found.add(rows[i].Row, seen, err)
	})
	if err == nil && len(rows) == contract.BatchPart {
		slots.adapt(s.Batch.ID, time.Duration(took.Load())/contract.BatchPart)
	}
	return len(rows), err
}

// checkRunning returns errCancelled if a batch must start no further row, and otherwise its [supersededRows].
func (p payer) checkRunning(ctx context.Context, instance int64) (map[int]string, error) {
	view, err := p.engine.LookupInstance(ctx, instance)
	if err != nil {
		return nil, err
	}
	var mark recoveryMark
	if len(view.Variables) > 0 {
		mark, err = fastjson.Decode[recoveryMark](view.Variables)
	}
	if view.Ended || mark.Cancelled {
		return nil, errCancelled
	}
	if err != nil {
		return nil, err
	}
	return supersededRows(view)
}

// maxSchemeWait is longer than a payment waits for its lookup and its quote with the default timeouts.
const maxSchemeWait = 90 * time.Second

// awaitScheme polls a payment for as long as it waits for a scheme.
func (p payer) awaitScheme(ctx context.Context, key sdk.OnceKey) (seen rowPayment, err error) {
	const interval = 500 * time.Millisecond
	for range maxSchemeWait / interval {
		if !retry.Sleep(ctx, interval) {
			return seen, ctx.Err()
		}
		seen, err = look(ctx, p.engine, key)
		if err != nil || !seen.atScheme {
			break
		}
	}
	return seen, err
}

// look reads a payment at the engine.
func look(ctx context.Context, engine Engine, key sdk.OnceKey) (rowPayment, error) {
	view, err := engine.Lookup(ctx, key)
	if err != nil {
		return rowPayment{}, err
	}
	return rowOf(key, view)
}

// lookAgain reads the payment of a row that an earlier step has started. If the hub was stopped for longer than the retention, it may have
// ended and expired uncounted. It then counts as in doubt, and [Find] takes its state from the operations store.
func (p payer) lookAgain(ctx context.Context, s contract.BatchStep, row int) (rowPayment, error) {
	seen, err := look(ctx, p.engine, PaymentKey(s.Tenant, s.Batch.ID, row))
	if !errors.Is(err, sdk.ErrNotFound) {
		return seen, err
	}
	expired := rowPayment{ended: true, state: contract.InDoubt, amount: money.Amount{Currency: s.Batch.Amounts[0].Currency}}
	return expired, restored.Check(ctx, p.engine, time.UnixMilli(s.Batch.TakenAt)) // A recovery may yet bring it back.
}

// findings are what became of rows.
type findings struct {
	mutex   sync.Mutex
	open    []int
	pending []int
	unpaid  []int
	sums    []contract.BatchSum
	ended   int
}

func (f *findings) add(row int, seen rowPayment, err error) error {
	if err != nil {
		return err
	}
	f.mutex.Lock()
	defer f.mutex.Unlock()
	switch {
	case seen.ended:
		f.ended++
	case seen.pending:
		f.pending = append(f.pending, row)
		return nil
	default:
		f.open = append(f.open, row)
		return nil
	}
	if seen.state != contract.Committed && len(f.unpaid) < maxUnpaid {
		f.unpaid = append(f.unpaid, row)
	}
	f.sums, err = plus(f.sums, contract.BatchSum{State: seen.state, Payments: 1, Amount: seen.amount})
	return err
}
