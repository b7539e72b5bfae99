package telemetry

import (
	"errors"

	"github.com/prometheus/client_golang/prometheus"
)

// DebitCapRejections registers a tenant's counter of the transfers that its Mojaloop switch rejected for the net debit cap, and returns
// the function that increments it. The series starts at 0, so that an alert sees the first rejection.
func (t *Telemetry) DebitCapRejections(tenant string) func() {
	counter := prometheus.NewCounter(prometheus.CounterOpts{
		Name:        "payhub_mojaloop_debit_cap_rejections_total",
		Help:        "Transfers that the Mojaloop switch rejected for the tenant's net debit cap or liquidity.",
		ConstLabels: prometheus.Labels{"tenant": tenant},
	})
	var known prometheus.AlreadyRegisteredError
	if errors.As(t.Metrics.Register(counter), &known) {
		counter, _ = known.ExistingCollector.(prometheus.Counter)
	}
	return counter.Inc
}
