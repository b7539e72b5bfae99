package payroll

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/hub/internal/records/archive"
	"github.com/payhub/payhub/hub/internal/records/batchkey"
	"github.com/payhub/payhub/internal/platform/transient"
)

// batchKey is the idempotency key of a batch. As that of a payment, it names the next id once its batch has left the engine.
type batchKey struct {
	Engine  batch.Engine
	Archive *archive.Archive
	// Retention is the engine's. If it is zero, a key always names its first id.
	Retention       time.Duration
	Tenant, FirstID string
}

// keyOf returns the key of an order, which has the key's first id until it is stored.
func (s *Service) keyOf(tenantID string, order contract.BatchOrder) batchKey {
	return batchKey{
		Engine: s.deps.Engine, Archive: s.deps.Archive, Retention: s.deps.KeyRetention,
		Tenant: tenantID, FirstID: order.ID,
	}
}

func (k batchKey) history() batchkey.History {
	return batchkey.HistoryOf(k.Engine, k.Tenant, k.FirstID)
}

// Submitted is [batch.Submitted] for the batch that the key names now.
func (k batchKey) Submitted(ctx context.Context) (contract.BatchOrder, batch.Receipt, error) {
	uses, err := k.history().Read(ctx)
	if err != nil {
		return contract.BatchOrder{}, batch.Receipt{}, err
	}
	return k.submitted(ctx, uses)
}

// submitted also tries the first id, under which an earlier release stored every batch without recording a use.
func (k batchKey) submitted(ctx context.Context, uses []batchkey.Use) (contract.BatchOrder, batch.Receipt, error) {
	if last := lastUse(uses); last.ID != "" && last.ID != k.FirstID {
		order, receipt, err := batch.Submitted(ctx, k.Engine, k.Tenant, last.ID)
		if !errors.Is(err, sdk.ErrNotFound) {
			return order, receipt, err
		}
	}
	return batch.Submitted(ctx, k.Engine, k.Tenant, k.FirstID)
}

// Assign gives a submission the id that the key names. It records that first, so every repeat and concurrent request gets the same one.
func (k batchKey) Assign(ctx context.Context, s *batch.Submission) error {
	return transient.Retry(ctx, func() error { return k.assign(ctx, s) })
}

func (k batchKey) assign(ctx context.Context, s *batch.Submission) error {
	uses, err := k.history().Read(ctx)
	if err != nil {
		return err
	}
	if current, _, err := k.submitted(ctx, uses); !errors.Is(err, sdk.ErrNotFound) {
		s.Order.ID = current.ID
		return err
	}
	if len(uses) == 0 {
		if uses, err = k.adoptArchivedUse(ctx); err != nil {
			return err
		}
	}
	own := batchkey.UseOf(s.Order)
	for { // The next round finds either this use, or that of a request which was faster.
		last := lastUse(uses)
		own.ID = k.idAfter(last, own.At)
		isOwn := func(u batchkey.Use) bool { return u.ID == own.ID && u.HasContentsOf(own) }
		if slices.ContainsFunc(uses, isOwn) {
			break
		}
		if uses, err = k.history().Append(ctx, uses, own); err != nil {
			return err
		}
	}
	s.Order.ID = own.ID
	for _, earlier := range uses {
		if earlier.ID != own.ID && earlier.HasContentsOf(own) {
			s.RepeatsExpired = earlier.ID
		}
	}
	return nil
}

// adoptArchivedUse begins the history of a key with the batch of an earlier release, which only the operations store remembers.
// An outage of the store must not stop payments, so the key then counts as new.
func (k batchKey) adoptArchivedUse(ctx context.Context) ([]batchkey.Use, error) {
	use, err := k.Archive.TryBatchUse(ctx, k.FirstID)
	if err != nil || use.ID == "" {
		return nil, ctx.Err()
	}
	return k.history().Append(ctx, nil, use)
}

// idAfter returns the id that follows a use whose batch the engine lacks. Within the retention, that batch is being uploaded or was
// lost in a restore, so a repeat must get its id.
func (k batchKey) idAfter(last batchkey.Use, now int64) string {
	switch {
	case last.ID == "":
		return k.FirstID
	case k.Retention == 0, now-last.At < k.Retention.Milliseconds():
		return last.ID
	}
	return archive.NextID(last.ID)
}

func lastUse(uses []batchkey.Use) batchkey.Use {
	if len(uses) == 0 {
		return batchkey.Use{}
	}
	return uses[len(uses)-1]
}
