package server

import (
	"cmp"
	"context"
	"path/filepath"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/books/reconcile"
	"github.com/payhub/payhub/hub/internal/clients/api"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/inbox"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/platform/periodic"
)

// startReconciliation executes the reconciliations of the tenants whose books this node can read. It returns nil without a store or tenants.
func startReconciliation(h *Host, store *ops.Store, box *inbox.Inbox) (*reconcile.Service, error) {
	n, client := h.node, h.Client
	tenants := map[string]reconcile.Tenant{}
	rails := map[string][]string{}
	systems, err := h.accountSystems()
	if err != nil {
		return nil, err
	}
	further, err := h.furtherSystems()
	if err != nil {
		return nil, err
	}
	for _, t := range n.Hub.Tenants {
		// Only nodes with the role connectors open payhub's own ledgers.
		if store == nil || cmp.Or(t.AccountSystem.Kind, "ledger") == "ledger" && h.ledgers[t.ID] == nil {
			n.log.Info("this node does not reconcile: that needs an operations store and, for a ledger, the role connectors", "tenant", t.ID)
			continue
		}
		zone, err := time.LoadLocation(cmp.Or(t.Reconciliation.TimeZone, t.AccountSystem.TimeZone))
		if err != nil {
			n.log.Warn("the tenant is not reconciled: its time zone is unknown", "tenant", t.ID, "error", err)
			continue
		}
		system, _ := systems(t.ID)
		books := reconcile.TenantOf(t, zone, h.safeguards().Rails, h.submissions())
		books.System, books.FurtherSystems = system, furtherOf(t, further)
		tenants[t.ID] = books
		rails[t.ID] = t.RailIDs()
		if t.Scheme == tenant.SchemeMojaloop {
			rails[t.ID] = append(rails[t.ID], tenant.SchemeMojaloop)
		}
	}
	if len(tenants) == 0 {
		return nil, nil
	}
	r := reconcile.New(store, reconcile.Options{
		Tenants: tenants, Rails: rails, Engine: client, Receive: box.Receive, Decide: box.Decide,
		PaymentAPIs: append(api.TransferAPIs(), contract.APISchemeTransfers),
		Folder:      filepath.Join(n.Engine.Data, "reconciliation.tmp"), Retention: n.Operations.Retention, Log: n.log, Now: time.Now,
		DismissalsNeedApproval: slices.Contains(n.Operations.FourEyes, string(contract.ActionSettle)),
		UploadsNeedApproval:    slices.Contains(n.Operations.FourEyes, string(contract.ActionAcceptStatement)),
		Partitions:             partitionCount(client),
		AwaitsRecovery: func(ctx context.Context) (bool, error) {
			last, err := restored.Last(ctx, client)
			return last.AwaitsRecovery, err
		},
	})
	n.background(r.Serve)
	n.startJob(periodic.ReconciliationSchedule, func(ctx context.Context, _ time.Time) error { return r.Schedule(ctx) })
	n.startJob(periodic.ReconciliationRetention, r.Expire)
	n.telemetry.WatchReconciliation(r)
	return r, nil
}

func partitionCount(client *sdk.Client) func(context.Context) (int, error) {
	return func(ctx context.Context) (int, error) {
		topology, err := client.Gateway().Topology(ctx, &gatewaypb.TopologyRequest{})
		return int(topology.GetPartitionsCount()), err
	}
}
