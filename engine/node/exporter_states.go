package node

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/payhub/payhub/engine/cluster"
)

// manageExporters asks a leader how far the exporters of its partitions are.
const manageExporters = "cluster.exporters"

// exportersPatience is how long leaders are waited for: somebody looks at a page.
const exportersPatience = time.Second

// ExporterState is an exporter as the cluster has it.
type ExporterState struct {
	ID string
	// Status is ENABLED, PAUSED, DISABLED, DELETED or GIVEN_UP, CHANGING while partitions differ, and UNKNOWN while no leader tells.
	Status string
	// Lags say how far it is behind, by partition.
	Lags map[int32]ExporterLag
}

// ExporterStates are the exporters of the whole cluster, as the leaders of its partitions tell.
type ExporterStates struct {
	Exporters []ExporterState
	// Silent says of partitions why nothing is known of their exporters now: their leader did not answer in time, or there is none.
	Silent map[int32]string
}

// ExporterStates asks the leaders of all partitions, for a second at most.
func (n *Node) ExporterStates(ctx context.Context) ExporterStates {
	return exporterStates(ctx, n.router, n.ask, n.exporterIDs())
}

// ExporterStates asks the leaders of all partitions, for a second at most.
func (g *Gateway) ExporterStates(ctx context.Context) ExporterStates {
	return exporterStates(ctx, g.router, g.router.Calls().Call, nil)
}

// asking makes a call at a node, by its server id.
type asking func(ctx context.Context, server, name string, body []byte) ([]byte, error)

// exporterStates asks each leader once. The exporters in ids are in the answer whatever leaders say.
func exporterStates(ctx context.Context, r *cluster.Router, ask asking, ids []string) ExporterStates {
	ctx, cancel := context.WithTimeout(ctx, exportersPatience)
	defer cancel()
	leaders := map[string][]int32{}
	for _, id := range r.PartitionIDs() {
		server := r.Leader(id)
		leaders[server] = append(leaders[server], id)
	}
	told, silent := map[int32][]ExporterLag{}, map[int32]string{}
	var lock sync.Mutex
	var asked sync.WaitGroup
	for server, partitions := range leaders {
		asked.Go(func() {
			led, why := ask.exporters(ctx, server)
			lock.Lock()
			defer lock.Unlock()
			for _, id := range partitions {
				if lags, ok := led[id]; ok {
					told[id] = lags
				} else {
					silent[id] = why
				}
			}
		})
	}
	asked.Wait()
	return ExporterStates{Exporters: byExporter(ids, told), Silent: silent}
}

// exporters asks a leader for the exporters of its partitions; why is for a partition that it does not tell of.
func (ask asking) exporters(ctx context.Context, server string) (led map[int32][]ExporterLag, why string) {
	if server == "" {
		return nil, "it has no leader now"
	}
	number, _, _ := strings.Cut(server, "-")
	answer, err := ask(ctx, server, manageExporters, nil)
	if err == nil {
		err = json.Unmarshal(answer, &led)
	}
	switch {
	case err == nil:
		return led, fmt.Sprintf("node %s no longer leads it", number)
	case ctx.Err() != nil:
		return nil, fmt.Sprintf("node %s, its leader, did not respond within %v", number, exportersPatience)
	}
	return nil, fmt.Sprintf("node %s, its leader, did not respond: %v", number, err)
}

// exportersHere tells of the partitions that this node leads.
func (n *Node) exportersHere(context.Context, string, []byte) ([]byte, error) {
	led := map[int32][]ExporterLag{}
	for _, h := range n.Hosted() {
		if h.Partition.Leads() {
			led[h.ID] = h.ExporterLags()
		}
	}
	return json.Marshal(led)
}

// byExporter turns what partitions tell of their exporters into what is known of each exporter.
func byExporter(ids []string, told map[int32][]ExporterLag) []ExporterState {
	all := make([]ExporterState, 0, len(ids))
	for _, id := range ids {
		all = append(all, ExporterState{ID: id, Status: "UNKNOWN", Lags: map[int32]ExporterLag{}})
	}
	for _, partition := range slices.Sorted(maps.Keys(told)) {
		for _, lag := range told[partition] {
			i := slices.IndexFunc(all, func(s ExporterState) bool { return s.ID == lag.ID })
			if i < 0 { // another node has it in its settings
				i = len(all)
				all = append(all, ExporterState{ID: lag.ID, Lags: map[int32]ExporterLag{}})
			}
			if len(all[i].Lags) > 0 && all[i].Status != lag.Wanted {
				all[i].Status = "CHANGING"
			} else {
				all[i].Status = lag.Wanted
			}
			all[i].Lags[partition] = lag
		}
	}
	return all
}
