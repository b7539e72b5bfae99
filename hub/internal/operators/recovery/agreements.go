package recovery

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/orders/starts"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment/journal"
)

// recoverAgreements lists the agreements that were opened after the backup. Only their callers have the variables that they began with,
// so only those can open them again. One that was cancelled stays so.
func (r *run) recoverAgreements(ctx context.Context) error {
	return eachItem(ctx, r.old.Agreements, ops.AgreementFilter{Opened: r.period()}, func(a ops.Agreement) error {
		id := a.Agreement.ID
		switch _, err := r.engine.Lookup(ctx, journal.KeyOfAgreement(a.Tenant, id)); {
		case !errors.Is(err, sdk.ErrNotFound):
			return err
		case a.State == contract.AgreementCancelled:
			r.cancelled.Add(1)
			return starts.KeepCancelled(ctx, r.engine, a.Tenant, id)
		}
		r.LostAgreements = append(r.LostAgreements, Item{
			TransactionID: id, Tenant: a.Tenant, CorrelationID: a.Agreement.Key, State: string(a.State),
			Error: a.Agreement.CreatedBy + " can open " + a.Process + " again with the same key",
		})
		return starts.KeepHolder(ctx, r.engine, a.Tenant, a.Agreement)
	})
}
