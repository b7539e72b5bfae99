package server

import (
	"fmt"
	"math"
	"time"

	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/meter"
	enginenode "github.com/payhub/payhub/engine/node"
	"github.com/payhub/payhub/engine/raftlog"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/certificate"
	"github.com/prometheus/client_golang/prometheus"
)

// buildMetric names the version that runs.
func buildMetric(version string) prometheus.Collector {
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "payhub_build_info", Help: "1, with the version that runs.", ConstLabels: prometheus.Labels{"version": version},
	}, func() float64 { return 1 })
}

// logMetrics are the figures of the node's log and of the disk below it.
func logMetrics(engine *enginenode.Node, data string) prometheus.Collector {
	const count, gauge = prometheus.CounterValue, prometheus.GaugeValue
	return newFigures("", nil, []figure{
		{"payhub_log_syncs_total", "Writes to the log, each with its fsync.", count},
		{"payhub_log_bytes_total", "Bytes written to the log.", count},
		{"payhub_log_disk_bytes", "Size of the log's files.", gauge},
		{"payhub_log_sync_seconds", "Recent duration of a log write with its fsync; 0 while idle.", gauge},
		{"payhub_disk_free_bytes", "Free space on the disk of engine.data; 0 if it cannot be read.", gauge},
	}, func() []reading {
		s := engine.Log().Stats()
		free, _ := raftlog.Disk{}.Free(data) // 0 is told
		return []reading{{"", []float64{
			float64(s.Frames), float64(s.Bytes), float64(s.DiskBytes), engine.Log().SyncLatency().Seconds(), float64(free),
		}}}
	})
}

// backupMetric is when the newest backup was begun, at the node that sees to periodic ones.
func backupMetric(engine *enginenode.Node) prometheus.Collector {
	return newFigures("", nil, []figure{{
		"payhub_backup_newest_timestamp_seconds", "When the newest good backup was begun, in seconds since 1970; at the leader of partition 1 with backup.interval.",
		prometheus.GaugeValue,
	}}, func() []reading {
		if at := engine.Backups().Newest(); !at.IsZero() {
			return []reading{{"", []float64{float64(at.Unix())}}}
		}
		return nil
	})
}

// certificateMetric is when a certificate in force expires.
func certificateMetric(source *certificate.Source, use string) prometheus.Collector {
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "payhub_certificate_expiry_timestamp_seconds", Help: "When a certificate in force expires, in seconds since 1970.",
		ConstLabels: prometheus.Labels{"use": use},
	}, func() float64 { return float64(source.Status().NotAfter.Unix()) })
}

// exporterLag is the age of the oldest record that an exporter has not surely delivered, in seconds.
func exporterLag(s export.Status) float64 {
	if s.Waiting == 0 {
		return 0
	}
	return time.Since(time.UnixMilli(s.Waiting)).Seconds()
}

// watchPartitions has metrics tell of the partitions of this node: opened is called for each that it opens, closed for each
// that it closes.
func (n *node) watchPartitions() (opened, closed func(*enginenode.Hosted), err error) {
	counts, err := meter.New(n.metrics)
	if err != nil {
		return nil, nil, fmt.Errorf("metrics: %w", err)
	}
	payments, err := newPaymentMetrics(n.metrics, n.Hub.Tenants)
	if err != nil {
		return nil, nil, fmt.Errorf("metrics: %w", err)
	}
	collectors := map[*enginenode.Hosted][]prometheus.Collector{}
	payments.record, payments.ends = n.record, n.logEnds()
	opened = func(h *enginenode.Hosted) {
		counted := counts.Partition(h.ID)
		h.Partition.Watch(func(records []record.Record) {
			counted.Committed(records)
			payments.committed(records)
		})
		list := []prometheus.Collector{partitionMetrics(h), zeebeMetrics(h), newLatencyMetric(h), exporterMetrics(h, exporterLag)}
		n.metrics.MustRegister(list...)
		n.lock.Lock()
		defer n.lock.Unlock()
		collectors[h] = list
	}
	closed = func(h *enginenode.Hosted) {
		n.lock.Lock()
		defer n.lock.Unlock()
		for _, one := range collectors[h] {
			n.metrics.Unregister(one)
		}
		delete(collectors, h)
	}
	return opened, closed, nil
}

// spaceMetrics say how long the disk lasts.
func spaceMetrics(engine *enginenode.Node) prometheus.Collector {
	const gauge = prometheus.GaugeValue
	return newFigures("", nil, []figure{
		{"payhub_disk_watermark_bytes", "Free bytes below which new work is rejected.", gauge},
		{"payhub_disk_growth_bytes_per_second", "Recent rate at which free disk space shrinks.", gauge},
		{"payhub_disk_seconds_to_full", "Time until the watermark at this rate; +Inf while free space is not shrinking.", gauge},
	}, func() []reading {
		s, left := engine.Space(), math.Inf(1)
		if s.Left > 0 {
			left = s.Left.Seconds()
		}
		return []reading{{"", []float64{float64(s.Watermark), s.Growth, left}}}
	})
}
