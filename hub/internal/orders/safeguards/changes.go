package safeguards

import (
	"context"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/hub/internal/orders/inbox"
	"github.com/payhub/payhub/hub/internal/rules/hooks"
	"github.com/payhub/payhub/internal/callback"
	"github.com/payhub/payhub/internal/payment"
)

// PaymentChanged reports a late change of an ended payment to its batch, its notification hook and its client.
func (s Service) PaymentChanged(ctx context.Context, p contract.EndedPayment, change contract.Change) error {
	if err := s.rowChanged(ctx, p); err != nil {
		return err
	}
	if err := hooks.NotifyAgain(ctx, s.Engine, p); err != nil {
		return err
	}
	return callback.Again(ctx, s.Engine, p, change)
}

// rowChanged reports a late change of a payment to its batch, and opens an exception if another batch has paid the same row.
func (s Service) rowChanged(ctx context.Context, p contract.EndedPayment) error {
	if err := batch.RecordChange(ctx, s.Engine, p); err != nil {
		return err
	}
	exception, err := batch.PaidTwice(ctx, s.Engine, p, time.Now())
	if err == nil && exception != nil {
		_, err = inbox.New(s.Engine).Receive(ctx, *exception)
	}
	return err
}

func endedPayment(t payment.Terms) contract.EndedPayment {
	return contract.EndedPayment{TransactionID: t.TransactionID, Tenant: t.Owner(), PayeeTenant: t.PayeeTenant, CorrelationID: t.CorrelationID}
}
