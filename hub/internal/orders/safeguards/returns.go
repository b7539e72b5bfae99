package safeguards

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/hub/internal/orders/inbox"
	"github.com/payhub/payhub/hub/internal/orders/returns"
	"github.com/payhub/payhub/hub/internal/records/batchkey"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/platform/periodic"
)

func newReturns(h *Host, box *inbox.Inbox) returns.Service {
	return returns.Service{
		Engine: h.Client, Refunds: h.refunds, Archive: h.archive, Receive: box.Receive,
		Decide: func(ctx context.Context, key string, d contract.InboxDecision) error {
			if _, _, err := box.Decide(ctx, key, d); !errors.Is(err, inbox.ErrNotWaiting) {
				return err
			}
			return nil
		},
		Rail: func(at payment.Place) (*places.Configured, error) { return findRail(h, at) },
		Changed: func(ctx context.Context, p *payment.Payment) error {
			return batch.RecordChange(ctx, h.Client, endedPayment(p.Terms))
		},
		Reinstated: func(ctx context.Context, p *payment.Payment) error {
			if err := rowChanged(ctx, h.Client, endedPayment(p.Terms)); err != nil {
				return err
			}
			return reportOldRetry(ctx, h, p)
		},
	}
}

// reportOldRetry opens an exception if a retry has paid the row of a payout whose batch may have left the engine.
func reportOldRetry(ctx context.Context, h *Host, p *payment.Payment) error {
	retry, err := h.archive.RetryOf(ctx, p)
	if err != nil || retry == "" {
		return err
	}
	row := sdk.OnceKey{Tenant: p.Terms.Tenant, API: journal.APITransfer, Key: p.Terms.TransactionID}
	reason := fmt.Sprintf("a row of the batch %s counts as paid again, and the batch %s has paid it too: recover one", p.Terms.BatchID, retry)
	exception, err := batchkey.PaidTwice(row, retry, reason)
	if err == nil {
		_, err = inbox.New(h.Client).Receive(ctx, *exception)
	}
	return err
}

// bookWaitingReturns books the returns that wait behind a flow, because the node that stored the report has not booked them. It also
// ends the overturned flows that such a node has left.
func bookWaitingReturns(h *Host, service returns.Service, callbacks places.Callbacks) {
	h.startJob(periodic.WaitingReturns, func(ctx context.Context, _ time.Time) (failure error) {
		err := h.archive.EachWithRunningFlow(ctx, func(p *payment.Payment, instance int64) {
			failure = cmp.Or(failure, callbacks.Requery(ctx, instance, p))
			if payment.IsOverturned(p) {
				failure = cmp.Or(failure, places.EndOverturnedFlow(ctx, h.Client, callbacks.WithLegs, instance))
			}
			if payment.UnbookedReturn(p) != nil {
				failure = cmp.Or(failure, service.BookBesideFlow(ctx, p))
			}
		})
		return errors.Join(err, failure)
	})
}
