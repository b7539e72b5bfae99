package api

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/orders/payroll"
	"github.com/payhub/payhub/hub/internal/rules/directory"
)

// uploadProblem maps an error of [payroll.Service.Accept]. conflict is the status of a reused key.
func uploadProblem(ctx context.Context, err error, conflict int) *Problem {
	if invalid, ok := errors.AsType[*payroll.RowsError](err); ok {
		return rowsProblem(invalid)
	}
	if invalid, ok := errors.AsType[*payroll.RequestError](err); ok {
		return problem(http.StatusBadRequest, faultCodes[invalid.Fault], invalid.Reason).at(invalid.Field)
	}
	switch {
	case errors.Is(err, payroll.ErrBusy):
		return tooManyFiles()
	case errors.Is(err, payroll.ErrTooManyRows):
		return problem(http.StatusRequestEntityTooLarge, codeFormat, err.Error())
	case errors.As(err, new(*payroll.RepeatCheckError)):
		return engineProblem(ctx, err, "")
	case errors.As(err, new(*directory.UnavailableError)):
		p := problem(http.StatusServiceUnavailable, codeUnreachable, err.Error()+"; nothing was started, so repeat the request later")
		p.retryAfter = 10 * time.Second
		return p
	case errors.As(err, new(*intake.UnsupportedError)):
		return problem(http.StatusNotImplemented, codeNotThere, err.Error())
	case errors.Is(err, sdk.ErrKeyReused):
		const reused = "Transaction already Exists: " + headerCorrelation + " was used before for another file, or with other headers"
		p := problem(conflict, codeExists, reused)
		p.cause = err
		return p.at(headerCorrelation)
	}
	return batchProblem(ctx, err)
}

func rowsProblem(invalid *payroll.RowsError) *Problem {
	var v violations
	for _, x := range invalid.Violations {
		v.add(faultCodes[x.Fault], x.Path(", "), "%s", x.Problem)
	}
	p := v.problem()
	if invalid.Unlisted != "" {
		p.Errors = append(p.Errors, Violation{categories[codeFormat], codeFormat, invalid.Unlisted})
	}
	return p
}

func tooManyFiles() *Problem {
	p := problem(http.StatusTooManyRequests, codeDenied, payroll.ErrBusy.Error()+"; repeat the same request with the same "+headerCorrelation)
	p.retryAfter = 10 * time.Second
	return p
}

// batchProblem is [engineProblem] for the errors of package batch.
func batchProblem(ctx context.Context, err error) *Problem {
	var busy *sdk.Busy
	var invalid batch.InvalidError
	switch {
	case errors.As(err, &invalid):
		return problem(http.StatusBadRequest, codeFormat, invalid.Error()).at("rows")
	case errors.Is(err, batch.ErrNotRetryable):
		return problem(http.StatusConflict, codeExists, err.Error())
	case errors.As(err, &busy):
		p := problem(http.StatusServiceUnavailable, codeUnreachable, busy.Cause.Error()+"; repeat the request later")
		p.retryAfter = busy.After
		return p
	}
	return engineProblem(ctx, err, flows.Batch)
}
