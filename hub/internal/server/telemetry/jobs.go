package telemetry

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/payhub/payhub/internal/platform/periodic"
)

// jobMetrics avoids the label job, which Prometheus sets itself.
func jobMetrics(jobs *periodic.Runner) prometheus.Collector {
	return newCollector("periodic_job", nil, []metric{
		{
			"payhub_periodic_job_last_success_timestamp_seconds",
			"When a periodic job last succeeded on this node, in Unix seconds; 0 if it has not.", prometheus.GaugeValue,
		},
		{"payhub_periodic_job_overdue", "1 while a periodic job that this node must run has not succeeded in time.", prometheus.GaugeValue},
	}, func() (samples []sample) {
		for _, job := range jobs.Statuses() {
			samples = append(samples, sample{job.Name, []float64{float64(max(job.LastSuccess.Unix(), 0)), boolValue(job.IsOverdue)}})
		}
		return samples
	})
}
