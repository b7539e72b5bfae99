// Package operations has the released Go names of the operations API (/api/v1), for programs that do their own wiring. It only forwards,
// and gets no new names. A new program should use hub.Main, which serves that API.
package operations

import (
	"context"
	"encoding/json"
	"log/slog"
	"net/http"
	"sync"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/books/reconcile"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/operators/action/admin"
	"github.com/payhub/payhub/hub/internal/operators/action/instances"
	"github.com/payhub/payhub/hub/internal/operators/backoffice"
	"github.com/payhub/payhub/internal/ops"
)

// API serves the endpoints. Make one with New.
type API struct {
	parts backoffice.Dependencies
	// served is built at its first use, because an option may be applied after New.
	served func() *backoffice.API
}

// New makes the API over an operations store, which the caller closes after the last request. Close ends its streams. Without a store
// there are no lists, but operators can still act.
func New(store *ops.Store, options ...Option) *API {
	a := &API{parts: backoffice.Dependencies{
		Dependencies: action.Dependencies{Store: store, Log: slog.Default(), Now: time.Now, ApprovalTime: 24 * time.Hour},
		Timeout:      backoffice.DefaultTimeout, Gate: backoffice.ReadOnly,
	}}
	a.served = sync.OnceValue(func() *backoffice.API {
		served, _ := backoffice.New(a.parts) // It fails only for an incomplete kind of action, which no option can cause.
		return served
	})
	for _, option := range options {
		option(a)
	}
	return a
}

// Register adds the endpoints to a mux.
func (a *API) Register(mux *http.ServeMux) { a.served().Register(mux) }

// Handlers serve contract.JobOperatorAct, which is idempotent.
func (a *API) Handlers() []sdk.Handler { return a.served().Handlers() }

// Close ends the streams of events.
func (a *API) Close() { a.served().Close() }

// NeedsApproval reports whether an action of a kind waits for a second operator.
func (a *API) NeedsApproval(kind contract.ActionKind) bool { return a.served().NeedsApproval(kind) }

// Act submits an action that an operator has requested at the payment API. Without a result it has not ended. An error is a [Problem],
// or the engine's.
func (a *API) Act(ctx context.Context, action contract.OperatorAction) (contract.ActionRecord, error) {
	record, err := a.served().Act(ctx, action)
	return record, releasedError(err)
}

// BatchOperation is an action on many process instances.
type BatchOperation struct {
	Kind      contract.ActionKind // cancel, retry, move or migrate
	Instances []int64
	Target    int64             // migrate: the process definition
	Elements  map[string]string // move, migrate: target by source element id
	// Request identifies what the caller asked for, apart from the instances that matched, so that a repeat is recognized.
	Request []byte
}

// StartBatchOperation starts an action with the permissions and approval of its kind, and returns its id. An error is a *Problem.
func (a *API) StartBatchOperation(r *http.Request, b BatchOperation) (id string, err error) {
	operation := instances.BatchOperation{Kind: b.Kind, Instances: b.Instances, Target: b.Target, Elements: b.Elements}
	id, err = a.served().StartBatchOperation(r, operation, b.Request)
	return id, releasedError(err)
}

// BatchControl is a change to a batch operation that has not ended.
type BatchControl string

// The changes, named as in the engine's REST API.
const (
	CancelBatchOperation  BatchControl = "cancellation"
	SuspendBatchOperation BatchControl = "suspension"
	ResumeBatchOperation  BatchControl = "resumption"
)

// ControlBatchOperation cancels, suspends or resumes a batch operation. An error is a *Problem.
func (a *API) ControlBatchOperation(r *http.Request, id string, control BatchControl) error {
	return releasedError(a.served().ControlBatchOperation(r, id, action.Control(control)))
}

// UseApproval uses up the approval of a user's engine command, and returns the id of its action. If there is none, it requests one and
// returns FAILED_PRECONDITION. An approval is used before its command runs, so a command that fails needs a new one, and none runs twice.
func (a *API) UseApproval(ctx context.Context, by, method string, request json.RawMessage) (string, error) {
	return a.UseApprovalWithChanges(ctx, by, method, request, nil)
}

// UseApprovalWithChanges is UseApproval for a deployment. A new action shows the approver the lines that changes returns. The
// approval is bound to the request alone.
func (a *API) UseApprovalWithChanges(
	ctx context.Context, by, method string, request json.RawMessage, changes func() []string,
) (string, error) {
	id, err := a.served().UseApproval(ctx, by, admin.Command{Method: method, Request: request, Changes: changes})
	return id, releasedError(err)
}

// OptionalApproval returns the kinds of action that need an approval under maker-checker only if operations.fourEyes lists them.
func OptionalApproval() []contract.ActionKind { return backoffice.OptionalApproval() }

// Isolate limits the reads of the operations store to the tenants for which the context's request was admitted.
func Isolate(ctx context.Context) context.Context { return backoffice.Isolate(ctx) }

// ReadOnly lets every caller read, and none act.
func ReadOnly(r *http.Request, needs Permission) (string, error) {
	return backoffice.ReadOnly(r, backoffice.Permission(needs))
}

// Loopback lets every caller do everything, under the name in the header X-Operator.
func Loopback(r *http.Request, needs Permission) (string, error) {
	return backoffice.Loopback(r, backoffice.Permission(needs))
}

// Certificates admits the callers whose verified client certificate has one of some common names. Without a name it is [ReadOnly].
func Certificates(operators ...string) Gate {
	gate := backoffice.Certificates(operators...)
	return func(r *http.Request, needs Permission) (string, error) { return gate(r, backoffice.Permission(needs)) }
}

// NewReconciler returns a Reconciler that keeps its reports in a store.
func NewReconciler(store *ops.Store, options ReconcilerOptions) *Reconciler {
	return reconcile.New(store, options)
}
