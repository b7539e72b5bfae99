package access

import (
	"context"
	"net/http"

	"github.com/payhub/payhub/engine/gateway"
	"github.com/payhub/payhub/engine/gateway/rest"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/hub/internal/operators/backoffice"
	"github.com/payhub/payhub/hub/internal/operators/enginequery"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/auth/guard"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/platform/mask"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// REST returns the engine's REST API over a gateway, with authorization, masking and tenant isolation. store may be nil.
func (a *Control) REST(c rest.Config, g *gateway.Server, store *ops.Store) http.Handler {
	c.Engine, c.AdHoc, c.UserTasks = g, g, g
	if a.Guard != nil {
		engine := a.Guard.Engine(g)
		c.Engine, c.AdHoc, c.UserTasks = engine, engine, ownTasks{g, store}
	}
	c.CurrentUser, c.Hide = http.HandlerFunc(guard.CurrentUser), mask.Secrets(false).JSON
	c.MayRead = func(r *http.Request) error {
		_, err := a.Gate()(r, backoffice.Read)
		return err
	}
	personal := mask.Personal(false, a.config.Mask.Fields)
	c.HideFrom = func(r *http.Request, response []byte) []byte {
		if auth.Masked(r.Context()) {
			return personal.JSON(response)
		}
		return response
	}
	return isolated{rest.New(c)}
}

// isolated limits a handler's queries to the caller's tenants.
type isolated struct{ next http.Handler }

// ServeHTTP implements http.Handler.
func (i isolated) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	i.next.ServeHTTP(w, r.WithContext(backoffice.Isolate(r.Context())))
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
	task.Request.User = auth.TaskUser(ctx, intent == record.UserTaskComplete)
	caller, ok := auth.FromContext(ctx)
	switch {
	case ok && task.Request.User != "":
		task.UserGroups, task.UserID = caller.Groups, caller.ID
	case ok && task.Assignee == caller.Name: // an operator takes the task over
		task.UserID = caller.ID
	}
	if ok && intent == record.UserTaskComplete && task.Request.User != "" {
		task.Actor = record.Actor{Name: caller.Name, ID: caller.ID}
	}
	return o.next.SubmitUserTask(ctx, key, intent, task)
}
