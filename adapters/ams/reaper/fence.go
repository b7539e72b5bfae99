package reaper

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/jobs"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// FenceBeforeRelease returns systems that release the hold of a payment between two tenants only after its credit has been
// rejected by the payee's system, reversed or fenced. This protects every flow in which an operator's decision leads straight to
// the release: hold-check, and instances of earlier versions of resolve-outcome. Payments are looked up under apis.
func FenceBeforeRelease(systems jobs.Systems, engine Engine, apis ...string) jobs.Systems {
	return func(tenant string) (ams.System, bool) {
		system, known := systems(tenant)
		if !known {
			return nil, false
		}
		return fencing{System: system, systems: systems, engine: engine, apis: apis, tenant: tenant}, true
	}
}

type fencing struct {
	ams.System
	systems jobs.Systems
	engine  Engine
	apis    []string
	tenant  string
}

// Release is NotSent for as long as the credit stands or may still arrive.
func (f fencing) Release(ctx context.Context, request ams.ReleaseRequest) ams.Outcome[ams.Receipt] {
	if id, ours := transaction(request.Hold); ours {
		if err := f.fenceCredit(ctx, id); err != nil {
			return ams.NotSent[ams.Receipt](fmt.Errorf("the hold is kept until the credit is reversed or fenced: %w", err))
		}
	}
	return f.System.Release(ctx, request)
}

func (f fencing) fenceCredit(ctx context.Context, transactionID string) error {
	view, err := findPayment(ctx, f.engine, f.tenant, transactionID, f.apis)
	if errors.Is(err, sdk.ErrNotFound) || errors.Is(err, sdk.ErrNotSupported) {
		return nil
	}
	if err != nil {
		return err
	}
	var payment struct {
		PayeeTenant string                `json:"payeeTenantId"`
		Payee       contract.LookupResult `json:"payeeLookup"`
		Hold        contract.Result       `json:"hold"`
		Credit      contract.Result       `json:"credit"`
	}
	readable := json.Unmarshal(view.Variables, &payment) == nil // a custom flow may use these names for something else
	if !readable || payment.Payee.Account == "" || payment.Hold.Outcome != contract.Done || !open(payment.Credit) {
		return nil
	}
	payee, known := f.systems(payment.PayeeTenant)
	if !known {
		return fmt.Errorf("tenant %q has no account system", payment.PayeeTenant)
	}
	status, _ := payee.Status(ctx, ams.Reference(contract.Key(transactionID, contract.OpCredit))).Value()
	if status.State == ams.StateRejected || status.State == ams.StateReversed {
		return nil
	}
	fenced, err := fence(ctx, payee, transactionID)
	if err == nil && fenced.Outcome != contract.None {
		err = errors.New("the payee's account system cannot reverse or fence")
	}
	return err
}

// open reports whether the payee's system has given no final result. A credit that is done is left alone: its booking may be on
// its way.
func open(credit contract.Result) bool {
	return credit.Outcome != contract.Done && (credit.Outcome != contract.Rejected || credit.Source == contract.SourceOperator)
}
