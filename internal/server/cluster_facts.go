package server

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/payhub/payhub/engine/cluster"
	enginenode "github.com/payhub/payhub/engine/node"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/hub/operations"
)

// clusterRoles are the names of roles, as the API writes them.
var clusterRoles = map[cluster.Role]string{cluster.Leader: "leader", cluster.Follower: "follower", cluster.Inactive: "inactive"}

// member is this process in its cluster, as a node or as a gateway alone.
type member interface {
	Router() *cluster.Router
	ExporterStates(ctx context.Context) enginenode.ExporterStates
}

// member is nil while this process has no part in a cluster.
func (n *node) member() member {
	if engine := n.backups.engine.Load(); engine != nil {
		return engine
	}
	if g := n.joined.Load(); g != nil {
		return g
	}
	return nil
}

// clusterFacts is what the operations API tells of the engine: the topology as this process sees it, and the exporters of all
// partitions.
func (n *node) clusterFacts(ctx context.Context) operations.Cluster {
	facts := operations.Cluster{Version: n.version, Nodes: []operations.ClusterNode{}, Exporters: []operations.ClusterExporter{}, NotReady: n.notReady(), OwnStore: n.Operations.Store == "sqlite"}
	facts.Findings = n.accessFindings()
	m := n.member()
	if m == nil {
		return facts
	}
	topology := m.Router().Topology()
	facts.ClusterSize, facts.PartitionsCount, facts.ReplicationFactor = topology.ClusterSize, topology.PartitionsCount, topology.ReplicationFactor
	for _, b := range topology.Brokers {
		one := operations.ClusterNode{NodeID: b.NodeID, Address: fmt.Sprintf("%s:%d", b.Host, b.Port), Version: b.Version, Partitions: []operations.ClusterCopy{}}
		for _, p := range b.Partitions {
			one.Partitions = append(one.Partitions, operations.ClusterCopy{PartitionID: p.ID, Role: clusterRoles[p.Role], Healthy: p.Healthy})
		}
		facts.Nodes = append(facts.Nodes, one)
	}
	states := m.ExporterStates(ctx)
	facts.Silent = states.Silent
	for _, s := range states.Exporters {
		one := operations.ClusterExporter{ExporterID: s.ID, Partitions: []operations.ExporterProgress{}}
		for _, id := range slices.Sorted(maps.Keys(s.Lags)) {
			lag := s.Lags[id]
			progress := operations.ExporterProgress{PartitionID: id, Position: lag.Flushed, Failure: lag.Failure}
			if lag.Waiting > 0 {
				progress.Lag = max(0, time.Now().UnixMilli()-lag.Waiting)
			}
			one.Partitions = append(one.Partitions, progress)
			one.GivenUp = one.GivenUp || lag.Wanted == record.ExporterGivenUp
		}
		facts.Exporters = append(facts.Exporters, one)
	}
	return facts
}
