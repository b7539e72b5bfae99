package node

import (
	"context"
	"encoding/json"
	"sync"

	"github.com/payhub/payhub/engine/cluster/gossip"
)

// managePauses queries what is paused on a node.
const managePauses = "node.pauses"

// The activities that an administrator can pause on a node.
const (
	PausedProcessing = "processing"
	PausedExporting  = "exporting"
	// PausedCompaction is a soft pause of exporting, which retains the log.
	PausedCompaction = "compaction"
)

// Paused returns the activities that are paused on this node.
func (n *Node) Paused() (activities []string) {
	p := n.paused()
	if p.Processing {
		activities = append(activities, PausedProcessing)
	}
	if p.Exporting {
		activities = append(activities, PausedExporting)
	}
	if p.KeepLog {
		activities = append(activities, PausedCompaction)
	}
	return activities
}

// PausedByNode returns [Node.Paused] of each node that responds within a second.
func (n *Node) PausedByNode(ctx context.Context) map[int32][]string {
	all := pausedByNode(ctx, n.ask, n.nodes())
	all[n.config.ID] = n.Paused()
	return all
}

// PausedByNode returns [Node.Paused] of each node that responds within a second.
func (g *Gateway) PausedByNode(ctx context.Context) map[int32][]string {
	return pausedByNode(ctx, g.router.Calls().Call, g.members())
}

func pausedByNode(ctx context.Context, ask asking, nodes []gossip.Member) map[int32][]string {
	ctx, cancel := context.WithTimeout(ctx, exportersPatience)
	defer cancel()
	paused := make([][]string, len(nodes))
	var queries sync.WaitGroup
	for i, m := range nodes {
		queries.Go(func() {
			if response, err := ask(ctx, m.ServerID(), managePauses, nil); err == nil { // an earlier release lacks the call
				_ = json.Unmarshal(response, &paused[i]) // pausesHere has written it
			}
		})
	}
	queries.Wait()
	all := map[int32][]string{}
	for i, m := range nodes {
		all[m.Node] = paused[i]
	}
	return all
}

func (n *Node) pausesHere(context.Context, string, []byte) ([]byte, error) {
	return json.Marshal(n.Paused())
}
