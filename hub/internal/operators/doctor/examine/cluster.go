package examine

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/payhub/payhub/engine/cluster"
	enginenode "github.com/payhub/payhub/engine/node"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/durability/restore"
	"github.com/payhub/payhub/hub/internal/operators/backoffice"
)

// clusterRoles are the names of roles, as the API writes them.
var clusterRoles = map[cluster.Role]string{cluster.Leader: "leader", cluster.Follower: "follower", cluster.Inactive: "inactive"}

// Member is an engine, or a gateway without one.
type Member interface {
	Router() *cluster.Router
	ExporterStates(ctx context.Context) enginenode.ExporterStates
	PausedByNode(ctx context.Context) map[int32][]string
}

// Cluster returns the topology as a member sees it, and the exporters of all partitions, for the operations API. m may be nil.
func Cluster(ctx context.Context, c *config.Loaded, m Member) backoffice.Cluster {
	facts := backoffice.Cluster{
		Nodes: []backoffice.ClusterNode{}, Exporters: []backoffice.ClusterExporter{}, OwnStore: c.Operations.Store == "sqlite",
	}
	if c.IsDrill {
		drill := backoffice.Finding{Level: backoffice.Wait, What: restore.DrillNotice, Cure: restore.DrillCure}
		facts.Findings = append(facts.Findings, drill)
	}
	if m == nil {
		return facts
	}
	facts.Findings = append(facts.Findings, pauseFindings(m.PausedByNode(ctx))...)
	topology := m.Router().Topology()
	facts.ClusterSize, facts.PartitionsCount = topology.ClusterSize, topology.PartitionsCount
	facts.ReplicationFactor = topology.ReplicationFactor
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

// EngineWarnings lists problems of the disk and of the exporters.
func EngineWarnings(engine *enginenode.Node) (list []string) {
	space := engine.Space()
	if text := space.Warning(); text != "" {
		list = append(list, text)
	}
	for _, id := range space.GivenUp {
		list = append(list, fmt.Sprintf("exporter %s was dropped to keep payments running: the log retained for it had nearly filled "+
			"a disk. It receives nothing until it is enabled again (repair its target, then run payhub exporter enable %s; "+
			"docs/guides/integrate/audit.md describes the gap)", id, id))
	}
	for i, h := range engine.Hosted() {
		if err := h.Replica.Full(); err != nil && i == 0 { // it is one disk
			list = append(list, "new work is rejected: "+err.Error())
		}
		for _, e := range h.Exporters() {
			if e.Failure != "" {
				list = append(list,
					fmt.Sprintf("exporter %s is failing on partition %d: %s (it retries automatically)", e.ID, h.ID, e.Failure))
			}
		}
	}
	return list
}
