// Package telemetry produces a node's log, metrics and traces, with personal data masked. docs/reference/metrics.md lists the metrics.
package telemetry

import (
	"io"
	"log/slog"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/payhub/payhub/connectors/sdk/trace"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/internal/platform/periodic"
)

// Telemetry is the log, the metrics and the traces of one node.
type Telemetry struct {
	Log     *slog.Logger
	Metrics *prometheus.Registry
	// Record exports a span. It is nil until StartTracing, and without tracing.endpoint.
	Record trace.Recorder
	// Jobs runs the periodic jobs, and reports on them in Log and Metrics.
	Jobs *periodic.Runner
	// Losses are those of the exporters' destinations.
	Losses *Losses

	config  *config.Config
	version string
	masker  masker
	calls   *callMetrics
	live    *live
}

// New returns the telemetry of a node that logs to w.
func New(c *config.Config, w io.Writer, version string) *Telemetry {
	t := &Telemetry{Log: newLog(w, c), Metrics: prometheus.NewRegistry(), config: c, version: version, masker: newMasker(c)}
	t.Metrics.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}), buildMetric(version))
	t.live = &live{}
	t.calls = newCallMetrics(t.Metrics)
	t.Jobs = periodic.NewRunner(time.Now, t.Log)
	t.Losses = &Losses{now: time.Now}
	t.Metrics.MustRegister(jobMetrics(t.Jobs), lossMetric(t.Losses))
	return t
}

// MetricsHandler serves the metrics to Prometheus.
func (t *Telemetry) MetricsHandler() http.Handler {
	return promhttp.HandlerFor(t.masker.metrics(prometheus.GathererFunc(t.gather)), promhttp.HandlerOpts{})
}

// Instrument measures and traces the requests of routes.
func (t *Telemetry) Instrument(routes *http.ServeMux) http.Handler {
	return t.traced(routes, t.calls.serve(routes))
}
