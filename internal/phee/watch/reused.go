package watch

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/phee/current"
	"github.com/payhub/payhub/internal/phee/jobs"
)

// RejectReusedKeys returns systems that reject the hold or credit of a payment whose keys an earlier payment has used. That happens
// when a caller's id comes again after the engine's retention: the account system would replay its old receipts, and the payment would
// be COMMITTED without moving money. Payments are looked up under apis, and only when a receipt is old.
func RejectReusedKeys(systems jobs.Systems, engine current.Engine, retention time.Duration, now func() time.Time, apis ...string) jobs.Systems {
	return func(tenant string) (ams.System, bool) {
		system, known := systems(tenant)
		if !known {
			return nil, false
		}
		return fresh{System: system, engine: engine, margin: retention / 2, now: now, apis: apis, tenant: tenant}, true
	}
}

type fresh struct {
	ams.System
	engine current.Engine
	// margin is how much older than its payment a receipt may be. A payment that a restore has lost, and that its caller sends again,
	// must get its first receipts.
	margin time.Duration
	now    func() time.Time
	apis   []string
	tenant string
}

// dateError bounds how early a receipt's time can be at an account system that keeps dates only, in any time zone.
const dateError = 48 * time.Hour

var errReused = ams.Rejection{Code: ams.CodeReferenceConflict, Reason: "the key belongs to an earlier payment with the same id"}

// Hold rejects a replayed hold of an earlier payment.
func (f fresh) Hold(ctx context.Context, request ams.HoldRequest) ams.Outcome[ams.Receipt] {
	return f.checked(ctx, f.System.Hold(ctx, request))
}

// Credit rejects a replayed credit of an earlier payment. A deposit has no hold before it.
func (f fresh) Credit(ctx context.Context, request ams.CreditRequest) ams.Outcome[ams.Receipt] {
	return f.checked(ctx, f.System.Credit(ctx, request))
}

// Status reports the hold or credit of an earlier payment as rejected.
func (f fresh) Status(ctx context.Context, reference ams.Reference) ams.Outcome[ams.Status] {
	outcome := f.System.Status(ctx, reference)
	status, _ := outcome.Value()
	switch reused, err := f.reused(ctx, status.Receipt); {
	case err != nil:
		return ams.NotSent[ams.Status](err)
	case reused:
		return ams.Done(ams.Status{Reference: reference, Operation: status.Operation, State: ams.StateRejected, Rejection: errReused})
	}
	return outcome
}

func (f fresh) checked(ctx context.Context, outcome ams.Outcome[ams.Receipt]) ams.Outcome[ams.Receipt] {
	receipt, _ := outcome.Value()
	switch reused, err := f.reused(ctx, receipt); {
	case err != nil:
		return ams.Unknown[ams.Receipt](err)
	case reused:
		return ams.Rejected[ams.Receipt](errReused.Code, "%s", errReused.Reason)
	}
	return outcome
}

func (f fresh) reused(ctx context.Context, r ams.Receipt) (bool, error) {
	id, ours := strings.CutSuffix(string(r.Reference), ":"+string(r.Operation))
	if !ours || r.Operation != ams.OperationHold && r.Operation != ams.OperationCredit || r.At.IsZero() || f.now().Sub(r.At) <= f.margin {
		return false, nil
	}
	view, err := current.Find(ctx, f.engine, f.tenant, id, f.apis)
	if errors.Is(err, sdk.ErrNotFound) || errors.Is(err, sdk.ErrNotSupported) {
		return false, nil
	}
	age := view.CreatedAt.Sub(r.At)
	if err != nil || age <= f.margin {
		return false, err
	}
	if age > dateError || r.Operation == ams.OperationCredit {
		return age > dateError, nil
	}
	outcome := f.System.Status(ctx, r.Reference) // a hold that has just been placed is still held
	status, _ := outcome.Value()
	return status.State != ams.StateHeld, outcome.Err()
}
