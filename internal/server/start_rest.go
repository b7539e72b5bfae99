package server

import (
	"context"
	"net/http"

	"github.com/payhub/payhub/engine/gateway/rest"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/hub/operations"
	"github.com/payhub/payhub/hub/ops"
	"github.com/payhub/payhub/hub/ops/enginequery"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/auth/guard"
	"github.com/payhub/payhub/internal/mask"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// startREST makes the engine's REST API, /v2, over the node's gateway. The hub serves it beside its own paths; without a hub
// it has the HTTP listener for itself.
func (n *node) startREST(store *ops.Store) {
	personal := mask.Personal(false, n.Mask.Fields)
	config := rest.Config{
		Engine: n.gateway, UserTasks: n.gateway, AdHoc: n.gateway, Ending: n.ending, StartBatch: n.startBatch, Hide: mask.Secrets(false).JSON,
		CurrentUser: http.HandlerFunc(guard.CurrentUser),
		MayRead: func(r *http.Request) error {
			_, err := n.gate()(r, operations.Read)
			return err
		},
		HideFrom: func(r *http.Request, answer []byte) []byte {
			if auth.Masked(r.Context()) {
				return personal.JSON(answer)
			}
			return answer
		},
	}
	if n.guard != nil {
		engine := n.guard.Engine(n.gateway)
		config.Engine, config.AdHoc, config.UserTasks = engine, engine, ownTasks{n.gateway, store}
	}
	if n.dev {
		config.Clock = clockControl{n}
	}
	if store != nil {
		config.Queries = enginequery.New(store)
	} else {
		config.NoQueries = "this node has no operations store; set operations.store, or call a node that has one"
	}
	n.rest = isolated{rest.New(config)}
	if n.HasRole("hub") {
		return
	}
	mux := http.NewServeMux()
	mux.Handle("/v2/", n.rest)
	mux.HandleFunc("/", notServed)
	n.serveHTTP(listenHTTP, n.traced(mux, n.calls.serve(mux)))
}

// isolated limits a handler's queries to the caller's tenants.
type isolated struct{ next http.Handler }

// ServeHTTP implements http.Handler.
func (i isolated) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	i.next.ServeHTTP(w, r.WithContext(operations.Isolate(r.Context())))
}

// ownTasks keeps a caller from the user tasks of other tenants.
type ownTasks struct {
	next  rest.UserTaskCommands
	store *ops.Store
}

// SubmitUserTask implements rest.UserTaskCommands.
func (o ownTasks) SubmitUserTask(ctx context.Context, key int64, intent record.Intent, task record.UserTask) error {
	if err := auth.CheckTenant(ctx, ""); err != nil {
		if o.store == nil {
			return status.Error(codes.PermissionDenied, err.Error())
		}
		if _, err := enginequery.New(o.store).UserTask(ctx, key); err != nil {
			return err
		}
	}
	return o.next.SubmitUserTask(ctx, key, intent, task)
}
