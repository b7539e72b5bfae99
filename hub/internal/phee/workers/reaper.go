package workers

import (
	"context"
	"errors"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/clients/api"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/internal/phee/dfsp"
	"github.com/payhub/payhub/internal/phee/gsma"
	"github.com/payhub/payhub/internal/phee/jobs"
	"github.com/payhub/payhub/internal/phee/reaper"
	"github.com/payhub/payhub/internal/phee/watch"
)

const (
	holdGrace    = time.Hour        // after which an open hold is stale
	holdInterval = 10 * time.Minute // between checks
)

// Changed reports a late change of an ended payment.
type Changed func(context.Context, contract.EndedPayment, contract.Change) error

// ReaperHandlers serve the jobs that resolve stale holds. There are none on an engine other than payhub's.
func (w *Workers) ReaperHandlers(ctx context.Context, changed Changed) ([]sdk.Handler, error) {
	client := w.Engine
	systems, err := w.Systems()
	if err != nil {
		return nil, err
	}
	wallets, err := w.Wallets()
	if err != nil {
		return nil, err
	}
	if _, err := client.Lookup(ctx, sdk.OnceKey{Tenant: "probe", API: "reaper", Key: "probe"}); errors.Is(err, sdk.ErrNotSupported) {
		w.Log.Warn("stale holds are not checked: this needs payhub's own engine")
		return nil, nil
	}
	notify := func(change contract.Change) reaper.Changed {
		return func(ctx context.Context, payment contract.EndedPayment) error {
			return changed(ctx, payment, change)
		}
	}
	provider := gsma.Connector{Providers: wallets, Engine: client}
	scheme := carriers(w.tenants(), provider, reaper.Recorded(client, api.TransferAPIs()...), reaper.LocalScheme(systems))
	return reaper.Handlers(reaper.Options{
		Systems: systems, Engine: client, Log: w.Log, Payments: reaper.Lookups(client, api.TransferAPIs()...),
		Scheme:   watch.Decided(scheme, client, api.TransferAPIs()...),
		Settle:   reaper.LateBookings(client, notify(contract.ChangeLateSuccess), api.TransferAPIs()...),
		Released: reaper.Tells(client, notify(contract.ChangeRelease), api.TransferAPIs()...),
	}), nil
}

// fenced makes the release of a payment's hold wait until its payee cannot be paid, and rejects the keys of an earlier payment and
// credits beyond the terms.
func (w *Workers) fenced(systems jobs.Systems) jobs.Systems {
	client, participants := w.Engine, mojaloop.Participants{}
	for id, open := range w.Participants {
		p, err := open()
		if err != nil { // a node without the role hub starts without the scheme's keys
			w.Log.Warn("this node cannot query the scheme, so it keeps the holds of transfers in doubt", "tenant", id, "error", err)
			p = nil
		}
		participants[id] = p
	}
	outcomes := dfsp.NewOutcomes(participants, client, api.TransferAPIs()...)
	systems = watch.RejectReusedKeys(systems, client, w.Settings.Engine.Idempotency.Retention, time.Now, api.TransferAPIs()...)
	systems = jobs.WithinTerms(systems, client, api.TransferAPIs()...)
	systems = watch.AwaitRecovery(systems, restored.NewBarrier(client).Check)
	systems = reaper.FenceBeforeRelease(systems, client, outcomes.Query, api.TransferAPIs()...)
	return watch.ProtectLegs(systems, client, w.Settings.TenantIDs(), api.TransferAPIs()...)
}

// carriers queries each rail that may have carried a transfer: the tenant's mobile money provider, then the Mojaloop scheme or, between
// tenants of this hub, the payee's account system. A transfer that the provider knows went through it.
func carriers(tenants []tenant.Tenant, wallets gsma.Connector, mojaloop, local reaper.Scheme) reaper.Scheme {
	participants := map[string]bool{}
	for _, t := range tenants {
		participants[t.ID] = t.Scheme == tenant.SchemeMojaloop
	}
	return func(ctx context.Context, r contract.SchemeStateRequest) (contract.Result, error) {
		if _, has := wallets.Providers(r.Tenant); has || r.AtProvider {
			result := wallets.Became(ctx, r.Tenant, r.TransactionID)
			if result.Outcome == contract.None && r.AtProvider { // the engine may have forgotten what was sent
				result = contract.Result{Outcome: contract.Unknown, Reason: "the provider has no trace of a transfer that may have been sent to it"}
			}
			if result.Outcome != contract.None || r.PayeeTenant == "" && !participants[r.Tenant] {
				return result, nil
			}
		}
		if participants[r.Tenant] {
			return mojaloop(ctx, r)
		}
		return local(ctx, r)
	}
}
