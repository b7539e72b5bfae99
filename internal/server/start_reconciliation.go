package server

import (
	"cmp"
	"context"
	"path/filepath"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/api"
	"github.com/payhub/payhub/hub/inbox"
	"github.com/payhub/payhub/hub/operations"
	"github.com/payhub/payhub/hub/ops"
)

// startReconciliation executes the reconciliations of the tenants whose books this node can read. It returns nil without a store or tenants.
func (n *node) startReconciliation(ctx context.Context, client *sdk.Client, store *ops.Store, box *inbox.Inbox, l *ledgers) (*operations.Reconciler, error) {
	tenants := map[string]operations.ReconciledTenant{}
	systems, err := n.accountSystems(client, l)
	if err != nil {
		return nil, err
	}
	for _, t := range n.Hub.Tenants {
		// Only nodes with the role connectors open payhub's own ledgers.
		if store == nil || cmp.Or(t.AccountSystem.Kind, "ledger") == "ledger" && l.books[t.ID] == nil {
			if t.Reconciliation.Daily != "" {
				n.log.Warn("this node does not run the daily reconciliation: it needs an operations store and, for a ledger, the role connectors", "tenant", t.ID)
			}
			continue
		}
		zone, err := time.LoadLocation(cmp.Or(t.Reconciliation.TimeZone, t.AccountSystem.TimeZone))
		if err != nil {
			n.log.Warn("the tenant is not reconciled: its time zone is unknown", "tenant", t.ID, "error", err)
			continue
		}
		system, _ := systems(t.ID)
		tenants[t.ID] = operations.ReconciledTenant{System: system, Zone: zone, Daily: t.Reconciliation.Daily}
	}
	if len(tenants) == 0 {
		return nil, nil
	}
	r := operations.NewReconciler(store, operations.ReconcilerOptions{
		Tenants: tenants, Engine: client, Receive: box.Receive, PaymentAPIs: append(api.TransferAPIs(), contract.APISchemeTransfers),
		Folder: filepath.Join(n.Engine.Data, "reconciliation.tmp"), Retention: n.Operations.Retention, Log: n.log, Now: time.Now,
		Partitions: func(ctx context.Context) (int, error) {
			topology, err := client.Gateway().Topology(ctx, &gatewaypb.TopologyRequest{})
			return int(topology.GetPartitionsCount()), err
		},
	})
	serving, stop := context.WithCancel(context.WithoutCancel(ctx))
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		r.Serve(serving)
	}()
	n.onStop("reconciliation", func(context.Context) error {
		stop()
		<-ended
		return nil
	})
	return r, n.metrics.Register(reconciliationMetrics{r})
}

var (
	openBreaksMetric = prometheus.NewDesc("payhub_reconciliation_open_breaks",
		"Reconciliation breaks that wait for an operator in the exception queue.", []string{"tenant"}, nil)
	overdueMetric = prometheus.NewDesc("payhub_reconciliation_overdue",
		"1 while the day that is due by a tenant's daily schedule has no finished reconciliation.", []string{"tenant"}, nil)
)

// reconciliationMetrics reads its metrics from the operations store, so all nodes report the same.
type reconciliationMetrics struct{ reconciler *operations.Reconciler }

// Describe implements prometheus.Collector.
func (reconciliationMetrics) Describe(to chan<- *prometheus.Desc) {
	to <- openBreaksMetric
	to <- overdueMetric
}

// Collect implements prometheus.Collector.
func (m reconciliationMetrics) Collect(to chan<- prometheus.Metric) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	tenants, _ := m.reconciler.Health(ctx) // the store's own metrics log that it does not respond
	for _, t := range tenants {
		to <- prometheus.MustNewConstMetric(openBreaksMetric, prometheus.GaugeValue, float64(t.OpenBreaks), t.Tenant)
		overdue := 0.0
		if t.Overdue {
			overdue = 1
		}
		to <- prometheus.MustNewConstMetric(overdueMetric, prometheus.GaugeValue, overdue, t.Tenant)
	}
}
