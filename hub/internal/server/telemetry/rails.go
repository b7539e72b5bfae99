package telemetry

import (
	"context"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/payhub/payhub/hub/internal/execution/places"
)

// WatchRails registers the metrics of the tenants' rails.
func (t *Telemetry) WatchRails(all places.Set) { t.Metrics.MustRegister(railMetrics{all}) }

var (
	railPausedMetric = prometheus.NewDesc("payhub_rail_paused",
		"1 while a rail is paused, by an operator or to keep its credential from being locked.", []string{"tenant", "rail"}, nil)
	railLowMetric = prometheus.NewDesc("payhub_rail_balance_low",
		"1 while the last balance of a rail is below its lowBalance.", []string{"tenant", "rail"}, nil)
)

type railMetrics struct{ all places.Set }

// Describe implements prometheus.Collector.
func (railMetrics) Describe(to chan<- *prometheus.Desc) {
	to <- railPausedMetric
	to <- railLowMetric
}

// Collect implements prometheus.Collector.
func (m railMetrics) Collect(to chan<- prometheus.Metric) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	gauge := map[bool]float64{true: 1}
	for _, c := range m.all {
		paused, low := c.Alerts(ctx)
		to <- prometheus.MustNewConstMetric(railPausedMetric, prometheus.GaugeValue, gauge[paused], c.Place.Tenant, c.Place.Rail)
		to <- prometheus.MustNewConstMetric(railLowMetric, prometheus.GaugeValue, gauge[low], c.Place.Tenant, c.Place.Rail)
	}
}
