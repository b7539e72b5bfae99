package sdk

import (
	"errors"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// Observer is told about every job of a worker. Its methods are called from many goroutines and must not block.
type Observer interface {
	JobStarted(jobType string)
	// JobEnded says what the handler made of the job (done, rejected, notSent, unknown or fatal), how
	// long it took with the report, and whether the engine took the report.
	JobEnded(jobType, outcome string, took time.Duration, reportError error)
}

type nobody struct{}

func (nobody) JobStarted(string)                             {}
func (nobody) JobEnded(string, string, time.Duration, error) {}

// Metrics is an Observer for Prometheus.
type Metrics struct {
	running  *prometheus.GaugeVec
	duration *prometheus.HistogramVec
	lost     *prometheus.CounterVec
}

// NewMetrics registers payhub_connector_jobs_running, payhub_connector_job_duration_seconds (by job type and
// outcome; its count is the number of jobs) and payhub_connector_reports_lost_total. Workers of one process share what
// was registered first.
func NewMetrics(r prometheus.Registerer) (*Metrics, error) {
	m := &Metrics{
		running: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "payhub_connector_jobs_running", Help: "Jobs whose handler runs now.",
		}, []string{"type"}),
		duration: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: "payhub_connector_job_duration_seconds", Help: "From a job's receipt to its report.",
			Buckets: prometheus.ExponentialBuckets(0.001, 2.5, 12),
		}, []string{"type", "outcome"}),
		lost: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "payhub_connector_reports_lost_total", Help: "Job results that the engine did not accept; those jobs run again or no longer exist.",
		}, []string{"type"}),
	}
	return m, errors.Join(shared(r, &m.running), shared(r, &m.duration), shared(r, &m.lost))
}

// shared registers a collector, or takes the one that is registered under its name.
func shared[C prometheus.Collector](r prometheus.Registerer, c *C) error {
	err := r.Register(*c)
	var before prometheus.AlreadyRegisteredError
	if errors.As(err, &before) {
		if first, same := before.ExistingCollector.(C); same {
			*c = first
			return nil
		}
	}
	return err
}

// JobStarted counts a running job.
func (m *Metrics) JobStarted(jobType string) { m.running.WithLabelValues(jobType).Inc() }

// JobEnded counts what became of it.
func (m *Metrics) JobEnded(jobType, outcome string, took time.Duration, reportError error) {
	m.running.WithLabelValues(jobType).Dec()
	m.duration.WithLabelValues(jobType, outcome).Observe(took.Seconds())
	if reportError != nil {
		m.lost.WithLabelValues(jobType).Inc()
	}
}
