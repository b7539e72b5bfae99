package telemetry

import (
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/payhub/payhub/engine/export"
	enginenode "github.com/payhub/payhub/engine/node"
	"github.com/payhub/payhub/engine/raftlog"
	"github.com/prometheus/client_golang/prometheus"
)

func buildMetric(version string) prometheus.Collector {
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "payhub_build_info", Help: "1, with the version that runs.", ConstLabels: prometheus.Labels{"version": version},
	}, func() float64 { return 1 })
}

// logMetrics cover the node's log and its disk.
func logMetrics(engine *enginenode.Node, data string) prometheus.Collector {
	const count, gauge = prometheus.CounterValue, prometheus.GaugeValue
	return newCollector("", nil, []metric{
		{"payhub_log_syncs_total", "Writes to the log, each with its fsync.", count},
		{"payhub_log_bytes_total", "Bytes written to the log.", count},
		{"payhub_log_disk_bytes", "Size of the log's files.", gauge},
		{"payhub_log_sync_seconds", "Recent duration of a log write with its fsync; 0 while idle.", gauge},
		{"payhub_disk_free_bytes", "Free space on the disk of engine.data; 0 if it cannot be read.", gauge},
	}, func() []sample {
		s := engine.Log().Stats()
		free, _ := raftlog.Disk{}.Free(data) // an error is reported as 0
		return []sample{{"", []float64{
			float64(s.Frames), float64(s.Bytes), float64(s.DiskBytes), engine.Log().SyncLatency().Seconds(), float64(free),
		}}}
	})
}

// backupMetric has a sample on each node that may take periodic backups, so that an alert can see that there is none.
func backupMetric(engine *enginenode.Node) prometheus.Collector {
	return newCollector("", nil, []metric{{
		"payhub_backup_newest_timestamp_seconds",
		"Start of the newest complete backup, in Unix seconds; 0 if this node knows none. The leader of partition 1 looks for it.",
		prometheus.GaugeValue,
	}}, func() []sample {
		return []sample{{"", []float64{float64(max(0, engine.Backups().Newest().Unix()))}}}
	})
}

func clockMetrics(engine *enginenode.Node) prometheus.Collector {
	return newCollector("", nil, []metric{
		{"payhub_clock_ahead_seconds", "How far the time of a partition on this node is ahead of the node's clock.", prometheus.GaugeValue},
		{"payhub_clock_jumped", "1 while this node ignores a forward jump of its clock.", prometheus.GaugeValue},
	}, func() []sample {
		_, ahead := engine.TimeAhead()
		values := []float64{ahead.Seconds(), 0}
		if engine.ClockJumped() {
			values[1] = 1
		}
		return []sample{{"", values}}
	})
}

func replicaLagMetric(engine *enginenode.Node) prometheus.Collector {
	return newCollector("partition", nil, []metric{{
		"payhub_partition_replica_lag_entries", "Entries of the leader's log that this node's replica lacks.", prometheus.GaugeValue,
	}}, func() (samples []sample) {
		for _, h := range engine.Hosted() {
			samples = append(samples, sample{strconv.Itoa(int(h.ID)), []float64{float64(h.Lag())}})
		}
		return samples
	})
}

func pauseMetric(engine *enginenode.Node) prometheus.Collector {
	return newCollector("activity", nil, []metric{{
		"payhub_node_paused", "1 while an administrator has paused processing, exporting or log compaction on this node.", prometheus.GaugeValue,
	}}, func() (samples []sample) {
		for _, activity := range []string{enginenode.PausedProcessing, enginenode.PausedExporting, enginenode.PausedCompaction} {
			values := []float64{0}
			if slices.Contains(engine.Paused(), activity) {
				values[0] = 1
			}
			samples = append(samples, sample{activity, values})
		}
		return samples
	})
}

// expiryMetric reports when a certificate expires. It has no sample while notAfter returns zero.
func expiryMetric(use string, notAfter func() time.Time) prometheus.Collector {
	return newCollector("", prometheus.Labels{"use": use}, []metric{{
		"payhub_certificate_expiry_timestamp_seconds", "When a certificate in force expires, in seconds since 1970.", prometheus.GaugeValue,
	}}, func() []sample {
		if at := notAfter(); !at.IsZero() {
			return []sample{{"", []float64{float64(at.Unix())}}}
		}
		return nil
	})
}

// exporterLag is the age of the oldest unacknowledged record, in seconds.
func exporterLag(s export.Status) float64 {
	if s.Waiting == 0 {
		return 0
	}
	return time.Since(time.UnixMilli(s.Waiting)).Seconds()
}

// spaceMetrics forecast when the disk is full.
func spaceMetrics(engine *enginenode.Node) prometheus.Collector {
	const gauge = prometheus.GaugeValue
	return newCollector("", nil, []metric{
		{"payhub_disk_watermark_bytes", "Free bytes below which new work is rejected.", gauge},
		{"payhub_disk_growth_bytes_per_second", "Recent rate at which free disk space shrinks.", gauge},
		{"payhub_disk_seconds_to_full", "Time until the watermark at this rate; +Inf while free space is not shrinking.", gauge},
	}, func() []sample {
		s, left := engine.Space(), math.Inf(1)
		if s.Left > 0 {
			left = s.Left.Seconds()
		}
		return []sample{{"", []float64{float64(s.Watermark), s.Growth, left}}}
	})
}

// WatchEngine registers the metrics of a running engine that belong to no partition.
func (t *Telemetry) WatchEngine(engine *enginenode.Node) {
	t.Metrics.MustRegister(logMetrics(engine, t.config.Engine.Data), spaceMetrics(engine), clockMetrics(engine))
	t.Metrics.MustRegister(pauseMetric(engine), replicaLagMetric(engine))
	if t.config.Backup.Store != "" && t.config.Backup.Interval > 0 {
		t.Metrics.MustRegister(backupMetric(engine))
	}
}

// WatchExpiry exports the end of a certificate. Only the first one of a use counts, because two parts may call the same host.
func (t *Telemetry) WatchExpiry(use string, notAfter func() time.Time) {
	_ = t.Metrics.Register(expiryMetric(use, notAfter))
}
