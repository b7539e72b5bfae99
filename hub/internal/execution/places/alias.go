package places

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/hub/internal/execution/executor"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/internal/payment"
)

// Collections finds the collection whose money a provider reports as an incoming payment too.
type Collections struct {
	Engine Engine
	Read   Reader
}

// FormerAlias is the key by which a recovered collection is found under the instance that it had before a restore.
func FormerAlias(tenant string, instance int64) sdk.OnceKey {
	return sdk.OnceKey{Tenant: tenant, API: "collection.alias", Key: strconv.FormatInt(instance, 10)}
}

// collection is an operation that an incoming payment may belong to. The zero value is none.
type collection struct {
	instance  int64
	payment   *payment.Payment
	operation *payment.Operation
}

func (c collection) hasReceipt(receipt string) bool {
	o := c.operation
	return o != nil && (o.ProviderReference == receipt || o.Notice != nil && o.Notice.ProviderReference == receipt)
}

// Find returns the collection on a rail that has the payment's account as its alias, and the same amount; nil if there is none.
func (c Collections) Find(ctx context.Context, at payment.Place, in rail.Incoming) (*payment.Payment, *payment.Operation, error) {
	found, err := c.find(ctx, at, in)
	if errors.Is(err, restored.ErrAwaitsRecovery) { // only the claim of a receipt must wait
		err = nil
	}
	return found.payment, found.operation, err
}

func (c Collections) find(ctx context.Context, at payment.Place, in rail.Incoming) (collection, error) {
	owner := executor.JournalOfAlias(in.Account)
	if owner == 0 {
		return collection{}, nil
	}
	view, err := c.Engine.LookupInstance(ctx, owner)
	if err != nil && !errors.Is(err, sdk.ErrNotFound) {
		return collection{}, err
	}
	current := c.match(view, at, in)
	wasRestored := slices.ContainsFunc(view.Journal, func(e sdk.JournalEntry) bool { return e.Kind == record.JournalRestored })
	if current.hasReceipt(in.ProviderReference) || current.operation != nil && !wasRestored {
		return current, nil
	}
	// A restore may have lost the collection, and have given its key to another one.
	if err := restored.Check(ctx, c.Engine, time.Time{}); err != nil {
		return current, err
	}
	view, err = c.Engine.Lookup(ctx, FormerAlias(at.Tenant, owner))
	if err != nil && !errors.Is(err, sdk.ErrNotFound) {
		return collection{}, err
	}
	if former := c.match(view, at, in); current.operation == nil || former.hasReceipt(in.ProviderReference) {
		return former, nil
	}
	return current, nil
}

func (c Collections) match(view sdk.InstanceView, at payment.Place, in rail.Incoming) collection {
	p := c.Read(view)
	if p.Terms.Received != "" {
		return collection{}
	}
	for _, o := range p.Admitted() {
		if o.Kind != payment.Collect {
			continue
		}
		if in.Amount.IsPositive() && p.Leg(o.Leg).Amount != in.Amount { // Only a validation can lack an amount.
			continue
		}
		renamed := p.PlaceOf(o).Tenant == at.Tenant && o.ProviderReference == in.ProviderReference
		if p.PlaceOf(o) == at || renamed {
			return collection{view.Key, p, o}
		}
	}
	return collection{}
}

// Claim gives an incoming payment to its collection, and returns that one's id. The id is empty if the payment is new money: it has no
// collection, that has another receipt, or it has a payment of its own under the key own. The journal keeps the first receipt, so of
// two that race only one is claimed.
func (c Collections) Claim(ctx context.Context, at payment.Place, in rail.Incoming, own sdk.OnceKey) (transactionID string, err error) {
	for range 2 {
		found, err := c.find(ctx, at, in)
		p, o := found.payment, found.operation
		if o == nil || err != nil {
			return "", err
		}
		if in.Unverified { // it proves nothing, and the rail's list of payments brings it again
			return p.Terms.TransactionID, nil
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
		if err := appendSignal(ctx, c.Engine, found.instance, o, notice); err != nil {
			return "", err
		}
	}
	return "", errors.New("the collection's journal has not taken the receipt")
}
