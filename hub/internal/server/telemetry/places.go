package telemetry

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/payhub/payhub/hub/internal/execution/gate"
	"github.com/payhub/payhub/hub/internal/execution/places"
)

// WatchPlaces registers the metrics of the tenants' account systems and rails.
func (t *Telemetry) WatchPlaces(all *places.Directory) { t.Metrics.MustRegister(placeMetrics{all}) }

var (
	placeLabels     = []string{"tenant", "place"}
	placeDownMetric = prometheus.NewDesc("payhub_place_down",
		"1 while an account system or a rail is down.", placeLabels, nil)
	placeBacklogMetric = prometheus.NewDesc("payhub_place_backlog",
		"Payments that wait for an account system or a rail.", placeLabels, nil)
	placeOldestMetric = prometheus.NewDesc("payhub_place_oldest_waiting_seconds",
		"Age of the oldest payment that waits for an account system or a rail.", placeLabels, nil)
	ledgerStoppedMetric = prometheus.NewDesc("payhub_ledger_stopped",
		"1 while a built-in ledger is stopped because it was set back, or may have been.", placeLabels, nil)
)

type placeMetrics struct{ *places.Directory }

// Describe implements prometheus.Collector.
func (placeMetrics) Describe(to chan<- *prometheus.Desc) {
	to <- placeDownMetric
	to <- placeBacklogMetric
	to <- placeOldestMetric
	to <- ledgerStoppedMetric
}

// Collect implements prometheus.Collector.
func (m placeMetrics) Collect(to chan<- prometheus.Metric) {
	for _, p := range m.All {
		status := p.Gate.Status()
		var down float64
		if status.State == gate.StateDown {
			down = 1
		}
		var oldest time.Duration
		if status.Oldest != nil {
			oldest = m.Now().Sub(status.Oldest.AcceptedAt)
		}
		to <- prometheus.MustNewConstMetric(placeDownMetric, prometheus.GaugeValue, down, p.Tenant, p.String())
		to <- prometheus.MustNewConstMetric(placeBacklogMetric, prometheus.GaugeValue, float64(status.Backlog), p.Tenant, p.String())
		to <- prometheus.MustNewConstMetric(placeOldestMetric, prometheus.GaugeValue, oldest.Seconds(), p.Tenant, p.String())
		if p.Witness != nil {
			var stopped float64
			if p.Witness.Reason() != "" {
				stopped = 1
			}
			to <- prometheus.MustNewConstMetric(ledgerStoppedMetric, prometheus.GaugeValue, stopped, p.Tenant, p.String())
		}
	}
}
