package backoffice

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"
)

// Cluster is the engine as it is now: its nodes, who leads which partition, how far exporters are, and what that means.
type Cluster struct {
	ClusterSize       int32  `json:"clusterSize"`
	PartitionsCount   int32  `json:"partitionsCount"`
	ReplicationFactor int32  `json:"replicationFactor"`
	Version           string `json:"version"`
	// Findings say in words how it stands, the worst first. Those that Engines reports come last.
	Findings []Finding `json:"findings"`
	// Nodes are those that are here, by number.
	Nodes []ClusterNode `json:"nodes"`
	// Exporters are those of all partitions.
	Exporters []ClusterExporter `json:"exporters"`
	// Silent says of partitions why nothing is known of their exporters: their leader did not answer.
	Silent map[int32]string `json:"-"`
	// Missing counts records of partitions that the operations store went on without, because Kafka or the log no longer had them.
	Missing map[int32]int64 `json:"-"`
	// NotReady says why the node which answers is not ready; nothing when it is.
	NotReady []string `json:"-"`
	// OwnStore says that the lists of the node which answers are in a file of its own: it holds what this node leads.
	OwnStore bool `json:"-"`
}

// Level says how bad a finding is.
type Level string

// The levels.
const (
	Good Level = "good"
	Wait Level = "wait" // payments go on, and somebody has to look
	Bad  Level = "bad"  // payments wait
)

// Finding is one thing about the cluster, in words for a person.
type Finding struct {
	Level Level  `json:"level"`
	What  string `json:"what"`
	Cure  string `json:"cure,omitempty"`
}

// ClusterNode is a node with its copies of partitions.
type ClusterNode struct {
	NodeID     int32         `json:"nodeId"`
	Address    string        `json:"address"`
	Version    string        `json:"version"`
	Partitions []ClusterCopy `json:"partitions"`
}

// ClusterCopy is a partition at a node.
type ClusterCopy struct {
	PartitionID int32  `json:"partitionId"`
	Role        string `json:"role"` // leader, follower or inactive
	Healthy     bool   `json:"healthy"`
}

// ClusterExporter is an exporter at some partitions.
type ClusterExporter struct {
	ExporterID string             `json:"exporterId"`
	Partitions []ExporterProgress `json:"partitions"`
	// GivenUp says that it gets nothing any more, because the log kept for it had nearly filled a disk.
	GivenUp bool `json:"-"`
}

// ExporterProgress tells how far an exporter is in a partition.
type ExporterProgress struct {
	PartitionID int32  `json:"partitionId"`
	Position    int64  `json:"position"`          // of the last record that is surely delivered
	Lag         int64  `json:"lag"`               // age of the oldest one that is not, in ms
	Failure     string `json:"failure,omitempty"` // why it does not get on
}

// showCluster serves GET /api/v1/cluster.
func (a *API) showCluster(r *request) (any, error) {
	if err := r.plain(); err != nil {
		return nil, err
	}
	if a.cluster == nil {
		return nil, refuse(http.StatusNotImplemented, "use a node with the role engine or gateway", "this node is not a member of the cluster")
	}
	return a.judgedCluster(r.Context()), nil
}

// judgedCluster returns the cluster with all its findings.
func (a *API) judgedCluster(ctx context.Context) Cluster {
	c := a.cluster(ctx)
	if a.store != nil {
		ctx, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		if topics, err := a.store.ReadTopics(ctx); err == nil { // else its exporter says why it does not answer
			c.Missing = topics.Missing
		}
	}
	c.Findings = c.judge()
	return c
}

// slowExporter is how far an exporter may be behind before somebody has to look.
const slowExporter = 5 * time.Minute

// judge puts into words how the cluster stands.
func (c Cluster) judge() []Finding {
	var all []Finding
	find := func(level Level, cure, format string, args ...any) {
		all = append(all, Finding{level, fmt.Sprintf(format, args...), cure})
	}
	for p := int32(1); p <= c.PartitionsCount; p++ {
		if !slices.ContainsFunc(c.Nodes, func(n ClusterNode) bool { return n.leads(p) }) {
			find(Bad, "Start the nodes that are down. A leader is elected once the partition has a quorum.", "Partition %d has no leader: its payments are blocked.", p)
		} else if why := c.Silent[p]; why != "" {
			find(Wait, "If this persists, check that node's log.", "The exporter lag of partition %d is unknown: %s.", p, strings.TrimSuffix(why, "."))
		}
	}
	for _, reason := range c.NotReady {
		find(Bad, "Check this node's log.", "This node is not ready: %s.", strings.TrimSuffix(reason, "."))
	}
	if away := int(c.ClusterSize) - len(c.Nodes); away > 0 {
		find(Wait, "Restart them, or replace them with payhub cluster replace.", "%d of %d nodes are unreachable.", away, c.ClusterSize)
	}
	for _, n := range c.Nodes {
		for _, p := range n.Partitions {
			if !p.Healthy {
				find(Wait, "Check that node's log.", "The replica of partition %d on node %d is unhealthy.", p.PartitionID, n.NodeID)
			}
		}
	}
	for _, e := range c.Exporters {
		if e.GivenUp {
			find(Wait, "Fix its target, then run payhub exporter enable "+e.ExporterID+
				". See docs/guides/integrate/audit.md for how to recover the missed records.",
				"The exporter %s was disabled to keep payments running: the log retained for it had nearly filled a disk.", e.ExporterID)
		}
		for _, p := range e.Partitions {
			lag := time.Duration(p.Lag) * time.Millisecond
			switch {
			case p.Failure != "":
				find(Wait, "The log is retained while the disk has space. Fix its target. Removing the exporter would lose its unsent records.",
					"The exporter %s is failing on partition %d: %s.", e.ExporterID, p.PartitionID, strings.TrimSuffix(p.Failure, "."))
			case lag > slowExporter:
				find(Wait, "Check whether its target is too slow.", "The exporter %s lags by %v on partition %d.", e.ExporterID, lag.Round(time.Second), p.PartitionID)
			}
		}
	}
	for _, p := range slices.Sorted(maps.Keys(c.Missing)) {
		if n := c.Missing[p]; n > 0 {
			find(Wait, "Payments are not affected. See docs/guides/operate/cluster.md for how to rebuild the store.",
				"The operations store is missing %d records of partition %d: Kafka or the log no longer had them.", n, p)
		}
	}
	if c.OwnStore && len(c.Nodes) > 1 {
		find(Wait, "Set operations.store to postgres://… on every node, and do a rolling restart.",
			"Lists are incomplete: operations.store is sqlite, which holds only one node's partitions, and the cluster has %d nodes.", len(c.Nodes))
	}
	if all = append(all, c.Findings...); len(all) == 0 {
		find(Good, "", "Healthy: all nodes are up and every partition has a leader.")
	}
	return all
}

// leads says whether the node leads a partition.
func (n ClusterNode) leads(partition int32) bool {
	return slices.ContainsFunc(n.Partitions, func(c ClusterCopy) bool { return c.PartitionID == partition && c.Role == "leader" })
}
