package backoffice

import (
	"strings"
	"testing"
	"time"
)

// whole is a cluster of three nodes that have both partitions.
func whole() Cluster {
	c := Cluster{ClusterSize: 3, PartitionsCount: 2, ReplicationFactor: 3}
	for node := int32(0); node < 3; node++ {
		n := ClusterNode{NodeID: node}
		for p := int32(1); p <= 2; p++ {
			role := "follower"
			if node == p-1 {
				role = "leader"
			}
			n.Partitions = append(n.Partitions, ClusterCopy{p, role, true})
		}
		c.Nodes = append(c.Nodes, n)
	}
	return c
}

func TestTheClustersHealthIsPutIntoWords(t *testing.T) {
	for _, c := range []struct {
		name   string
		change func(*Cluster)
		want   string // level: a part of the text; the first finding
	}{
		{"whole", func(*Cluster) {}, "good: Healthy"},
		{"a follower is away", func(c *Cluster) { c.Nodes = c.Nodes[:2] }, "wait: 1 of 3 nodes are unreachable"},
		{"a leader is away", func(c *Cluster) { c.Nodes = c.Nodes[1:] }, "bad: Partition 1 has no leader: its payments are blocked."},
		{"a copy failed", func(c *Cluster) { c.Nodes[2].Partitions[1].Healthy = false }, "wait: The replica of partition 2 on node 2 is unhealthy."},
		{"not ready", func(c *Cluster) { c.NotReady = []string{"the disk is full"} }, "bad: This node is not ready: the disk is full."},
		{"an exporter fails", func(c *Cluster) {
			c.Exporters = []ClusterExporter{{ExporterID: "kafka", Partitions: []ExporterProgress{{PartitionID: 1, Failure: "connection refused"}}}}
		}, "wait: The exporter kafka is failing on partition 1: connection refused."},
		{
			"an exporter was given up", func(c *Cluster) { c.Exporters = []ClusterExporter{{ExporterID: "kafka", GivenUp: true}} },
			"wait: The exporter kafka was disabled to keep payments running",
		},
		{
			"a leader does not tell of its exporters", func(c *Cluster) { c.Silent = map[int32]string{2: "node 1 did not answer within 1s"} },
			"wait: The exporter lag of partition 2 is unknown: node 1 did not answer within 1s.",
		},
		{"Kafka lost records before they were in lists", func(c *Cluster) { c.Missing = map[int32]int64{1: 0, 2: 7} }, "wait: The operations store is missing 7 records of partition 2: "},
		{"a node with lists of its own was joined by others", func(c *Cluster) { c.OwnStore = true }, "wait: Lists are incomplete: operations.store is sqlite"},
		{"an exporter is slow", func(c *Cluster) {
			c.Exporters = []ClusterExporter{{ExporterID: "kafka", Partitions: []ExporterProgress{{PartitionID: 1, Lag: (10 * time.Minute).Milliseconds()}}}}
		}, "wait: The exporter kafka lags by 10m0s on partition 1."},
	} {
		cluster := whole()
		c.change(&cluster)
		all := cluster.judge()
		if got := string(all[0].Level) + ": " + all[0].What; !strings.HasPrefix(got, c.want) {
			t.Errorf("%s: %s, want %s", c.name, got, c.want)
		}
		if all[0].Level != Good && all[0].Cure == "" {
			t.Errorf("%s: nothing says what to do", c.name)
		}
	}
}
