package inbox

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/payhub/payhub/flows/contract"
)

// Metrics count what becomes of inbound messages. A nil one counts nothing.
type Metrics struct {
	outcomes       *prometheus.CounterVec
	contradictions *prometheus.CounterVec
}

// NewMetrics registers payhub_inbox_outcomes_total{outcome,channel} and payhub_inbox_contradictions_total{channel}.
func NewMetrics(r prometheus.Registerer) (*Metrics, error) {
	m := &Metrics{
		outcomes: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "payhub_inbox_outcomes_total", Help: "Inbound messages by outcome.",
		}, []string{"outcome", "channel"}),
		contradictions: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "payhub_inbox_contradictions_total", Help: "Inbound messages that contradict an earlier one.",
		}, []string{"channel"}),
	}
	for _, c := range []prometheus.Collector{m.outcomes, m.contradictions} {
		if err := r.Register(c); err != nil {
			return nil, err
		}
	}
	return m, nil
}

func (m *Metrics) settled(outcome contract.InboxOutcome, channel string) {
	if m != nil {
		m.outcomes.WithLabelValues(string(outcome), channel).Inc()
	}
}

func (m *Metrics) contradicted(channel string) {
	if m != nil {
		m.contradictions.WithLabelValues(channel).Inc()
	}
}
