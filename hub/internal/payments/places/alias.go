package places

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/payments/executor"
	"github.com/payhub/payhub/internal/payment"
)

// Collections finds the collection whose money a provider reports as an incoming payment too.
type Collections struct {
	Engine Engine
	// WithLegs is as in [Callbacks].
	WithLegs func(sdk.InstanceView) *payment.Payment
}

// Find returns the collection on a rail that has the payment's account as its alias, and the same amount; nil if there is none.
func (c Collections) Find(ctx context.Context, at payment.Place, in rail.Incoming) (*payment.Payment, *payment.Operation, error) {
	owner := executor.JournalOfAlias(in.Account)
	if owner == 0 {
		return nil, nil, nil
	}
	view, err := c.Engine.LookupInstance(ctx, owner)
	if errors.Is(err, sdk.ErrNotFound) {
		return nil, nil, nil
	}
	if err != nil {
		return nil, nil, err
	}
	p := c.WithLegs(view)
	if p == nil || p.Terms.Received != "" {
		return nil, nil, nil
	}
	for _, o := range p.Operations {
		if o.Kind != payment.Collect || p.Leg(o.Leg).Amount != in.Amount {
			continue
		}
		renamed := p.PlaceOf(o).Tenant == at.Tenant && o.ProviderReference == in.ProviderReference
		if p.PlaceOf(o) == at || renamed {
			return p, o, nil
		}
	}
	return nil, nil, nil
}

// Claim gives an incoming payment to its collection, and returns that one's id. The id is empty if the payment is new money: it has no
// collection, that has another receipt, or it has a payment of its own under the key own. The journal keeps the first receipt, so of
// two that race only one is claimed.
func (c Collections) Claim(ctx context.Context, at payment.Place, in rail.Incoming, own sdk.OnceKey) (transactionID string, err error) {
	for range 2 {
		p, o, err := c.Find(ctx, at, in)
		if o == nil {
			return "", err
		}
		notice := executor.Notice(o, rail.Result{State: rail.Done, ProviderReference: in.ProviderReference})
		if !o.IsNews(notice) {
			if o.Notice.ProviderReference != notice.ProviderReference {
				return "", nil
			}
			return p.Terms.TransactionID, nil
		}
		if _, err := c.Engine.Lookup(ctx, own); !errors.Is(err, sdk.ErrNotFound) {
			return "", err
		}
		if err := appendSignal(ctx, c.Engine, executor.JournalOfAlias(in.Account), o, notice); err != nil {
			return "", err
		}
	}
	return "", errors.New("the collection's journal has not taken the receipt")
}
