package server

import (
	"context"
	"sync"
	"time"

	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
)

const (
	// replacedFlowInterval is how long an answer of the operations store is used.
	replacedFlowInterval = time.Second
	replacedFlowTimeout  = 500 * time.Millisecond
)

// supersededFlows are the released flows that a tenant of each scheme stops running when flows with legs become its default.
var supersededFlows = map[string][]string{
	tenant.SchemeLocal:     {flows.LocalTransfer},
	tenant.SchemeMojaloop:  {flows.MojaloopTransfer, flows.MojaloopPartyLookup, flows.MojaloopIncomingTransfer},
	intake.ConversionFlows: {flows.MojaloopExchangeRate, flows.MojaloopExchangeReserve},
}

// replacedFlow notices that a changed copy of a superseded flow was deployed. An installation that does so relies on its payments running
// that copy, whose checks the default flow with legs would skip.
type replacedFlow struct {
	node      *node
	store     *ops.Store
	processID string

	mu       sync.Mutex
	readAt   time.Time
	latest   int64
	replaced bool
}

// paymentModels returns nil if the configuration has chosen the default flows.
func paymentModels(h *Host, store *ops.Store) *intake.Models {
	if h.Hub.DefaultFlows != "" {
		return nil
	}
	stores := func(ctx context.Context) (bool, error) {
		if h.dev { // it follows the flows that its user edits
			return false, nil
		}
		rules, err := intake.Rules(ctx, h.Client)
		return rules != payment.FirstRules, err
	}
	configured, replaced := legsByDefault(h.node, h.Hub.Tenants), watchReplacedFlows(h.node, store)
	return &intake.Models{
		Engine: h.Client, Stores: stores, Log: h.log,
		Infer: func(ctx context.Context, scheme string) (legs, certain bool) {
			if !configured[scheme] {
				return false, true
			}
			found, certain := replaced(ctx, scheme)
			return !found, certain
		},
		Replaced: func(ctx context.Context, scheme string) bool {
			found, _ := replaced(ctx, scheme)
			return found
		},
	}
}

// watchReplacedFlows returns a query for whether any superseded flow of a scheme is replaced. store may be nil.
func watchReplacedFlows(n *node, store *ops.Store) func(ctx context.Context, scheme string) (found, certain bool) {
	watched := map[string][]*replacedFlow{}
	for scheme, ids := range supersededFlows {
		for _, id := range ids {
			watched[scheme] = append(watched[scheme], &replacedFlow{node: n, store: store, processID: id})
		}
	}
	return func(ctx context.Context, scheme string) (found, certain bool) {
		if store == nil {
			return false, true
		}
		certain = true
		for _, flow := range watched[scheme] {
			replaced, known := flow.isReplaced(ctx)
			if replaced {
				return true, true
			}
			certain = certain && known
		}
		return false, certain
	}
}

// isReplaced keeps its last answer while the store is down.
func (r *replacedFlow) isReplaced(ctx context.Context) (replaced, known bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if time.Since(r.readAt) < replacedFlowInterval {
		return r.replaced, r.latest != 0
	}
	ctx, cancel := context.WithTimeout(ctx, replacedFlowTimeout)
	defer cancel()
	if err := r.read(ctx); err != nil {
		r.node.log.Debug("the latest version of a flow cannot be read", "flow", r.processID, "error", err)
	}
	r.readAt = time.Now()
	return r.replaced, r.latest != 0
}

func (r *replacedFlow) read(ctx context.Context) error {
	found, err := r.store.Definitions(ctx, ops.DefinitionFilter{ProcessID: r.processID, Latest: true}, ops.Page{Limit: 1})
	if err != nil || len(found.Items) == 0 || found.Items[0].Key == r.latest {
		return err
	}
	definition, err := r.store.Definition(ctx, found.Items[0].Key)
	if err != nil {
		return err
	}
	r.latest, r.replaced = definition.Key, !isBuiltIn(versionOf(definition))
	if r.replaced {
		r.node.log.Info("tenants without a flow pay with the deployed copy of "+r.processID, "version", definition.Version)
	}
	return nil
}
