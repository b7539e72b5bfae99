package telemetry

import (
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// lossMemory is how long a loss is reported. A stream keeps its gap for ever, so no later event could end the report.
const lossMemory = 24 * time.Hour

// Loss means that an exporter's destination no longer has records that it had acknowledged.
type Loss struct {
	Exporter, What string
	At             time.Time
}

// Losses has the last loss of each exporter. It is safe for concurrent use.
type Losses struct {
	now func() time.Time

	mu   sync.Mutex
	last []Loss
}

// Add records a loss.
func (l *Losses) Add(exporter, what string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.last = slices.DeleteFunc(l.last, func(loss Loss) bool { return loss.Exporter == exporter })
	l.last = append(l.last, Loss{Exporter: exporter, What: what, At: l.now()})
}

// Recent lists the losses of the past day.
func (l *Losses) Recent() []Loss {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(l.last), func(loss Loss) bool { return l.now().Sub(loss.At) > lossMemory })
}

func lossMetric(losses *Losses) prometheus.Collector {
	return newCollector("exporter", nil, []metric{{
		"payhub_exporter_loss_timestamp_seconds", "When the exporter found that its destination had lost records, in Unix seconds; for a day.",
		prometheus.GaugeValue,
	}}, func() (samples []sample) {
		for _, loss := range losses.Recent() {
			samples = append(samples, sample{loss.Exporter, []float64{float64(loss.At.Unix())}})
		}
		return samples
	})
}
