package server

import (
	"context"
	"errors"
	"time"

	"github.com/payhub/payhub/adapters/ams/jobs"
	"github.com/payhub/payhub/adapters/ams/reaper"
	"github.com/payhub/payhub/adapters/mojaloop"
	"github.com/payhub/payhub/connectors/phee/gsma"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/api"
	"github.com/payhub/payhub/hub/ops"
	"github.com/payhub/payhub/hub/tenant"
	"github.com/payhub/payhub/internal/config"
	"github.com/payhub/payhub/internal/payment/watch"
)

// How long a hold may be there without an end before somebody asks about it, and how often holds are looked at.
const (
	holdGrace = time.Hour
	holdEvery = 10 * time.Minute
)

// startReaper serves the jobs that look after holds without an end, and starts the process of each tenant that asks for them.
// The process is in the log: it is started once, whichever node does it.
func (n *node) startReaper(ctx context.Context, client *sdk.Client, systems jobs.Systems, wallets gsma.Providers) error {
	if _, err := client.Lookup(ctx, sdk.OnceKey{Tenant: "probe", API: "reaper", Key: "probe"}); errors.Is(err, sdk.ErrNotSupported) {
		n.log.Warn("stale holds are not checked: this needs payhub's own engine")
		return nil
	}
	callBack := func(change contract.Change) reaper.Changed {
		return func(ctx context.Context, payment contract.EndedPayment) error {
			return paymentChanged(ctx, client, payment, change)
		}
	}
	scheme := carriers(n.Hub.Tenants, gsma.Connector{Providers: wallets, Engine: client}, reaper.Recorded(client, api.TransferAPIs()...), reaper.LocalScheme(systems))
	handlers := reaper.Handlers(reaper.Options{
		Systems: systems, Engine: client, Log: n.log, Payments: reaper.Lookups(client, api.TransferAPIs()...),
		Scheme:   watch.Decided(scheme, client, api.TransferAPIs()...),
		Settle:   reaper.LateBookings(client, callBack(contract.ChangeLateSuccess), api.TransferAPIs()...),
		Released: reaper.Tells(client, callBack(contract.ChangeRelease), api.TransferAPIs()...),
	})
	if err := n.serveJobs(ctx, client, "reaper", handlers); err != nil {
		return err
	}
	starting, stop := context.WithCancel(context.WithoutCancel(ctx))
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		for _, t := range n.Hub.Tenants {
			n.startTenantReaper(starting, client, t.ID)
		}
	}()
	n.onStop("start of the hold reaper", func(context.Context) error {
		stop()
		<-ended
		return nil
	})
	return nil
}

// fenced makes the release of a payment's hold wait until its payee cannot be paid, and rejects the keys of an earlier payment and
// credits beyond the terms.
func (n *node) fenced(systems jobs.Systems, client *sdk.Client) jobs.Systems {
	participants := mojaloop.Participants{}
	for _, t := range n.Hub.Tenants {
		if t.Scheme != tenant.SchemeMojaloop {
			continue
		}
		p, err := n.participant(t)
		if err != nil { // a node without the role hub starts without the scheme's keys
			n.log.Warn("this node cannot query the scheme, so it keeps the holds of transfers in doubt", "tenant", t.ID, "error", err)
			p = nil
		} else {
			n.onStop("participant "+t.ID, func(context.Context) error {
				p.Close()
				return nil
			})
		}
		participants[t.ID] = p
	}
	outcomes := mojaloop.NewOutcomes(participants, client, api.TransferAPIs()...)
	systems = watch.RejectReusedKeys(systems, client, n.Engine.Idempotency.Retention, time.Now, api.TransferAPIs()...)
	systems = jobs.WithinTerms(systems, client, api.TransferAPIs()...)
	return reaper.FenceBeforeRelease(systems, client, outcomes.Query, api.TransferAPIs()...)
}

// carriers asks everybody who may have carried a tenant's transfer: its mobile money provider, then the Mojaloop scheme or, between tenants
// of this hub, the payee's account system. What the provider knows of went that way.
func carriers(tenants []config.Tenant, wallets gsma.Connector, mojaloop, local reaper.Scheme) reaper.Scheme {
	participants := map[string]bool{}
	for _, t := range tenants {
		participants[t.ID] = t.Scheme == tenant.SchemeMojaloop
	}
	return func(ctx context.Context, r contract.SchemeStateRequest) (contract.Result, error) {
		if _, has := wallets.Providers(r.Tenant); has || r.AtProvider {
			said := wallets.Became(ctx, r.Tenant, r.TransactionID)
			if said.Outcome == contract.None && r.AtProvider { // the engine may have forgotten what was sent
				said = contract.Result{Outcome: contract.Unknown, Reason: "the provider has no trace of a transfer that may have been sent to it"}
			}
			if said.Outcome != contract.None || r.PayeeTenant == "" && !participants[r.Tenant] {
				return said, nil
			}
		}
		if participants[r.Tenant] {
			return mojaloop(ctx, r)
		}
		return local(ctx, r)
	}
}

// startTenantReaper starts the process of one tenant, as soon as the engine takes it: the ready flows may not be deployed yet.
func (n *node) startTenantReaper(ctx context.Context, client *sdk.Client, id string) {
	for ctx.Err() == nil {
		err := reaper.Start(ctx, client, id, holdGrace, holdEvery)
		if err == nil || errors.Is(err, sdk.ErrNotSupported) {
			return
		}
		select {
		case <-ctx.Done():
		case <-time.After(time.Second):
		}
	}
}

// startPaymentSweep needs an operations store, which names the payments to look at.
func (n *node) startPaymentSweep(ctx context.Context, client *sdk.Client, store *ops.Store) {
	if store == nil {
		return
	}
	ctx, stop := context.WithCancel(context.WithoutCancel(ctx))
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		watch.Sweep(ctx, client, store, n.Hub.StallTimeout, n.log)
	}()
	n.onStop("sweep of payments", func(context.Context) error {
		stop()
		<-ended
		return nil
	})
}
