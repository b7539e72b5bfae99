package server

import (
	"context"
	"sync"
	"time"

	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/hub/ops"
)

const (
	// replacedFlowInterval is how long an answer of the operations store is used.
	replacedFlowInterval = time.Second
	replacedFlowTimeout  = 500 * time.Millisecond
)

// replacedFlow notices that a changed copy of local-transfer was deployed. An installation that does so relies on its payments running
// that copy, whose checks the default flow with legs would skip.
type replacedFlow struct {
	node  *node
	store *ops.Store

	mu       sync.Mutex
	readAt   time.Time
	latest   int64
	replaced bool
}

// watchReplacedFlow returns nil if the configuration has chosen the default flows, or there is no store to ask.
func watchReplacedFlow(n *node, store *ops.Store) func(context.Context) bool {
	if n.Hub.DefaultFlows != "" || store == nil {
		return nil
	}
	return (&replacedFlow{node: n, store: store}).isReplaced
}

// isReplaced keeps its last answer while the store is down.
func (r *replacedFlow) isReplaced(ctx context.Context) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if time.Since(r.readAt) < replacedFlowInterval {
		return r.replaced
	}
	ctx, cancel := context.WithTimeout(ctx, replacedFlowTimeout)
	defer cancel()
	if err := r.read(ctx); err != nil {
		r.node.log.Debug("the latest version of local-transfer cannot be read", "error", err)
	}
	r.readAt = time.Now()
	return r.replaced
}

func (r *replacedFlow) read(ctx context.Context) error {
	found, err := r.store.Definitions(ctx, ops.DefinitionFilter{ProcessID: flows.LocalTransfer, Latest: true}, ops.Page{Limit: 1})
	if err != nil || len(found.Items) == 0 || found.Items[0].Key == r.latest {
		return err
	}
	definition, err := r.store.Definition(ctx, found.Items[0].Key)
	if err != nil {
		return err
	}
	builtIn, _ := flows.Find(flows.LocalTransfer)
	r.latest, r.replaced = definition.Key, definition.XML != string(builtIn.BPMN())
	if r.replaced {
		r.node.log.Info("tenants that bind no flow pay with the deployed copy of local-transfer", "version", definition.Version)
	}
	return nil
}
