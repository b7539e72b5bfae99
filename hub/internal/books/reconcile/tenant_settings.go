package reconcile

import (
	"cmp"
	"context"
	"path/filepath"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/books/reconcile"
	"github.com/payhub/payhub/hub/internal/clients/api"
	"github.com/payhub/payhub/hub/internal/config"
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
		tenants[t.ID] = reconcile.Tenant{
			System: system, Zone: zone, Daily: t.Reconciliation.Daily, Statements: statementRails(h, t.ID),
			AccountCodes: t.Reconciliation.AccountCodes, MaxExplained: t.Reconciliation.MaxExplained.ByKind(), SuspenseAccounts: t.SuspenseAccounts,
			FurtherSystems: furtherOf(t, further), MaxExplainedPerDay: t.Reconciliation.MaxExplainedPerDay.ByKind(),
			Decrypters: decrypters(h, t.ID), Habits: railHabits(h, t.ID, zone), AccountRules: accountRules(t),
		}
		rails[t.ID] = railIDs(t)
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

func statementRails(h *Host, tenant string) map[string]reconcile.StatementRail {
	all, _ := h.rails() // the payments have opened them
	found := map[string]reconcile.StatementRail{}
	for _, c := range all {
		if reader, reads := c.Rail.(reconcile.StatementRail); reads && c.Place.Tenant == tenant {
			found[c.Place.Rail] = reader
			if stored := h.submissions().Statements(c.Place); stored != nil {
				found[c.Place.Rail] = stored
			}
		}
	}
	return found
}

func decrypters(h *Host, tenant string) map[string]rail.Decrypter {
	all, _ := h.rails() // the payments have opened them
	found := map[string]rail.Decrypter{}
	for _, c := range all {
		if decrypter, decrypts := c.Rail.(rail.Decrypter); decrypts && c.Place.Tenant == tenant {
			found[c.Place.Rail] = decrypter
		}
	}
	return found
}

// railHabits gives a rail without a calendar of its own the weekdays of the tenant's zone.
func railHabits(h *Host, tenant string, zone *time.Location) func(context.Context) map[string]reconcile.Habits {
	all, _ := h.rails() // the payments have opened them
	return func(ctx context.Context) map[string]reconcile.Habits {
		found := map[string]reconcile.Habits{}
		for _, c := range all {
			if c.Place.Tenant != tenant {
				continue
			}
			habits := reconcile.Habits{WithinDays: c.Rows.WithinDays, ReferenceLength: c.Rows.ReferenceLength}
			habits.Calendar = rail.Calendar{Zone: zone.String(), Weekend: []time.Weekday{time.Saturday, time.Sunday}}
			// While an adapter is down, its payouts are due early. Such a break clears when the row comes.
			if can, err := c.Capabilities(ctx); err == nil && can.Submissions != nil {
				habits.Calendar, habits.Submits = can.Submissions.Calendar, true
			}
			if bank, namesAccount := c.Rail.(interface{ StatementAccount() string }); namesAccount {
				habits.Account = bank.StatementAccount()
			}
			found[ops.PlaceRailPrefix+c.Place.Rail] = habits
		}
		return found
	}
}

func accountRules(t config.Tenant) (rules ops.AccountRules) {
	for _, rule := range t.Reconciliation.AccountRules {
		rules = append(rules, ops.AccountRule(rule))
	}
	return rules
}
