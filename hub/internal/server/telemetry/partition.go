package telemetry

import (
	"strconv"
	"sync"

	"github.com/payhub/payhub/engine/meter"
	enginenode "github.com/payhub/payhub/engine/node"
	"github.com/payhub/payhub/engine/record"
	"github.com/prometheus/client_golang/prometheus"
)

func partitionLabel(id int32) prometheus.Labels {
	return prometheus.Labels{"partition": strconv.Itoa(int(id))}
}

// partitionMetrics cover a partition, its log and its state.
func partitionMetrics(h *enginenode.Hosted) prometheus.Collector {
	const count, gauge = prometheus.CounterValue, prometheus.GaugeValue
	return newCollector("", partitionLabel(h.ID), []metric{
		{"payhub_partition_leads", "1 while this node leads the partition.", gauge},
		{"payhub_partition_term", "Raft term of the partition on this node.", gauge},
		{"payhub_partition_queue_commands", "Commands that wait to be decided.", gauge},
		{"payhub_partition_queue_capacity", "Capacity of the command queue.", gauge},
		{"payhub_partition_commands_total", "Commands decided.", count},
		{"payhub_partition_batches_total", "Log entries written.", count},
		{"payhub_partition_batch_bytes_total", "Bytes of log entries written.", count},
		{"payhub_partition_jobs_pushed_total", "Jobs handed to job streams.", count},
		{"payhub_partition_jobs_yielded_total", "Pushed jobs that did not reach their worker.", count},
		{"payhub_partition_refused_total", "Commands rejected because the queue or the disk was full.", count},
		{"payhub_partition_job_wait_seconds", "Queueing delay of payment jobs: the oldest job's wait, or the estimate for a new one.", gauge},
		{"payhub_partition_quarantined_total", "Commands quarantined after an engine panic.", count},
		{"payhub_state_flush_waiting_bytes", "Bytes of rows that wait in memory for the next flush.", gauge},
		{"payhub_state_disk_bytes", "Size of the state on disk.", gauge},
	}, func() []sample {
		s, st := h.Partition.Stats(), h.Replica.Store().Stats()
		return []sample{{"", []float64{
			boolValue(s.Leads), float64(h.Replica.Term()), float64(s.Queued), float64(s.QueueSize), float64(s.Commands), float64(s.Batches),
			float64(s.Bytes), float64(s.Pushes), float64(s.Yields), float64(s.Refused), s.JobWait.Seconds(), float64(s.Quarantined), float64(st.LayerBytes), float64(st.DiskBytes),
		}}}
	})
}

// exporterMetrics cover a partition's exporters while this node leads it, under Zeebe's names too.
func exporterMetrics(h *enginenode.Hosted) prometheus.Collector {
	const count, gauge = prometheus.CounterValue, prometheus.GaugeValue
	return newCollector("exporter", partitionLabel(h.ID), []metric{
		{"payhub_exporter_position", "Position of the last acknowledged record.", gauge},
		{"payhub_exporter_records_total", "Records handed to the exporter.", count},
		{"payhub_exporter_failures_total", "Failed calls of the exporter.", count},
		{"payhub_exporter_failing", "1 while the exporter is failing; the log has the error.", gauge},
		{"payhub_exporter_given_up", "1 while the exporter is dropped because its retained log nearly filled a disk.", gauge},
		{"payhub_exporter_lag_seconds", "Age of the oldest unacknowledged record.", gauge},
		{"payhub_exporter_lag_records", "Unacknowledged records.", gauge},
		{"payhub_exporter_log_bytes", "Bytes of the log that are kept for the exporter.", gauge},
		{"zeebe_exporter_last_exported_position", "The same as payhub_exporter_position.", gauge},
		{"zeebe_exporter_last_updated_exported_position", "The same as payhub_exporter_position.", gauge},
		{"zeebe_exporter_events_total", "The same as payhub_exporter_records_total.", count},
	}, func() []sample {
		var rows []sample
		for _, s := range h.ExporterLags() {
			position, records := float64(s.Flushed), float64(s.Records)
			rows = append(rows, sample{s.ID, []float64{
				position, records, float64(s.Failures), boolValue(s.Failure != ""), boolValue(s.Wanted == record.ExporterGivenUp),
				exporterLag(s.Status), float64(s.Behind), float64(s.Held), position, position, records,
			}})
		}
		return rows
	})
}

// Partitions keeps the metrics of the partitions that a node hosts.
type Partitions struct {
	registry *prometheus.Registry
	meter    *meter.Engine
	payments *paymentMetrics

	mu         sync.Mutex
	collectors map[*enginenode.Hosted][]prometheus.Collector
}

// WatchPartitions returns the observer of an engine's partitions. The caller must run its LogEnds.
func (t *Telemetry) WatchPartitions(others OtherFlows) (*Partitions, error) {
	counts, err := meter.New(t.Metrics)
	if err != nil {
		return nil, err
	}
	payments, err := newPaymentMetrics(t, others)
	return &Partitions{registry: t.Metrics, meter: counts, payments: payments, collectors: map[*enginenode.Hosted][]prometheus.Collector{}}, err
}

// Opened registers the metrics of a partition.
func (p *Partitions) Opened(h *enginenode.Hosted) {
	counted := p.meter.Partition(h.ID)
	h.Partition.Watch(func(records []record.Record) {
		counted.Committed(records)
		p.payments.committed(records)
	})
	list := []prometheus.Collector{partitionMetrics(h), zeebeMetrics(h), newLatencyMetric(h), exporterMetrics(h)}
	p.registry.MustRegister(list...)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.collectors[h] = list
}

// Closed removes them.
func (p *Partitions) Closed(h *enginenode.Hosted) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, c := range p.collectors[h] {
		p.registry.Unregister(c)
	}
	delete(p.collectors, h)
}
