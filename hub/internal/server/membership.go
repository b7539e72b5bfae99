package server

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/engine/cluster"
	"github.com/payhub/payhub/engine/gateway/actuator"
	enginenode "github.com/payhub/payhub/engine/node"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/hub/internal/durability/auditkey"
	"github.com/payhub/payhub/hub/internal/durability/logarchive"
	"github.com/payhub/payhub/hub/internal/operators/backoffice"
)

// clusterRoles are the names of roles, as the API writes them.
var clusterRoles = map[cluster.Role]string{cluster.Leader: "leader", cluster.Follower: "follower", cluster.Inactive: "inactive"}

// membership is this process's place in its cluster. Endpoints read it while the node starts, so its methods return nil until then.
type membership struct {
	engine    atomic.Pointer[enginenode.Node]
	gateway   atomic.Pointer[enginenode.Gateway] // of a gateway without an engine
	auditRing atomic.Pointer[auditkey.Ring]
	monitor   atomic.Pointer[logarchive.Monitor] // of an engine with a backup store
}

func (m *membership) local() actuator.Cluster {
	if engine := m.engine.Load(); engine != nil {
		return engine
	}
	return nil
}

func (m *membership) backups() actuator.Backups {
	if engine := m.engine.Load(); engine != nil {
		return engine.Backups()
	}
	return nil
}

// nodes are those that a gateway without an engine forwards management requests to.
func (m *membership) nodes() actuator.Nodes {
	if g := m.gateway.Load(); g != nil {
		return g
	}
	return nil
}

// member is an engine, or a gateway without one.
type member interface {
	Router() *cluster.Router
	ExporterStates(ctx context.Context) enginenode.ExporterStates
	PausedByNode(ctx context.Context) map[int32][]string
}

func (m *membership) member() member {
	if engine := m.engine.Load(); engine != nil {
		return engine
	}
	if g := m.gateway.Load(); g != nil {
		return g
	}
	return nil
}

// clusterFacts returns the topology as this process sees it, and the exporters of all partitions, for the operations API.
func clusterFacts(ctx context.Context, p process) backoffice.Cluster {
	facts := backoffice.Cluster{
		Version: p.options.Version, Nodes: []backoffice.ClusterNode{}, Exporters: []backoffice.ClusterExporter{},
		NotReady: p.notReady(), OwnStore: p.Operations.Store == "sqlite",
	}
	if p.IsDrill {
		drill := backoffice.Finding{Level: backoffice.Wait, What: drillNotice, Cure: drillCure}
		facts.Findings = append(facts.Findings, drill)
	}
	m := p.cluster.member()
	if m == nil {
		return facts
	}
	facts.Findings = append(facts.Findings, pauseFindings(m.PausedByNode(ctx))...)
	topology := m.Router().Topology()
	facts.ClusterSize, facts.PartitionsCount, facts.ReplicationFactor = topology.ClusterSize, topology.PartitionsCount, topology.ReplicationFactor
	for _, b := range topology.Brokers {
		one := backoffice.ClusterNode{
			NodeID: b.NodeID, Address: fmt.Sprintf("%s:%d", b.Host, b.Port), Version: b.Version,
			Partitions: []backoffice.ClusterCopy{},
		}
		for _, part := range b.Partitions {
			one.Partitions = append(one.Partitions,
				backoffice.ClusterCopy{PartitionID: part.ID, Role: clusterRoles[part.Role], Healthy: part.Healthy})
		}
		facts.Nodes = append(facts.Nodes, one)
	}
	states := m.ExporterStates(ctx)
	facts.Silent = states.Silent
	for _, s := range states.Exporters {
		one := backoffice.ClusterExporter{ExporterID: s.ID, Partitions: []backoffice.ExporterProgress{}}
		for _, id := range slices.Sorted(maps.Keys(s.Lags)) {
			lag := s.Lags[id]
			progress := backoffice.ExporterProgress{PartitionID: id, Position: lag.Flushed, Failure: lag.Failure}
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

// pauseFindings reports each pause, because it lasts until an administrator ends it, even across restarts.
func pauseFindings(byNode map[int32][]string) (all []backoffice.Finding) {
	kinds := map[string]backoffice.Finding{
		enginenode.PausedProcessing: {
			Level: backoffice.Bad, What: "Processing is paused on node %d: the partitions that it leads accept no payments.",
			Cure: "Send POST /actuator/partitions/resumeProcessing to that node's management port.",
		},
		enginenode.PausedExporting: {
			Level: backoffice.Bad, What: "Exporting is paused on node %d: the audit stream and the lists lack its partitions' new records.",
			Cure: "Send POST /actuator/exporting/resume to a management port.",
		},
		enginenode.PausedCompaction: {
			Level: backoffice.Wait, What: "Log compaction is paused on node %d, so its disk fills up.",
			Cure: "Send POST /actuator/exporting/resume to a management port.",
		},
	}
	for _, id := range slices.Sorted(maps.Keys(byNode)) {
		for _, activity := range byNode[id] {
			finding := kinds[activity]
			finding.What = fmt.Sprintf(finding.What, id)
			all = append(all, finding)
		}
	}
	return all
}
