// Package reaper serves the jobs of the processes hold-reaper and hold-check: it finds holds that nobody ended, asks what became
// of their payments and asks the scheme. Nothing about it is kept here; the processes are in the engine's log.
//
// A hold is released only when its payment is over in the engine, nothing of it is booked, and the scheme says that it did not
// commit. A Mojaloop scheme is asked by the process itself, and a transfer that it committed is booked. A payment that this
// engine has never heard of may live in another one, so that is left to a person.
package reaper

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/current"
	"github.com/payhub/payhub/internal/phee/jobs"
	"github.com/payhub/payhub/internal/phee/observer"
)

// Engine is what the reaper needs of the engine; *sdk.Client is one.
type Engine interface {
	CreateOnce(ctx context.Context, once sdk.Once) (sdk.Instance, bool, error)
	Lookup(ctx context.Context, key sdk.OnceKey) (sdk.InstanceView, error)
}

// Recorder is an [Engine] that also records the status of an ended payment.
type Recorder interface {
	Engine
	current.Journals
}

// Payments say what became of a payment: an answer of contract.JobHoldPayment.
type Payments func(ctx context.Context, tenant, transactionID string) (contract.HoldPaymentResult, error)

// Scheme says what a scheme knows of a transfer: an answer of contract.JobSchemeState. An error is no answer.
type Scheme func(ctx context.Context, request contract.SchemeStateRequest) (contract.Result, error)

// Options are what the reaper's jobs are served with. All are needed but Now and Log.
type Options struct {
	Systems  jobs.Systems
	Engine   Engine
	Payments Payments
	Scheme   Scheme
	Settle   Settle
	Released Released
	// Now is the clock that ages are judged by; nil means time.Now.
	Now func() time.Time
	// Log gets the searches for holds that failed or were incomplete; nil means slog.Default.
	Log *slog.Logger
}

// The namespaces of idempotency keys, and the processes that are started under them.
const (
	apiReaper = "reaper"

	processReaper = "hold-reaper"
	processCheck  = contract.HoldCheck
)

// Handlers serves the reaper's job types.
func Handlers(options Options) []sdk.Handler {
	if options.Now == nil {
		options.Now = time.Now
	}
	if options.Log == nil {
		options.Log = slog.Default()
	}
	return []sdk.Handler{
		holdsExpired(options), holdPayment(options.Payments), schemeState(options.Scheme), holdSettle(options.Settle), holdReleased(options.Released),
	}
}

// Lookups finds payments in the engine under the namespaces that they are started in, e.g. transfer: their key there is the
// transaction id.
func Lookups(engine current.Journals, apis ...string) Payments {
	return func(ctx context.Context, tenant, transactionID string) (contract.HoldPaymentResult, error) {
		view, err := current.Find(ctx, engine, tenant, transactionID, apis)
		if errors.Is(err, sdk.ErrNotFound) {
			return contract.HoldPaymentResult{Result: contract.Result{Outcome: contract.None, Reason: "the engine has no such payment"}}, nil
		}
		if err != nil {
			return contract.HoldPaymentResult{}, err
		}
		if err := recordStatus(ctx, engine, view); err != nil {
			return contract.HoldPaymentResult{}, err
		}
		result := judge(view)
		result.Instance = view.Key
		return result, nil
	}
}

// recordStatus pins or unpins an ended payment, so that one with an open hold does not expire where no operations store watches it.
func recordStatus(ctx context.Context, engine current.Journals, view sdk.InstanceView) error {
	if !view.Ended || len(view.Journal) == 0 {
		return nil
	}
	return current.Record(ctx, engine, view.Key)
}

// LocalScheme is the scheme between tenants of one hub: the payee's account system says whether it was credited. A credit of
// which it has no trace is fenced, since it may be on its way.
func LocalScheme(systems jobs.Systems) Scheme {
	return func(ctx context.Context, request contract.SchemeStateRequest) (contract.Result, error) {
		system, known := systems(request.PayeeTenant)
		if !known {
			return contract.Result{Outcome: contract.Unknown, Reason: "the payee's account system is not one of this hub"}, nil
		}
		outcome := system.Status(ctx, ams.Reference(contract.Key(request.TransactionID, contract.OpCredit)))
		status, done := outcome.Value()
		if !done {
			return contract.Result{}, outcome.Err()
		}
		switch status.State {
		case ams.StateNone:
			return fence(ctx, system, request.TransactionID)
		case ams.StateRejected:
			return contract.Result{Outcome: contract.Rejected, Code: contract.Code(status.Rejection.Code)}, nil
		case ams.StateReversed:
			return contract.Result{Outcome: contract.Rejected, Code: contract.CodeAlreadyReversed}, nil
		default:
			return contract.Result{Outcome: contract.Done, Reference: string(status.Reference), Source: contract.SourceScheme}, nil
		}
	}
}

// fence has an account system refuse a payment's credit for good, or undo one that has just arrived.
func fence(ctx context.Context, system ams.System, transactionID string) (contract.Result, error) {
	if can := system.Capabilities(); !can.Fences || !can.Reverse {
		return contract.Result{Outcome: contract.Unknown, Reason: "the payee's account system has no trace of the credit, and cannot rule it out"}, nil
	}
	key := ams.Reference(contract.Key(transactionID, contract.OpReverse))
	fenced := system.Reverse(ctx, ams.ReverseRequest{
		Reference: key, Original: ams.Reference(contract.Key(transactionID, contract.OpCredit)), Reason: "the payment was stopped",
	})
	if err := jobs.Trust(fenced, key).Err(); err != nil {
		return contract.Result{}, err
	}
	return contract.Result{Outcome: contract.None}, nil
}

// transaction is the payment a hold is for, false when the hold's reference is not of payhub's making.
func transaction(hold ams.Reference) (id string, ok bool) {
	id, ok = strings.CutSuffix(string(hold), ":"+string(contract.OpHold))
	return id, ok && id != ""
}

// Recorded is the scheme as the payment's own flow heard it: what it wrote into the variable credit. It is for schemes that answer
// by callbacks: what it did not hear is Unknown, and hold-check asks.
func Recorded(engine Engine, apis ...string) Scheme {
	return func(ctx context.Context, request contract.SchemeStateRequest) (contract.Result, error) {
		for _, api := range apis {
			view, err := engine.Lookup(ctx, sdk.OnceKey{Tenant: request.Tenant, API: api, Key: request.TransactionID})
			if errors.Is(err, sdk.ErrNotFound) {
				continue
			}
			if err != nil {
				return contract.Result{}, err
			}
			if credit := observer.Of(view).Steps().Credit; credit.Outcome == contract.Done ||
				credit.Outcome == contract.Rejected && credit.Source != contract.SourceOperator {
				return credit, nil
			}
		}
		return contract.Result{Outcome: contract.Unknown, Reason: "the payment received no result for its transfer"}, nil
	}
}
