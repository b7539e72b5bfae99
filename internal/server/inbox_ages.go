package server

import (
	"context"
	"time"

	"github.com/payhub/payhub/hub/ops"
	"github.com/prometheus/client_golang/prometheus"
)

// registerInboxAges has metrics say how many messages from outside wait, for whom and for how long, as the operations store knows.
func (n *node) registerInboxAges(store *ops.Store) error {
	if store == nil {
		return nil
	}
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
		err := n.metrics.Register(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: f.name, Help: f.help}, func() float64 {
			ctx, cancel := context.WithTimeout(context.Background(), time.Second)
			defer cancel()
			a, err := store.InboxAges(ctx)
			if err != nil {
				n.log.Warn("the ages of inbound messages cannot be read", "error", err)
			}
			return f.of(a)
		}))
		if err != nil {
			return err
		}
	}
	n.metrics.MustRegister(newStoreMetrics(store, func(err error) {
		n.log.Warn("the metrics of waiting messages are missing: the operations store is not responding", "error", err)
	}))
	return nil
}
