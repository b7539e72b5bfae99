// Package imports brings Payment Hub EE's payments into the hub, and lets every entrance find them by their callers' keys.
//
// Package imported stores them. A new payment costs a further read only if its tenant has ever imported one. The engine has a register of
// those tenants, so no setting can turn the check off.
package imports

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/backoffice"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/phee/imported"
	"github.com/payhub/payhub/internal/platform/jsonlimit"
)

// Importer implements [backoffice.Importer].
type Importer struct {
	Engine *sdk.Client
	Keys   *Keys
	// Store may be nil.
	Store *ops.Store
	Log   *slog.Logger
}

// maxPartBody has room for a part whose cells are all full.
const maxPartBody = 2 << 20

var partLimits = jsonlimit.Limits{Depth: 8, Items: imported.MaxRows, Members: 32, Values: 32 * imported.MaxRows}

// migrationWait is how long an import waits for a node that has only just started.
const migrationWait = 5 * time.Second

// Import implements [backoffice.Importer].
func (i Importer) Import(ctx context.Context, r backoffice.ImportRequest) (any, error) {
	var part imported.Part
	if err := r.Decode(maxPartBody, partLimits, &part); err != nil {
		return nil, err
	}
	select {
	case <-i.Keys.migrated:
	case <-time.After(migrationWait):
		return nil, backoffice.RejectImport(errors.New("every node must run this release, and have migrated the earlier imports"))
	}
	changes, err := storeOf(i.Engine, r.Tenant).Add(ctx, part, func(file imported.Summary) error { return r.Approve(file) })
	if errors.Is(err, imported.ErrRejected) {
		return nil, backoffice.RejectImport(err)
	}
	if err != nil {
		return nil, err
	}
	auth.NoteEffect(ctx, "%d payments of %s are imported", len(part.Rows), r.Tenant)
	report := imported.Report{Changes: changes}
	if report.Duplicates, err = i.duplicates(ctx, r.Tenant, part.Rows); err != nil {
		i.Log.ErrorContext(ctx, "imported request ids are not compared with the hub's payments", "tenant", r.Tenant, "error", err)
		report.Unchecked = true
	}
	return report, nil
}

// duplicates runs after the rows are stored, when no further payment can take their request ids.
func (i Importer) duplicates(ctx context.Context, tenant string, rows []imported.Row) (found []imported.Duplicate, _ error) {
	if i.Store == nil {
		return nil, errors.New("the hub has no operations store")
	}
	ids := map[string][]string{}
	for _, r := range rows {
		ids[r.RequestID] = append(ids[r.RequestID], r.TransactionID)
	}
	delete(ids, "")
	under, err := i.Store.TransfersUnderKeys(ctx, tenant, slices.Collect(maps.Keys(ids)))
	paysNothing := func(t ops.Transfer) bool { return t.Imported || t.State == string(contract.Aborted) }
	for _, t := range slices.DeleteFunc(under, paysNothing) {
		for _, id := range ids[t.CorrelationID] {
			found = append(found, imported.Duplicate{
				TransactionID: id, RequestID: t.CorrelationID, PaymentID: t.TransactionID, PaymentState: t.State,
			})
		}
	}
	return found, err
}
