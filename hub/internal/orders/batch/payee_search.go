package batch

import (
	"context"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
)

const (
	// apiPayeeSearch is the namespace of the instances of batch-payers that have the variable varFindsPayees.
	apiPayeeSearch = "batch.payees"
	varFindsPayees = "findsPayees"
)

// PayeeSearch looks up the payees of a held batch. It is called again after an error, and after an [sdk.Busy] when that says.
type PayeeSearch func(ctx context.Context, tenant string, order contract.BatchOrder) error

// StartPayeeSearch has the [PayeeSearch] of a held batch run, once, and returns the key of its instance. A worker that has no such search
// finds the payers instead, which changes nothing.
func StartPayeeSearch(ctx context.Context, engine Engine, tenant string, order contract.BatchOrder) (sdk.OnceKey, error) {
	key := sdk.OnceKey{Tenant: tenant, API: apiPayeeSearch, Key: order.ID + "/" + order.File}
	_, _, err := engine.CreateOnce(ctx, sdk.Once{
		OnceKey: key, BodyHash: []byte(apiPayeeSearch), ProcessID: flows.BatchPayers,
		Variables: map[string]any{contract.VarTenant: tenant, contract.VarBatch: order, varFindsPayees: true},
	})
	return key, err
}
