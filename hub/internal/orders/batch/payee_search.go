package batch

import (
	"context"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/hub/internal/rules/payers"
)

const (
	// apiPayeeSearch is the namespace of the instances of batch-payers that have the variable varFindsPayees.
	apiPayeeSearch = "batch.payees"
	varFindsPayees = "findsPayees"
)

// PayeeSearch looks up the payees of a held or scheduled batch. It is called again after an error, and after an [sdk.Busy] when that says.
type PayeeSearch func(ctx context.Context, tenant string, order contract.BatchOrder) error

// StartPayeeSearch has the [PayeeSearch] of a batch run, once, and returns the key of its instance. A worker that has no such search
// finds the payers instead, which changes nothing.
func StartPayeeSearch(ctx context.Context, engine Engine, tenant string, order contract.BatchOrder) (sdk.OnceKey, error) {
	key := sdk.OnceKey{Tenant: tenant, API: apiPayeeSearch, Key: order.ID + "/" + order.File}
	_, _, err := engine.CreateOnce(ctx, sdk.Once{
		OnceKey: key, BodyHash: []byte(apiPayeeSearch), ProcessID: flows.BatchPayers,
		Variables: map[string]any{contract.VarTenant: tenant, contract.VarBatch: order, varFindsPayees: true},
	})
	return key, err
}

// payeeBindings are separate for each place and bank, because one identifier may have another holder at each.
func payeeBindings(engine Engine, tenant, batchID string, row contract.BatchRow) payers.Order {
	return payers.Order{Engine: engine, Tenant: tenant, ID: derived(batchID, "payee", row.PayeeTenant, row.Payee.FSP, row.BankCode)}
}

// BindPayee stores the holder that a search has found for a row's payee, if that is an alias. The first one stands.
func BindPayee(
	ctx context.Context, engine Engine, tenant string, order contract.BatchOrder, row contract.BatchRow, holder payers.Binding,
) error {
	if holder == (payers.Binding{}) || !payers.IsAlias(row.Payee) {
		return nil
	}
	if err := restored.Check(ctx, engine, time.UnixMilli(order.TakenAt)); err != nil { // The recovery may bring an earlier holder.
		return err
	}
	_, err := payeeBindings(engine, tenant, order.ID, row).Bind(ctx, row.Payee, func() (payers.Binding, error) { return holder, nil })
	return err
}

// searchedBatches lists the batches that may have bound the payees of an order, the latest first. A retry that an approver has reviewed
// has its own holders, and any other keeps those of the attempts before it.
func searchedBatches(ctx context.Context, engine Engine, tenant string, order contract.BatchOrder) ([]string, error) {
	ids := []string{order.ID}
	if order.Retry != nil {
		ids = slices.Concat(order.Retry.Of, ids)
		slices.Reverse(ids)
	} else if order.ExecuteAt == 0 {
		if wasHeld, err := read(ctx, engine, heldKey(tenant, order.ID), &struct{}{}); !wasHeld {
			return nil, err
		}
	}
	return ids, nil
}

// boundPayee returns the zero value if none of some batches has bound a row's payee.
func boundPayee(ctx context.Context, engine Engine, tenant string, batches []string, row contract.BatchRow) (none payers.Binding, _ error) {
	for _, id := range batches {
		switch holder, _, err := payeeBindings(engine, tenant, id, row).Read(ctx, row.Payee); {
		case err != nil:
			return none, err
		case holder != nil:
			return *holder, nil
		}
	}
	return none, nil
}
