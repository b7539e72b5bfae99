package cli

import (
	"net/http"

	"github.com/payhub/payhub/engine/gateway/rest"
	"github.com/payhub/payhub/hub/operations"
	"github.com/payhub/payhub/hub/ops"
	"github.com/payhub/payhub/hub/ops/enginequery"
	"github.com/payhub/payhub/internal/mask"
)

// startREST makes the engine's REST API, /v2, over the node's gateway. The hub serves it beside its own paths; without a hub
// it has the HTTP listener for itself.
func (n *node) startREST(engine rest.Engine, store *ops.Store) {
	config := rest.Config{Engine: engine, UserTasks: n.gateway, AdHoc: n.gateway, Ending: n.ending, Hide: mask.Secrets(false).JSON, MayRead: func(r *http.Request) error {
		_, err := n.gate()(r, operations.Read)
		return err
	}}
	config.StartBatch = n.startBatch
	if n.dev {
		config.Clock = clockControl{n}
	}
	if store != nil {
		config.Queries = enginequery.New(store)
	} else {
		config.NoQueries = "this node has no operations store; set operations.store, or call a node that has one"
	}
	n.rest = n.engineGate().web(rest.New(config))
	if n.HasRole("hub") {
		return
	}
	mux := http.NewServeMux()
	mux.Handle("/v2/", n.rest)
	mux.HandleFunc("/", notServed)
	n.serveHTTP(listenHTTP, n.traced(mux, n.calls.serve(mux)))
}
