package batch

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/records/batchkey"
	"github.com/payhub/payhub/hub/internal/records/register"
)

// recoveryMark is in the variables of a batch that a recovery starts only to cancel it again.
type recoveryMark struct {
	Cancelled bool `json:"cancelledBeforeRestore,omitempty"`
}

// RecoverRecord stores rows, a held batch or a decision again after a restore, from the variables of its instance of batch-part.
// It skips a record of an earlier release, which does not have its key. It is idempotent.
func RecoverRecord(ctx context.Context, engine Engine, variables map[string]json.RawMessage) error {
	if variables[register.VarStoredAs] == nil {
		return nil
	}
	var as register.StoredAs
	if err := json.Unmarshal(variables[register.VarStoredAs], &as); err != nil {
		return err
	}
	_, err := store(ctx, engine, sdk.OnceKey{Tenant: as.Tenant, API: as.API, Key: as.ID}, as.Hash, variables)
	if err != nil || as.API != apiHeld {
		return err
	}
	held, err := readHeld(ctx, engine, as.Tenant, as.ID)
	if err != nil {
		return err
	}
	return recoverKey(ctx, engine, as.Tenant, held.Start.Batch)
}

// recoverKey has the key of a batch name it again. The key of a retry is found through the batch that it retries.
func recoverKey(ctx context.Context, engine Engine, tenant string, order contract.BatchOrder) error {
	if order.Retry != nil {
		return nil
	}
	return batchkey.HistoryOf(engine, tenant, ID(tenant, batchkey.Of(order))).Recover(ctx, batchkey.UseOf(order))
}

// Recover starts a batch again that a restore has lost, and returns its instance. Its records and its payments must be back.
// A cancelled batch starts no row, and the caller cancels its instance. Recover is idempotent.
func Recover(ctx context.Context, engine Engine, tenant string, order contract.BatchOrder, cancelled bool) (sdk.InstanceView, bool, error) {
	if err := recoverKey(ctx, engine, tenant, order); err != nil {
		return sdk.InstanceView{}, false, err
	}
	view, err := engine.Lookup(ctx, batchKey(tenant, order.ID))
	if !errors.Is(err, sdk.ErrNotFound) {
		return view, false, err
	}
	if _, err := ReadRows(ctx, engine, tenant, order); err != nil {
		return view, false, fmt.Errorf("read its rows: %w", err)
	}
	own := claim{Batch: order.ID, File: order.File, Payments: order.Payments, Approved: true}
	_, err = announceOrder(ctx, engine, tenant, own, order)
	if err != nil {
		return view, false, err
	}
	if err := startPayerSearch(ctx, engine, tenant, order); err != nil {
		return view, false, err
	}
	s := newStart(tenant, order)
	s.Cancelled = cancelled
	created, err := begin(ctx, engine, s, RequestHash(order))
	if err != nil {
		return view, false, err
	}
	view, err = engine.Lookup(ctx, batchKey(tenant, order.ID))
	return view, created, err
}
