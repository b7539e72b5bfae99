package telemetry

import (
	"context"
	"errors"
	"strconv"
	"time"

	"github.com/payhub/payhub/internal/ops"
	"github.com/prometheus/client_golang/prometheus"
)

// WatchStore registers the metrics that are read from the operations store.
func (t *Telemetry) WatchStore(store *ops.Store) {
	age := func(since int64) float64 {
		if since == 0 {
			return 0
		}
		return max(0, time.Since(time.UnixMilli(since)).Seconds())
	}
	for _, f := range []struct {
		name, help string
		of         func(ops.InboxAges) float64
	}{
		{"payhub_inbox_buffered", "Buffered inbound messages.", func(a ops.InboxAges) float64 { return float64(a.Buffered) }},
		{"payhub_inbox_buffered_oldest_seconds", "Age of the oldest buffered inbound message.", func(a ops.InboxAges) float64 { return age(a.OldestBuffered) }},
		{"payhub_inbox_orphans", "Late and orphaned messages in the exception queue.", func(a ops.InboxAges) float64 { return float64(a.Open) }},
		{"payhub_inbox_orphan_oldest_seconds", "Age of the oldest message in the exception queue.", func(a ops.InboxAges) float64 { return age(a.OldestOpen) }},
	} {
		t.Metrics.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: f.name, Help: f.help}, func() float64 {
			ctx, cancel := context.WithTimeout(context.Background(), time.Second)
			defer cancel()
			a, err := store.InboxAges(ctx)
			if err != nil {
				t.Log.Warn("the ages of inbound messages cannot be read", "error", err)
			}
			return f.of(a)
		}))
	}
	t.Metrics.MustRegister(newStoreMetrics(store, func(err error) {
		t.Log.Warn("the metrics of waiting messages are missing: the operations store is not responding", "error", err)
	}))
}

// storeMetrics cover open payments and incidents.
type storeMetrics struct {
	store                                *ops.Store
	open, oldest, incidents, up, missing *prometheus.Desc
	warn                                 func(error)
}

func newStoreMetrics(store *ops.Store, warn func(error)) *storeMetrics {
	return &storeMetrics{
		store: store, warn: warn,
		open:      prometheus.NewDesc("payhub_payments_open", "Payments that are not final, from the operations store.", []string{"tenant", "state"}, nil),
		oldest:    prometheus.NewDesc("payhub_payments_open_oldest_seconds", "Age of the oldest of them.", []string{"tenant", "state"}, nil),
		incidents: prometheus.NewDesc("zeebe_pending_incidents_total", "Open incidents, from the operations store.", []string{"partition"}, nil),
		up:        prometheus.NewDesc("payhub_operations_store_up", "1 while the operations store is reachable.", nil, nil),
		missing: prometheus.NewDesc("payhub_operations_missing_records",
			"Records that the operations store lacks, because Kafka or the log no longer had them.", []string{"partition"}, nil),
	}
}

// Describe implements prometheus.Collector.
func (m *storeMetrics) Describe(out chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{m.open, m.oldest, m.incidents, m.up, m.missing} {
		out <- d
	}
}

// Collect implements prometheus.Collector.
func (m *storeMetrics) Collect(out chan<- prometheus.Metric) {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	waiting, err := m.store.ReadWaiting(ctx)
	topics, failed := m.store.ReadTopics(ctx)
	err = errors.Join(err, failed)
	out <- prometheus.MustNewConstMetric(m.up, prometheus.GaugeValue, boolValue(err == nil))
	if err != nil {
		m.warn(err)
		return
	}
	for _, p := range waiting.Payments {
		out <- prometheus.MustNewConstMetric(m.open, prometheus.GaugeValue, float64(p.Count), p.Tenant, p.State)
		age := max(0, time.Since(time.UnixMilli(p.Oldest))) // a scheduled payment has none until it is due
		out <- prometheus.MustNewConstMetric(m.oldest, prometheus.GaugeValue, age.Seconds(), p.Tenant, p.State)
	}
	for partition, count := range topics.Missing {
		out <- prometheus.MustNewConstMetric(m.missing, prometheus.GaugeValue, float64(count), strconv.Itoa(int(partition)))
	}
	for partition, count := range waiting.Incidents {
		out <- prometheus.MustNewConstMetric(m.incidents, prometheus.GaugeValue, float64(count), partition)
	}
}
