package intake

import (
	"context"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// Seen is the present state of what an order has started.
type Seen struct {
	// Payment has only the terms of a request to pay or a refund, whose Status is that of its transfer.
	Payment       *payment.Payment
	ID, CallerKey string
	Status        contract.Status
	Ended         bool
	// Since is when it was accepted, or changed after its end.
	Since, EndedAt time.Time
	View           sdk.InstanceView
}

// Statement is what a caller sees of a payment besides its status.
type Statement struct {
	// Payment has the returns that still stand.
	Payment *payment.Payment
	Lines   []payment.Line
	// Refunds are those that have passed their check, oldest first.
	Refunds []RefundState
	// Exchange is set if the payment's flow has converted currencies itself, and IsAgreed once the payer has consented to that.
	Exchange *contract.Exchange
	IsAgreed bool
}

// RefundState is one refund of a payment.
type RefundState struct {
	ID string
	// Amount is empty if it is not known.
	Amount contract.Amount
	Status contract.Status
}

// Reader reads what orders have started. It makes its calls through the given service, whose engine may wait for a change.
type Reader interface {
	Read(ctx context.Context, s *Service, key sdk.OnceKey, view sdk.InstanceView) (Seen, error)
	// Statement takes the zero view for a payment from the operations store.
	Statement(ctx context.Context, s *Service, p *payment.Payment, view sdk.InstanceView) (Statement, error)
}

// Look reads a payment, a refund or a request to pay from the engine; sdk.ErrNotFound if there is none.
func (s *Service) Look(ctx context.Context, key sdk.OnceKey) (Seen, error) {
	view, err := s.Engine.Lookup(ctx, key)
	if err != nil {
		return Seen{}, err
	}
	if IsPlaceholder(view) {
		return s.lookBehind(ctx, key, view)
	}
	return s.Reader.Read(ctx, s, key, view)
}

// JournalReader is the [Reader] of payments whose journals have their whole history.
type JournalReader struct{}

// Read implements [Reader].
func (JournalReader) Read(_ context.Context, _ *Service, _ sdk.OnceKey, view sdk.InstanceView) (Seen, error) {
	p := journal.Read(view)
	seen := Seen{
		Payment: p, ID: p.Terms.TransactionID, CallerKey: p.Terms.CorrelationID, Status: p.Status(), Ended: p.History.Final != "",
		Since: view.CreatedAt, View: view,
	}
	changedAt := time.UnixMilli(p.History.CompletedAt()).UTC()
	if seen.Ended {
		seen.EndedAt = changedAt
	}
	if p.History.Reopened > 0 {
		seen.Since = changedAt
	}
	return seen, nil
}

// Statement implements [Reader] by the payment's lineage.
func (JournalReader) Statement(ctx context.Context, s *Service, p *payment.Payment, view sdk.InstanceView) (_ Statement, err error) {
	var l *lineage.Lineage
	if view.Key == 0 {
		l, err = s.Refunds().Lineage(ctx, p)
	} else {
		l, err = s.Refunds().Of(p, view).Lineage(ctx)
	}
	if err != nil {
		return Statement{}, err
	}
	shown := l.Shown()
	statement := Statement{Payment: shown, Lines: shown.Statement()}
	for _, d := range l.Draws {
		hasPassedCheck := d.IsRecorded && d.Amount.IsPositive()
		if hasPassedCheck && d.Kind != lineage.Start {
			statement.Refunds = append(statement.Refunds, stateOf(d))
		}
	}
	return statement, nil
}

func stateOf(d lineage.Draw) RefundState {
	return RefundState{ID: d.TransactionID, Amount: payment.Wire(d.Amount), Status: d.Status}
}
