package backoffice

import (
	"context"
	"errors"
	"slices"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/intake"
	"github.com/payhub/payhub/internal/platform/retry"
)

// Engine is what actions need of the engine. Errors are gRPC statuses: NOT_FOUND for keys that the engine does not know, or
// knows no more.
type Engine interface {
	Deploy(ctx context.Context, resources ...sdk.Resource) ([]sdk.Definition, error)
	CreateOnce(ctx context.Context, once sdk.Once) (sdk.Instance, bool, error)
	Lookup(ctx context.Context, key sdk.OnceKey) (sdk.InstanceView, error)
	LookupInstance(ctx context.Context, processInstanceKey int64) (sdk.InstanceView, error)
	PublishRemembered(ctx context.Context, m sdk.Message, memory time.Duration) (sdk.PublishOutcome, error)
	Cancel(ctx context.Context, processInstanceKey int64) error
	SetVariables(ctx context.Context, elementInstanceKey int64, variables any) error
	MoveToken(ctx context.Context, processInstanceKey, elementInstanceKey int64, to string, variables any) error
	UpdateJobRetries(ctx context.Context, jobKey int64, retries int32) error
	ResolveIncident(ctx context.Context, incidentKey int64) error
}

// Refunds gives payments back; [github.com/payhub/payhub/hub/api.API] does.
type Refunds interface {
	// Refund has the tenant that was paid give a payment back, once for each callerID, and returns the refund's transaction id. Without
	// an amount it is all of the payment.
	Refund(ctx context.Context, tenant, original, callerID string, amount *contract.Amount, reason string) (string, error)
	// RefundOf finds the last refund of a payment, with its state; sdk.ErrNotFound if there is none.
	RefundOf(ctx context.Context, tenant, original string) (string, contract.Status, error)
}

// Actions lets operators act, by the engine and by refunds; without it they can only look.
func Actions(e Engine, r Refunds) Option {
	return func(a *API) {
		a.engine, a.refunds = e, r
		a.assigner, _ = r.(assigner)
	}
}

// Intake lets operators assign money in suspense, and credit the rows of a statement. It must follow [Actions].
func Intake(service *intake.Service) Option {
	return func(a *API) { a.intake, a.assigner = service, service }
}

// Desk settles messages from outside that nobody waited for; [github.com/payhub/payhub/hub/inbox.Inbox] does.
type Desk interface {
	// Decide carries a decision out, once for each ActionID, and tells what came of it, and whether the message is settled by it;
	// sdk.ErrNotFound if no message with this key waits for one.
	Decide(ctx context.Context, key string, d contract.InboxDecision) (got string, settled bool, err error)
}

// Inbox lets operators decide about messages from outside.
func Inbox(d Desk) Option { return func(a *API) { a.exceptions = d } }

// gone says whether the engine does not know, or knows no more, what it was asked about.
func gone(err error) bool {
	return status.Code(err) == codes.NotFound || errors.Is(err, sdk.ErrNotFound)
}

// passing says whether an error is one of the moment: the same call may succeed later.
func passing(err error) bool {
	return slices.Contains([]codes.Code{codes.Unavailable, codes.ResourceExhausted, codes.DeadlineExceeded, codes.Aborted, codes.Canceled}, status.Code(err)) ||
		errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled)
}

// eventually looks again and again, with pauses that grow up to 100 ms, until something is so or the time is over.
func eventually(ctx context.Context, limit time.Duration, so func(context.Context) (bool, error)) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	for range (retry.Backoff{First: 10 * time.Millisecond, Max: 100 * time.Millisecond}).Attempts(ctx) {
		if ok, err := so(ctx); ok || err != nil {
			return err
		}
	}
	return nil
}
