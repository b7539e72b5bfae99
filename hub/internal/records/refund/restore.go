package refund

import (
	"context"
	"errors"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/lineage"
	"github.com/payhub/payhub/internal/platform/fastjson"
)

// Restore reserves a refund or a start again that was recorded before a restore. There is no limit, because its money may have moved.
// It returns false if the journal already has the reservation.
func (s *Service) Restore(ctx context.Context, transfer payment.Terms) (appended bool, err error) {
	if transfer.IsGranted() {
		parent, err := s.OfParent(ctx, transfer.Parent)
		if err == nil {
			appended, err = parent.RestoreGranted(ctx, transfer.Granted())
		}
		if err != nil {
			return false, err
		}
	}
	for _, draw := range transfer.Draws() {
		restored, err := s.restoreDraw(ctx, draw)
		if err != nil {
			return false, err
		}
		appended = appended || restored
	}
	return appended, nil
}

func (s *Service) restoreDraw(ctx context.Context, draw payment.Refund) (appended bool, err error) {
	b, err := s.BookOf(ctx, draw.Of)
	if err != nil {
		return false, err
	}
	if draw.Leg == "" { // It is stored as it was reserved.
		draw.Of = payment.Source{}
	}
	// The hub seeds a reopened journal at its next refund, from its own store.
	if b.expired {
		if err := b.reopen(ctx); err != nil {
			return false, err
		}
	}
	err = b.retry(ctx, func() error {
		appended, err = reserveAgain(ctx, b, draw)
		return err
	})
	return appended, err
}

// Recount reserves a refund again that has succeeded late. If the payment's refunds now exceed what was paid, it returns a
// [payment.ExcessReason].
func (s *Service) Recount(ctx context.Context, transfer payment.Terms) (excess string, err error) {
	b, err := s.originalOf(ctx, transfer)
	if errors.Is(err, ErrNoLegs) { // the original has expired, so nothing proves that the refund fits
		return payment.ExcessReason(transfer.RefundOf, nil), nil
	}
	if err != nil {
		return "", err
	}
	var l *lineage.Lineage
	err = b.update(ctx, func() (err error) {
		if _, err := reserveAgain(ctx, b, *transfer.Refund); err != nil {
			return err
		}
		l, err = b.recount(ctx, transfer.Refund.TransactionID)
		return err
	})
	if err != nil || !l.Exceeds(*transfer.Refund) {
		return "", err
	}
	var ids []string
	for _, other := range l.Without(transfer.Refund.TransactionID).Select(lineage.Draw.Counts) {
		ids = append(ids, other.TransactionID)
	}
	return payment.ExcessReason(transfer.RefundOf, ids), nil
}

// Lacking is [lineage.Lineage.Lacking] for one debit of a late payment.
func (s *Service) Lacking(ctx context.Context, transfer payment.Terms, debit string) (money.Amount, error) {
	b, err := s.originalOf(ctx, transfer)
	if errors.Is(err, ErrNoLegs) { // Nothing tells what is left.
		return money.Amount{}, nil
	}
	if err != nil {
		return money.Amount{}, err
	}
	l, err := b.Lineage(ctx)
	if err != nil {
		return money.Amount{}, err
	}
	return l.Lacking(transfer.Draws()[0])[debit].Amount, nil
}

func (s *Service) originalOf(ctx context.Context, transfer payment.Terms) (*Book, error) {
	return s.BookOf(ctx, transfer.Draws()[0].Of)
}

// BookOf is [Service.Find] for a payment whose tenants are known.
func (s *Service) BookOf(ctx context.Context, of payment.Source) (*Book, error) {
	return s.find(ctx, of.Payee, of.ID, []string{of.Owner, of.Payee}) // A collection of /v1 is among the transfers of its payee.
}

func reserveAgain(ctx context.Context, b *Book, r payment.Refund) (appended bool, err error) {
	own := b.find(r.TransactionID)
	if own != nil && !own.freed && own.Amount.IsPositive() {
		return false, nil
	}
	return true, b.put(ctx, entryReserved, r)
}

// madeAt returns when a payment was made, if its first audit proves that it had moved no money before. Otherwise it returns the zero
// time: a recovery, or a caller that repeats a lost request, gives an old payment a new journal.
func madeAt(view sdk.InstanceView) time.Time {
	for _, e := range view.Journal {
		if e.Kind != record.JournalReport {
			continue
		}
		report, err := fastjson.Decode[payment.Report](e.Variables)
		if err != nil || len(report.Results) > 0 {
			break
		}
		if report.Audited && view.ProcessID != flows.PaymentRecord {
			return view.CreatedAt
		}
	}
	return time.Time{}
}
