// Package reader reads the instances that have no legs for the APIs: the payments of flows that move the money themselves, and the
// flows of requests to pay and refunds. A tenant's own flow for those may move the money too.
package reader

import (
	"context"
	"errors"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/phee/late"
	"github.com/payhub/payhub/internal/phee/observer"
	"github.com/payhub/payhub/internal/phee/translate"
)

// Reader wraps the reader of payments with legs.
type Reader struct{ Next intake.Reader }

// Read implements [intake.Reader].
func (r Reader) Read(ctx context.Context, s *intake.Service, key sdk.OnceKey, view sdk.InstanceView) (_ intake.Seen, err error) {
	if len(view.Journal) > 0 && entry.Convert(view.Journal[0]).Opens() {
		return r.Next.Read(ctx, s, key, view)
	}
	paid := observer.Of(view)
	status, ended, since := paid.Status(), view.Ended, view.CreatedAt
	if key.API == journal.APIRequest || key.API == journal.APIRefund {
		if status, err = requestState(ctx, s, view, observer.FromVariables(view.Variables, false).Status(), &since); err != nil {
			return intake.Seen{}, err
		}
		// A request that ended well goes on as the transfer that it started.
		if ended = ended && (status.State.Final() || entry.RequestState(view).State != contract.RequestAccepted); ended {
			status = status.Ended()
		} else if view.Stuck {
			status = status.Stuck()
		}
	}
	endedAt := view.EndedAt
	if imported := paid.Terms.Imported; imported != nil && imported.EndedAt != 0 {
		endedAt = time.UnixMilli(imported.EndedAt)
	}
	if view.Ended && (status.State == contract.Aborted || status.State == contract.InDoubt) {
		now, err := late.Read(ctx, s.Engine, key.Tenant, key.Key, view, status)
		switch {
		case err == nil: // while that is in doubt it is not over
			status, ended, since = now.Status, now.State.Final(), now.Since
			paid.LateCharge = now.Charge
			if status.State == contract.Committed || !now.SettledAt.IsZero() {
				endedAt = now.SettledAt
			}
		case !errors.Is(err, sdk.ErrNotFound):
			return intake.Seen{}, err
		case paid.Resolved.State != "":
			status = paid.Resolved
		}
	}
	if !status.State.Final() {
		endedAt = time.Time{}
	}
	return intake.Seen{
		Payment: translate.Payment(paid, status), ID: key.Key, CallerKey: intake.NamesOf(view).Key, Status: status, Ended: ended,
		Since: since, EndedAt: endedAt, View: view,
	}, nil
}
