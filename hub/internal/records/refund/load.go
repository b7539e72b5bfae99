package refund

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/payment/lineage"
)

const (
	// claimTTL is how long a claim counts although its flow has not started. It outlasts the request that made it.
	claimTTL = time.Minute
	// cancelGrace is how long the worker of a cancelled flow may still start a payment.
	cancelGrace = 10 * time.Minute
)

// Lineage reads what has followed from a payment with legs. It reads the engine first, so it never lags.
func (s *Service) Lineage(ctx context.Context, p *payment.Payment) (*lineage.Lineage, error) {
	b, err := s.OfRecorded(ctx, p)
	if err != nil {
		return nil, err
	}
	return b.Lineage(ctx)
}

// Lineage reads what has become of the book's reservations.
func (b *Book) Lineage(ctx context.Context) (*lineage.Lineage, error) {
	b.related = map[string]*Book{b.Original.Terms.TransactionID: b}
	return lineage.Load(b.Original, source{ctx: ctx, Service: b.service, books: b.related})
}

// source implements [lineage.Source] for one call of Load.
type source struct {
	*Service
	ctx context.Context
	// books has the journals that were read, by the payment's id.
	books map[string]*Book
}

// Read implements [lineage.Source].
func (s source) Read(p *payment.Payment) (_ *payment.Payment, records []lineage.Record, err error) {
	b := s.books[p.Terms.TransactionID]
	reservations := b.refunds
	if b.expired && !b.seeded {
		if reservations, err = b.recorded(s.ctx); err != nil {
			return nil, nil, err
		}
	}
	for _, r := range reservations {
		found, err := s.recordOf(b, r)
		if err != nil {
			return nil, nil, err
		}
		records = append(records, found)
	}
	return b.Original, records, nil
}

// Booking implements [lineage.Source].
func (s source) Booking(payout *payment.Payment, id string) (*payment.Payment, error) {
	b, err := s.FindReceived(s.ctx, payout.Terms.Owner(), id)
	if errors.Is(err, ErrNoLegs) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return s.keep(b), nil
}

// keep remembers the first reading of a journal, because a reservation there must follow what its plan has seen.
func (s source) keep(b *Book) *payment.Payment {
	id := b.Original.Terms.TransactionID
	s.books[id] = cmp.Or(s.books[id], b)
	return s.books[id].Original
}

func transferKey(r payment.Refund) sdk.OnceKey {
	return sdk.OnceKey{Tenant: r.Tenant, API: journal.APITransfer, Key: r.TransferID}
}

// recordOf looks for the payment of a reservation in the engine, then for a refund's flow, and last in the operations store.
func (s source) recordOf(b *Book, r reservation) (lineage.Record, error) {
	found := lineage.Record{Reservation: r.Refund}
	view, err := s.engine.Lookup(s.ctx, transferKey(r.Refund))
	if err == nil {
		found.Payment = s.keep(s.Of(journal.Read(view), view))
	}
	if !errors.Is(err, sdk.ErrNotFound) {
		return found, err
	}
	view, err = s.engine.Lookup(s.ctx, sdk.OnceKey{Tenant: r.Tenant, API: journal.APIRefund, Key: r.TransactionID})
	if err == nil {
		found.Request, found.Abandoned = s.requestStatus(view)
	}
	if !errors.Is(err, sdk.ErrNotFound) {
		return found, err
	}
	if !r.Amount.IsPositive() {
		found.Abandoned = r.freed || s.now().Sub(r.at) > claimTTL
		return found, nil
	}
	old, err := s.archive.Payment(s.ctx, r.TransferID, func(p *payment.Payment) bool { return p.Terms.Owner() == r.Tenant })
	if errors.Is(err, sdk.ErrNotFound) {
		isLost, err := s.hasLostStarter(s.ctx, b, r)
		found.Abandoned = r.freed || b.neverStarted(r) || isLost
		return found, err
	}
	if err != nil {
		return found, err
	}
	drawing, err := s.OfRecorded(s.ctx, old.Payment)
	if err == nil {
		found.Payment = s.keep(drawing)
	}
	return found, err
}

// requestStatus reads the flow of a refund whose payment has not started.
func (s *Service) requestStatus(view sdk.InstanceView) (_ *contract.Status, isAbandoned bool) {
	switch request := entry.RequestState(view); {
	case request.State == contract.RequestRejected:
		return &contract.Status{State: contract.Aborted, Code: request.Code, Reason: request.Reason}, view.Ended
	case request.State != contract.RequestAccepted && view.Ended: // A tenant's flow may have moved the money by its own tasks.
		status := journal.StatusOfVariables(view.Variables)
		isOver := view.Completed || s.now().Sub(view.EndedAt) > cancelGrace
		return &status, status.State == contract.Aborted && isOver
	}
	return &contract.Status{State: contract.Received}, false
}

// neverStarted reports whether a flow has reserved for a payment that is stored nowhere, and can no longer start it. Only the operations
// store can tell such a payment from one that has expired.
func (b *Book) neverStarted(r reservation) bool {
	if b.expired || b.endedAt.IsZero() || r.Starter != nil || !slices.Contains(b.Original.Remainder.Started, r.TransferID) {
		return false
	}
	return b.service.now().Sub(b.endedAt) > cancelGrace && b.service.archive.Keeps(r.at)
}
