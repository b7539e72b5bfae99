package reaper

import (
	"context"
	"errors"
	"fmt"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/current"
	"github.com/payhub/payhub/internal/phee/jobs"
	"github.com/payhub/payhub/internal/phee/observer"
)

// TransferQuery says what became of a payment's transfer at a scheme: Done, Rejected, Unknown, or None if it sent none there.
type TransferQuery func(ctx context.Context, tenant, transactionID string) contract.Result

// FenceBeforeRelease returns systems that release the hold of a payment only when its payee cannot be paid: the scheme has aborted
// the transfer or, between two tenants, the credit has been rejected by the payee's system, reversed or fenced. This protects every
// flow in which an operator's decision leads straight to the release: hold-check, and instances of earlier versions of
// resolve-outcome and mojaloop-transfer. Payments are looked up under apis.
func FenceBeforeRelease(systems jobs.Systems, engine Engine, scheme TransferQuery, apis ...string) jobs.Systems {
	return func(tenant string) (ams.System, bool) {
		system, known := systems(tenant)
		if !known {
			return nil, false
		}
		return fencing{System: system, systems: systems, engine: engine, scheme: scheme, apis: apis, tenant: tenant}, true
	}
}

var errPaid = errors.New("the credit is done")

type fencing struct {
	ams.System
	systems jobs.Systems
	engine  Engine
	scheme  TransferQuery
	apis    []string
	tenant  string
}

// Release is NotSent for as long as the credit stands or may still arrive.
func (f fencing) Release(ctx context.Context, request ams.ReleaseRequest) ams.Outcome[ams.Receipt] {
	if id, ours := transaction(request.Hold); ours {
		if err := f.fenceCredit(ctx, id); err != nil {
			return ams.NotSent[ams.Receipt](fmt.Errorf("the hold is kept while the payee may be paid: %w", err))
		}
	}
	return f.System.Release(ctx, request)
}

func (f fencing) fenceCredit(ctx context.Context, transactionID string) error {
	switch transfer := f.scheme(ctx, f.tenant, transactionID); transfer.Outcome {
	case contract.Rejected:
		return nil
	case contract.Done:
		return errors.New("the scheme has committed the transfer")
	case contract.Unknown:
		return errors.New(transfer.Reason)
	}
	view, err := current.Find(ctx, f.engine, f.tenant, transactionID, f.apis)
	if errors.Is(err, sdk.ErrNotFound) || errors.Is(err, sdk.ErrNotSupported) {
		return nil
	}
	if err != nil {
		return err
	}
	p := observer.Of(view)
	steps, account := p.Steps(), p.Reported.PayeeLookup.Account
	if steps.Hold.Outcome != contract.Done {
		return nil
	}
	credit := steps.Credit
	paid := credit.Outcome == contract.Done
	if paid && account == "" && credit.Source != contract.SourceOperator {
		return errPaid
	}
	if account == "" || credit.Outcome == contract.Rejected && credit.Source != contract.SourceOperator {
		return nil
	}
	payee, known := f.systems(p.Terms.PayeeTenant)
	if !known {
		return fmt.Errorf("tenant %q has no account system", p.Terms.PayeeTenant)
	}
	status, _ := payee.Status(ctx, ams.Reference(contract.Key(transactionID, contract.OpCredit))).Value()
	if status.State == ams.StateRejected || status.State == ams.StateReversed {
		return nil
	}
	if paid && status.State != ams.StateNone { // not reversed here: its booking may be on its way
		return errPaid
	}
	fenced, err := fence(ctx, payee, transactionID)
	if err == nil && fenced.Outcome != contract.None {
		err = errors.New("the payee's account system cannot reverse or fence")
	}
	return err
}
