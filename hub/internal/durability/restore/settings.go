package restore

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/records/settings"
	"github.com/payhub/payhub/internal/ops"
)

// storedTenants returns the tenants of the settings that were applied last, or none. No engine runs before a restore, so it reads the
// action that has applied them: in the operations store, or in the previous store if only the recovery will bring it back.
func storedTenants(ctx context.Context, c *config.Loaded) ([]tenant.Tenant, error) {
	if c.Operations.Store == "none" {
		return nil, nil
	}
	var latest contract.OperatorAction
	for _, address := range []string{c.StoreAddress(), c.Operations.PreviousStore} {
		action, err := lastApply(ctx, address)
		if err != nil {
			return nil, err
		}
		if action.At.After(latest.At) {
			latest = action
		}
	}
	if latest.ID == "" {
		return nil, nil
	}
	var change settings.Change
	if err := json.Unmarshal(latest.Variables, &change); err != nil {
		return nil, err
	}
	document, err := config.DecodeDocument(change.Document)
	if err != nil {
		return nil, err
	}
	resolved, err := config.WithSecrets(ctx, c.Connectors.SecretSource(), []any(document))
	if err != nil {
		return nil, err
	}
	// Invalid settings must not block a restore, because only a running hub can correct them. Their error may also quote a secret.
	if applied, _ := c.WithDocument(resolved.([]any)); applied != nil {
		return applied.Hub.Tenants, nil
	}
	return nil, nil
}

// lastApply returns the zero value if a store has no such action. It creates no file.
func lastApply(ctx context.Context, address string) (contract.OperatorAction, error) {
	if _, err := os.Stat(address); !strings.Contains(address, "://") && errors.Is(err, fs.ErrNotExist) {
		return contract.OperatorAction{}, nil
	}
	store, err := ops.Open(ctx, address)
	if err != nil {
		return contract.OperatorAction{}, err
	}
	defer store.Close()
	filter := ops.ActionFilter{State: string(contract.ActionStateDone), Kind: string(contract.ActionApplySettings)}
	newest, err := store.Actions(ctx, filter, ops.Page{Limit: 1})
	if err != nil || len(newest.Items) == 0 {
		return contract.OperatorAction{}, err
	}
	return newest.Items[0].Action, nil
}
