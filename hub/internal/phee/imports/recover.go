package imports

import (
	"context"
	"errors"
	"fmt"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/recovery"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/phee/imported"
)

// Recover imports a payment again that a restore has lost, or gives it the state that it has got since the backup. So its request
// cannot be paid again.
func Recover(ctx context.Context, s recovery.Session, t ops.Transfer) (recovery.Result, error) {
	row := imported.Row{
		TransactionID: t.TransactionID, RequestID: t.CorrelationID, State: contract.State(t.State), StartedAt: t.StartedAt, EndedAt: t.EndedAt,
		Amount: contract.Amount{Value: t.Amount, Currency: t.Currency}, Reason: "it was recovered after a restore",
		Payer: contract.Party{Type: t.Details.Payer.Type, ID: t.Details.Payer.ID},
		Payee: contract.Party{Type: t.Details.Payee.Type, ID: t.Details.Payee.ID},
	}
	if t.Details.Summary != nil {
		row.Receipt = t.Details.Summary.Receipt
	}
	result := recovery.Result{Outcome: recovery.Recreated}
	view, err := s.Engine.Lookup(ctx, sdk.OnceKey{Tenant: t.Tenant, API: journal.APITransfer, Key: t.TransactionID})
	switch {
	case errors.Is(err, sdk.ErrNotFound):
	case err != nil:
		return recovery.Result{}, err
	case t.ChangedAt >= s.Since.UnixMilli() && journal.Read(view).Status().State != row.State && !changedSince(view, t):
		result.Outcome = recovery.Updated
	default: // The backup may still lack its request id.
		result.Outcome, row.State = recovery.Unchanged, journal.Read(view).Status().State
	}
	name := fmt.Sprint("recovered ", t.ChangedAt)
	_, err = storeOf(s.Engine, t.Tenant).Put(ctx, name, []imported.Row{row}, result.Outcome == recovery.Updated)
	return result, err
}

// changedSince reports whether the journal of the same instance has an entry that its record lacks.
func changedSince(view sdk.InstanceView, t ops.Transfer) bool {
	return view.Key == t.InstanceKey && len(view.Journal) > 0 && view.Journal[len(view.Journal)-1].At.UnixMilli() > t.ChangedAt
}
