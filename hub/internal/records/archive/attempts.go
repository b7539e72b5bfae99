package archive

import (
	"context"
	"errors"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
)

// Attempts reads the other attempts of a collection that is repeated, from the engine and from the operations store. Each attempt is
// stored before it looks at the others, so of two that pay at the same time, at least one sees the other.
type Attempts struct {
	Engine  *sdk.Client
	Archive *Archive
}

// Others lists the other attempts of a payment's series that have started, oldest first. It reads nothing for any other payment.
func (r Attempts) Others(ctx context.Context, p *payment.Payment) (all []*payment.Payment, err error) {
	first := p
	if of := p.Terms.RepeatOf; p.Terms.IsRepeat() {
		if first, err = r.read(ctx, sdk.OnceKey{Tenant: p.Terms.Owner(), API: of.API, Key: of.TransactionID}); first == nil {
			return nil, err
		}
		all = append(all, first)
	}
	for _, id := range first.Flow.Repeats {
		if id == p.Terms.TransactionID {
			continue
		}
		repeat, err := r.read(ctx, sdk.OnceKey{Tenant: p.Terms.Owner(), API: journal.APICollection, Key: id})
		if err != nil {
			return nil, err
		}
		if repeat != nil {
			all = append(all, repeat)
		}
	}
	return all, nil
}

// read returns nil if there is no such payment.
func (r Attempts) read(ctx context.Context, key sdk.OnceKey) (*payment.Payment, error) {
	view, err := r.Engine.Lookup(ctx, key)
	if err == nil {
		return journal.Read(view), nil
	}
	if !errors.Is(err, sdk.ErrNotFound) {
		return nil, err
	}
	old, err := r.Archive.Payment(ctx, key.Key, func(p *payment.Payment) bool { return p.Terms.Owner() == key.Tenant })
	if errors.Is(err, sdk.ErrNotFound) {
		return nil, nil
	}
	return old.Payment, err
}

// WhyNotSend returns why a repeat must not prompt its payer any more, or "".
func (r Attempts) WhyNotSend(ctx context.Context, repeat payment.Terms) (string, error) {
	others, err := r.Others(ctx, &payment.Payment{Terms: repeat})
	switch {
	case err != nil:
		return "", err
	case len(others) == 0:
		return "the first collection is no longer stored", nil
	case others[0].History.Unwanted:
		return "the caller has cancelled the first collection", nil
	}
	mayHavePaid := func(p *payment.Payment) bool {
		return p.Status().State != contract.Aborted || payment.IsReportedAsPaid(p)
	}
	if i := slices.IndexFunc(others, mayHavePaid); i >= 0 {
		return "the attempt " + others[i].Terms.TransactionID + " has succeeded late", nil
	}
	return "", nil
}
