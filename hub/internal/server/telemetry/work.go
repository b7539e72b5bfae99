package telemetry

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/payhub/payhub/hub/internal/operators/work"
)

// WatchWork reports the counts of the last refresh of the list of work, because a scrape must not wait for its sources.
func (t *Telemetry) WatchWork(board *work.Board) {
	t.Metrics.MustRegister(newCollector("kind", nil, []metric{
		{"payhub_work_items", "Items in the list of work, as counted once a minute.", prometheus.GaugeValue},
		{"payhub_work_oldest_seconds", "Age of the oldest item in the list of work; 0 if there is none.", prometheus.GaugeValue},
	}, func() (samples []sample) {
		for _, c := range board.LastCounts() {
			age := 0.0
			if c.OldestAt > 0 {
				age = max(0, time.Since(time.UnixMilli(c.OldestAt)).Seconds())
			}
			samples = append(samples, sample{c.Kind, []float64{float64(c.Count), age}})
		}
		return samples
	}))
}
