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

// Returns returns the service that books returns, and opens their exceptions in an inbox.
func (s Service) Returns(box *inbox.Inbox) returns.Service {
	return returns.Service{
		Engine: s.Engine, Refunds: s.Refunds, Archive: s.Archive, Receive: box.Receive,
		Decide: func(ctx context.Context, key string, d contract.InboxDecision) error {
			if _, _, err := box.Decide(ctx, key, d); !errors.Is(err, inbox.ErrNotWaiting) {
				return err
			}
			return nil
		},
		Rail: func(at payment.Place) (*places.Configured, error) { return s.Rails.Find(at.Tenant, at.Rail), nil },
		Changed: func(ctx context.Context, p *payment.Payment) error {
			return batch.RecordChange(ctx, s.Engine, endedPayment(p.Terms))
		},
		Reinstated: func(ctx context.Context, p *payment.Payment) error {
			if err := s.rowChanged(ctx, endedPayment(p.Terms)); err != nil {
				return err
			}
			return s.reportOldRetry(ctx, p)
		},
	}
}

// reportOldRetry opens an exception if a retry has paid the row of a payout whose batch may have left the engine.
func (s Service) reportOldRetry(ctx context.Context, p *payment.Payment) error {
	retry, err := s.Archive.RetryOf(ctx, p)
	if err != nil || retry == "" {
		return err
	}
	row := sdk.OnceKey{Tenant: p.Terms.Tenant, API: journal.APITransfer, Key: p.Terms.TransactionID}
	reason := fmt.Sprintf("a row of the batch %s counts as paid again, and the batch %s has paid it too: recover one", p.Terms.BatchID, retry)
	exception, err := batchkey.PaidTwice(row, retry, reason)
	if err == nil {
		_, err = inbox.New(s.Engine).Receive(ctx, *exception)
	}
	return err
}

// BookWaitingReturns returns a job that books the returns that wait behind a flow, because the node that stored the report has not
// booked them. It also ends the overturned flows that such a node has left.
func (s Service) BookWaitingReturns(box *inbox.Inbox, callbacks places.Callbacks) periodic.Func {
	service := s.Returns(box)
	return func(ctx context.Context, _ time.Time) (failure error) {
		err := s.Archive.EachWithRunningFlow(ctx, func(p *payment.Payment, instance int64) {
			failure = cmp.Or(failure, callbacks.Requery(ctx, instance, p))
			if payment.IsOverturned(p) {
				failure = cmp.Or(failure, places.EndOverturnedFlow(ctx, s.Engine, journal.Read, instance))
			}
			if payment.UnbookedReturn(p) != nil {
				failure = cmp.Or(failure, service.BookBesideFlow(ctx, p))
			}
		})
		return errors.Join(err, failure)
	}
}
