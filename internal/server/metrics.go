package server

import (
	"strconv"

	"github.com/payhub/payhub/engine/export"
	enginenode "github.com/payhub/payhub/engine/node"
	"github.com/payhub/payhub/engine/record"
	"github.com/prometheus/client_golang/prometheus"
)

// figures is a collector that reads a list of figures when it is asked. docs/reference/metrics.md has all figures of a node.
type figures struct {
	descriptions []*prometheus.Desc
	kinds        []prometheus.ValueType
	read         func() []reading
}

// reading is one number per description, for one value of the label.
type reading struct {
	label   string
	numbers []float64
}

// figure is one number that figures reads.
type figure struct {
	name, help string
	kind       prometheus.ValueType
}

// newFigures makes the collector; an empty label is none.
func newFigures(label string, constant prometheus.Labels, list []figure, read func() []reading) *figures {
	f := &figures{read: read}
	var labels []string
	if label != "" {
		labels = []string{label}
	}
	for _, one := range list {
		f.descriptions = append(f.descriptions, prometheus.NewDesc(one.name, one.help, labels, constant))
		f.kinds = append(f.kinds, one.kind)
	}
	return f
}

// Describe implements prometheus.Collector.
func (f *figures) Describe(out chan<- *prometheus.Desc) {
	for _, d := range f.descriptions {
		out <- d
	}
}

// Collect implements prometheus.Collector.
func (f *figures) Collect(out chan<- prometheus.Metric) {
	for _, r := range f.read() {
		var labels []string
		if r.label != "" {
			labels = []string{r.label}
		}
		for i, value := range r.numbers {
			out <- prometheus.MustNewConstMetric(f.descriptions[i], f.kinds[i], value, labels...)
		}
	}
}

// ofPartition is the label that all figures of a partition have.
func ofPartition(id int32) prometheus.Labels {
	return prometheus.Labels{"partition": strconv.Itoa(int(id))}
}

// partitionMetrics are the figures of a partition, its log and its state.
func partitionMetrics(h *enginenode.Hosted) prometheus.Collector {
	const count, gauge = prometheus.CounterValue, prometheus.GaugeValue
	return newFigures("", ofPartition(h.ID), []figure{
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
	}, func() []reading {
		s, st := h.Partition.Stats(), h.Replica.Store().Stats()
		return []reading{{"", []float64{
			truth(s.Leads), float64(h.Replica.Term()), float64(s.Queued), float64(s.QueueSize), float64(s.Commands), float64(s.Batches),
			float64(s.Bytes), float64(s.Pushes), float64(s.Yields), float64(s.Refused), s.JobWait.Seconds(), float64(s.Quarantined), float64(st.LayerBytes), float64(st.DiskBytes),
		}}}
	})
}

// truth is 1 for true.
func truth(b bool) float64 {
	if b {
		return 1
	}
	return 0
}

// exporterMetrics are the figures of a partition's exporters, while this node leads it; with Zeebe's names beside ours.
func exporterMetrics(h *enginenode.Hosted, lag func(export.Status) float64) prometheus.Collector {
	const count, gauge = prometheus.CounterValue, prometheus.GaugeValue
	return newFigures("exporter", ofPartition(h.ID), []figure{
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
	}, func() []reading {
		var rows []reading
		for _, s := range h.ExporterLags() {
			position, records := float64(s.Flushed), float64(s.Records)
			rows = append(rows, reading{s.ID, []float64{
				position, records, float64(s.Failures), truth(s.Failure != ""), truth(s.Wanted == record.ExporterGivenUp),
				lag(s.Status), float64(s.Behind), float64(s.Held), position, position, records,
			}})
		}
		return rows
	})
}
