package telemetry

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
)

// live is what changes with the tenants' settings.
type live struct {
	metrics atomic.Pointer[prometheus.Registry]
	tenants sync.Map // the ids that are used as labels
}

// Fork returns the telemetry of the parts that are built for one version of the tenants' settings. It has a registry of its own.
func (t *Telemetry) Fork() *Telemetry {
	fork := *t
	fork.Metrics = prometheus.NewRegistry()
	return &fork
}

// Activate serves the metrics of a fork in place of those of the previous one.
func (t *Telemetry) Activate(tenants []string) {
	t.live.metrics.Store(t.Metrics)
	for _, id := range tenants {
		t.live.tenants.Store(id, true)
	}
}

func (t *Telemetry) gather() ([]*dto.MetricFamily, error) {
	if fork := t.live.metrics.Load(); fork != nil {
		return prometheus.Gatherers{t.Metrics, fork}.Gather()
	}
	return t.Metrics.Gather()
}

// WatchSettings reports which settings a node runs, and how many problems it has with them.
func (t *Telemetry) WatchSettings(read func() (version int, fingerprint uint32, problems int)) {
	const gauge = prometheus.GaugeValue
	t.Metrics.MustRegister(newCollector("", nil, []metric{
		{"payhub_settings_version", "The version of the tenants' settings that the node runs; 0 is its own file.", gauge},
		{"payhub_settings_fingerprint", "A checksum of the tenants' settings that the node runs.", gauge},
		{"payhub_settings_problems", "Findings about settings that are written or applied, but not in force on the node.", gauge},
	}, func() []sample {
		version, fingerprint, problems := read()
		return []sample{{"", []float64{float64(version), float64(fingerprint), float64(problems)}}}
	}))
}

// WatchAPIKeys reports when API keys expire, by their names.
func (t *Telemetry) WatchAPIKeys(read func() map[string]time.Time) {
	t.Metrics.MustRegister(newCollector("client", nil, []metric{{
		"payhub_api_key_expiry_timestamp_seconds", "When the last API key of a name expires, in seconds since 1970.", prometheus.GaugeValue,
	}}, func() (samples []sample) {
		for name, at := range read() {
			samples = append(samples, sample{name, []float64{float64(at.Unix())}})
		}
		return samples
	}))
}
