package telemetry

import (
	"context"
	"time"

	"github.com/payhub/payhub/hub/internal/books/reconcile"
	"github.com/prometheus/client_golang/prometheus"
)

// WatchReconciliation registers the metrics of a reconciler.
func (t *Telemetry) WatchReconciliation(r *reconcile.Service) {
	t.Metrics.MustRegister(reconciliationMetrics{r})
}

var (
	openBreaksMetric = prometheus.NewDesc("payhub_reconciliation_open_breaks",
		"Reconciliation breaks that wait for an operator.", []string{"tenant"}, nil)
	overdueMetric = prometheus.NewDesc("payhub_reconciliation_overdue",
		"1 while the day that is due by a tenant's daily schedule has no finished reconciliation.", []string{"tenant"}, nil)
)

// reconciliationMetrics reads its metrics from the operations store, so all nodes report the same.
type reconciliationMetrics struct{ reconciler *reconcile.Service }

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
