package batch

import (
	"context"
	"encoding/json"
	"errors"
	"slices"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
)

// Withdraw cancels a batch for its sender, and calls [StopRows]. A held batch is rejected. The call may be repeated.
func Withdraw(ctx context.Context, engine *sdk.Client, tenant, id, by string) error {
	view, err := engine.Lookup(ctx, batchKey(tenant, id))
	if errors.Is(err, sdk.ErrNotFound) {
		return Decide(ctx, engine, tenant, id, Decision{By: by})
	}
	if err != nil || view.Completed {
		return err
	}
	if err := cancelAll(ctx, engine, view.Key); err != nil {
		return err
	}
	if view, err = engine.Lookup(ctx, batchKey(tenant, id)); err != nil { // it may have started further rows
		return err
	}
	return StopRows(ctx, engine, view)
}

// Canceller is an [Engine] that cancels instances.
type Canceller interface {
	Engine
	Cancel(ctx context.Context, processInstanceKey int64) error
}

// StopRows cancels the [WaitingRows] of a cancelled batch, and records a cancellation in each pending row that waits for a
// submission, or whose rail can cancel. It is idempotent, and does nothing if the instance is no batch.
func StopRows(ctx context.Context, engine Canceller, instance sdk.InstanceView) error {
	waiting, err := WaitingRows(ctx, engine, instance)
	if err != nil {
		return err
	}
	if err := cancelAll(ctx, engine, waiting...); err != nil {
		return err
	}
	return cancelAtRails(ctx, engine, instance)
}

func cancelAtRails(ctx context.Context, engine Engine, instance sdk.InstanceView) error {
	var b start
	if instance.ProcessID != flows.Batch || json.Unmarshal(instance.Variables, &b) != nil {
		return nil
	}
	cancel := func(ctx context.Context, row rowPayment) error {
		if !mayStopPending(journal.Read(row.view)) {
			return nil
		}
		signal := sdk.Append{Instance: row.view.Key, Name: payment.SignalCancellation, Variables: payment.Signal{}, Signal: true}
		_, _, err := engine.AppendJournal(ctx, signal)
		return err
	}
	cancelEach := func(rows []rowPayment, err error) error {
		if err != nil {
			return err
		}
		return each(ctx, paymentsAtOnce, len(rows), func(ctx context.Context, i int) error { return cancel(ctx, rows[i]) })
	}
	if err := cancelEach(uncounted(ctx, engine, b.BatchStart)); err != nil {
		return err
	}
	for rows := range slices.Chunk(unpackRows(b.Progress.Pending), mostOpen) {
		if err := cancelEach(lookAtAll(ctx, engine, b.BatchStart, rows)); err != nil {
			return err
		}
	}
	return nil
}

func mayStopPending(p *payment.Payment) bool {
	return payment.MayCancelAtRail(p) || payment.IsGathering(p) && payment.MayCancel(p)
}

func cancelAll(ctx context.Context, engine Canceller, instances ...int64) error {
	for _, key := range instances {
		if err := engine.Cancel(ctx, key); err != nil && status.Code(err) != codes.NotFound {
			return err
		}
	}
	return nil
}
