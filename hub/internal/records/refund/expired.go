package refund

import (
	"context"
	"errors"
	"fmt"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/hub/internal/records/archive"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
)

// apiReopened is the namespace of the journals that take the reservations of expired payments.
const apiReopened = "refund.journal"

// findRecorded finds a payment by the operations store.
func (s *Service) findRecorded(ctx context.Context, tenantID, id string) (*Book, error) {
	old, err := s.archive.Payment(ctx, id, func(p *payment.Payment) bool { return p.CheckAdjustable() == nil && pays(p, tenantID) })
	if errors.Is(err, sdk.ErrNotFound) {
		return nil, ErrNoLegs
	}
	if err != nil {
		return nil, err
	}
	book, err := s.OfRecorded(ctx, old.Payment)
	if err == nil && book.expired && !s.archive.Expired(old) {
		// A restore has lost it. It gets its own journal back when it is recovered, and two journals would each admit the whole amount.
		return nil, ErrNoLegs
	}
	return book, err
}

// OfRecorded returns the refunds of a payment with legs that was read from the operations store, with its late returns.
func (s *Service) OfRecorded(ctx context.Context, p *payment.Payment) (*Book, error) {
	view, err := s.engine.Lookup(ctx, entry.KeyOf(p.Terms))
	if book, found := s.OfInstance(view); err == nil && found {
		return book, nil
	}
	if err != nil && !errors.Is(err, sdk.ErrNotFound) {
		return nil, err
	}
	if p, err = s.WithLateReturns(ctx, p); err != nil {
		return nil, err
	}
	b := &Book{Original: p, service: s, expired: true}
	b.key = sdk.OnceKey{Tenant: b.tenant(), API: apiReopened, Key: p.Terms.TransactionID}
	view, err = s.engine.Lookup(ctx, b.key)
	if err == nil {
		b.read(view)
	} else if !errors.Is(err, sdk.ErrNotFound) {
		return nil, err
	}
	return b, nil
}

// open makes sure that there is a journal, and that it has the refunds which only the operations store still knows.
func (b *Book) open(ctx context.Context) error {
	if b.seeded {
		return nil
	}
	if b.expired {
		return b.seedReopened(ctx)
	}
	if len(b.refunds) > 0 {
		return nil
	}
	// An expired payment gets a new, empty journal if its key is used again while the store is down. That is rare, so a refund does
	// not wait for the store to rule it out.
	brief, cancel := context.WithTimeout(ctx, archive.OptionalTimeout)
	defer cancel()
	recorded, _ := b.recorded(brief)
	return b.seed(ctx, recorded)
}

// reopen creates the journal of an expired payment, unless it exists.
func (b *Book) reopen(ctx context.Context) error {
	engine := b.service.engine
	about := map[string]string{"payment": b.key.Key, "tenantId": b.key.Tenant}
	_, _, err := engine.CreateOnce(ctx, sdk.Once{
		OnceKey: b.key, BodyHash: []byte(apiReopened), ProcessID: flows.PaymentRecord,
		Variables: about, Journal: &sdk.Journal{Name: "refunds", Variables: about},
	})
	if err != nil {
		return fmt.Errorf("reopen the journal of payment %s: %w", b.key.Key, err)
	}
	view, err := engine.Lookup(ctx, b.key)
	if err != nil {
		return err
	}
	b.read(view)
	return b.unreadable
}

func (b *Book) seedReopened(ctx context.Context) error {
	if err := b.reopen(ctx); err != nil || b.seeded {
		return err
	}
	// A store whose exporter is paused may lack refunds. One that has the new instance is current.
	if err := b.service.archive.AwaitInstance(ctx, b.instance); err != nil {
		return err
	}
	recorded, err := b.recorded(ctx)
	if err != nil {
		return err
	}
	if err := b.seed(ctx, recorded); err != nil {
		return err
	}
	err = b.append(ctx, entrySeeded, struct{}{})
	b.seeded = err == nil
	return err
}

func (b *Book) seed(ctx context.Context, recorded []reservation) error {
	for _, r := range recorded {
		if b.find(r.TransactionID) != nil {
			continue
		}
		if err := b.put(ctx, entryReserved, r.Refund); err != nil {
			return err
		}
	}
	return nil
}

// recorded lists the payment's refunds whose transfers are in the operations store.
func (b *Book) recorded(ctx context.Context) ([]reservation, error) {
	refunds, err := b.service.archive.Refunds(ctx, b.Original)
	var recorded []reservation
	for _, r := range refunds {
		recorded = append(recorded, reservation{Refund: r})
	}
	return recorded, err
}
