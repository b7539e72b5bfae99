package v1

import (
	"context"
	"errors"
	"fmt"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/hub/internal/clients/v1/rest"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/orders/payroll"
	"github.com/payhub/payhub/hub/internal/rules/hooks"
)

// batchProblem maps an error of [payroll.Service.Accept]. separator stands between a row and its field.
func batchProblem(ctx context.Context, err error, separator string) error {
	if invalid, ok := errors.AsType[*payroll.RowsError](err); ok {
		return rowsProblem(invalid, separator)
	}
	if forbidden, ok := errors.AsType[*payroll.ForbiddenError](err); ok {
		return forbiddenAccount(forbidden.Path(separator))
	}
	if invalid, ok := errors.AsType[*payroll.RequestError](err); ok {
		return rest.InvalidFields([]rest.FieldError{{Field: invalid.Field, Detail: invalid.Reason}})
	}
	var busy *sdk.Busy
	switch {
	case errors.As(err, new(*rest.Problem)):
		return err
	case errors.Is(err, payroll.ErrBusy):
		return retryAfter(10*time.Second, rest.Errorf(rest.TooManyRequests, "%v"+again, err))
	case errors.Is(err, payroll.ErrTooManyRows):
		return rest.Errorf(rest.TooLarge, "%v", err)
	case errors.As(err, new(*payroll.RepeatCheckError)):
		return engineProblem(ctx, err, "")
	case errors.As(err, new(*intake.UnsupportedError)):
		return rest.Errorf(rest.NotSupported, "%v", err)
	case errors.Is(err, sdk.ErrKeyReused), errors.As(err, new(*intake.ForbiddenError)):
		return problemOf(err)
	case errors.As(err, &busy):
		return retryAfter(busy.After, rest.Errorf(rest.Unavailable, "%v; repeat the request later", busy.Cause))
	}
	return engineProblem(ctx, err, flows.Batch)
}

// retryProblem maps an error of [payroll.Service.Retry].
func retryProblem(ctx context.Context, err error) error {
	if invalid, ok := errors.AsType[batch.InvalidError](err); ok {
		var all []rest.FieldError
		for _, sentence := range invalid {
			all = append(all, rest.FieldError{Field: "rows", Detail: sentence})
		}
		return rest.InvalidFields(all)
	}
	switch {
	case errors.Is(err, batch.ErrNotRetryable), errors.Is(err, batch.ErrDraft):
		return rest.Errorf(rest.InvalidState, "%v", err)
	case errors.Is(err, sdk.ErrNotFound):
		return rest.Errorf(rest.InvalidState, "the batch has not started, so no row has failed")
	}
	return batchProblem(ctx, err, ", ")
}

func rowsProblem(invalid *payroll.RowsError, separator string) error {
	var all []rest.FieldError
	for _, v := range invalid.Violations {
		all = append(all, rest.FieldError{Field: v.Path(separator), Detail: v.Path(separator) + " " + v.Problem})
	}
	if invalid.Unlisted != "" {
		all = append(all, rest.FieldError{Field: "body", Detail: invalid.Unlisted})
	}
	return rest.InvalidFields(all)
}

// engineProblem maps an error of the engine during a batch or a one-time password. flow is the one that was to start.
func engineProblem(ctx context.Context, err error, flow string) error {
	var p *rest.Problem
	switch code := status.Code(err); {
	case errors.As(err, new(*intake.UnavailableError)):
		return problemOf(err)
	case code == codes.ResourceExhausted:
		p = rest.Errorf(rest.TooManyRequests, "backpressure: the engine is overloaded, or its disk is full, or a tenant's systems do not "+
			"keep up; see payhub's log for the cause"+again)
	case code == codes.Unavailable, code == codes.Aborted:
		p = rest.Errorf(rest.Unavailable, "the engine cannot be reached"+again)
	case code == codes.DeadlineExceeded, ctx.Err() != nil:
		p = rest.Errorf(rest.Unavailable, "the engine did not respond in time; the payment may have been accepted"+again)
	case code == codes.NotFound:
		reason := fmt.Sprintf("the flow %q is not deployed", flow)
		if binding, ok := errors.AsType[*hooks.BindingError](err); ok {
			reason = binding.Reason
		}
		p = rest.Errorf(rest.Unavailable, "%s; nothing was started (correct that, then repeat the request)", reason)
	default:
		p = rest.Errorf(rest.Internal, "the engine rejected the hub's command; nothing is known to have started"+again)
	}
	p.Cause = err
	return p
}

func retryAfter(wait time.Duration, p *rest.Problem) error {
	p.RetryAfter = wait
	return p
}
