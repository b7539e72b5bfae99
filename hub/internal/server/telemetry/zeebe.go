package telemetry

import (
	"github.com/hashicorp/raft"
	enginenode "github.com/payhub/payhub/engine/node"
	"github.com/payhub/payhub/engine/partition"
	"github.com/prometheus/client_golang/prometheus"
)

// atomixRoles are the values of atomix_role.
var atomixRoles = map[raft.RaftState]float64{raft.Follower: 1, raft.Candidate: 2, raft.Leader: 3}

// zeebeMetrics are a partition's metrics under Zeebe's names, for published dashboards. engine/meter has those counted per record.
func zeebeMetrics(h *enginenode.Hosted) prometheus.Collector {
	const count, gauge = prometheus.CounterValue, prometheus.GaugeValue
	return newCollector("", partitionLabel(h.ID), []metric{
		{"atomix_role", "This node's role in the partition: 1 follower, 2 candidate, 3 leader.", gauge},
		{"zeebe_health", "1 while the replica is healthy, 0 while it has no leader, -1 when its disk or its state has failed.", gauge},
		{"zeebe_received_request_count_total", "Commands received, including rejected ones.", count},
		{"zeebe_dropped_request_count_total", "The same as payhub_partition_refused_total.", count},
		{"zeebe_backpressure_inflight_requests_count", "The same as payhub_partition_queue_commands.", gauge},
		{"zeebe_backpressure_requests_limit", "The same as payhub_partition_queue_capacity.", gauge},
		{"zeebe_broker_jobs_pushed_count_total", "The same as payhub_partition_jobs_pushed_total.", count},
		{"zeebe_broker_jobs_push_fail_count_total", "The same as payhub_partition_jobs_yielded_total.", count},
	}, func() []sample {
		s, health := h.Partition.Stats(), 1.0
		switch {
		case h.Replica.Err() != nil:
			health = -1
		case h.Replica.Leader() == "":
			health = 0
		}
		return []sample{{"", []float64{
			atomixRoles[h.Replica.Raft().State()], health, float64(s.Commands + s.Refused), float64(s.Refused), float64(s.Queued),
			float64(s.QueueSize), float64(s.Pushes), float64(s.Yields),
		}}}
	})
}

// latencyMetric is the histogram of command latency, under Zeebe's name.
type latencyMetric struct {
	hosted      *enginenode.Hosted
	description *prometheus.Desc
}

func newLatencyMetric(h *enginenode.Hosted) latencyMetric {
	return latencyMetric{h, prometheus.NewDesc("zeebe_stream_processor_latency_seconds",
		"From a command's arrival until it is processed and committed.", nil, partitionLabel(h.ID))}
}

// Describe implements prometheus.Collector.
func (l latencyMetric) Describe(out chan<- *prometheus.Desc) { out <- l.description }

// Collect implements prometheus.Collector.
func (l latencyMetric) Collect(out chan<- prometheus.Metric) {
	s := l.hosted.Partition.Stats()
	buckets, all := map[float64]uint64{}, uint64(0)
	for i, n := range s.Latency {
		all += n
		if i < len(partition.LatencyBounds) {
			buckets[partition.LatencyBounds[i].Seconds()] = all
		}
	}
	out <- prometheus.MustNewConstHistogram(l.description, all, s.LatencySum.Seconds(), buckets)
}
