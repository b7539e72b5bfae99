package watch

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/phee/current"
	"github.com/payhub/payhub/internal/phee/jobs"
)

// ProtectLegs returns systems that reject the release or reversal of an operation that belongs to a payment with legs. It would change
// the books behind the payment's journal. A guarded system has no register of such an operation, and would report success without undoing
// it. Payments are looked up under apis, for each of the tenants.
func ProtectLegs(systems jobs.Systems, engine current.Engine, tenants []string, apis ...string) jobs.Systems {
	return func(tenant string) (ams.System, bool) {
		system, known := systems(tenant)
		if !known {
			return nil, false
		}
		return protecting{System: system, engine: engine, apis: apis, tenant: tenant, tenants: tenants}, true
	}
}

type protecting struct {
	ams.System
	engine  current.Engine
	apis    []string
	tenant  string
	tenants []string
}

// Release looks only at its own tenant's payments, because the payer's tenant owns the payment of a hold.
func (p protecting) Release(ctx context.Context, request ams.ReleaseRequest) ams.Outcome[ams.Receipt] {
	return p.unlessOwned(ctx, request.Hold, []string{p.tenant}, func() ams.Outcome[ams.Receipt] { return p.System.Release(ctx, request) })
}

// Reverse implements ams.System.
func (p protecting) Reverse(ctx context.Context, request ams.ReverseRequest) ams.Outcome[ams.Receipt] {
	return p.unlessOwned(ctx, request.Original, p.tenants, func() ams.Outcome[ams.Receipt] { return p.System.Reverse(ctx, request) })
}

// unlessOwned undoes a target, unless a payment with legs counts on it. Every reference of such a payment begins with its id.
func (p protecting) unlessOwned(
	ctx context.Context, target ams.Reference, owners []string, undo func() ams.Outcome[ams.Receipt],
) ams.Outcome[ams.Receipt] {
	id, _, derived := strings.Cut(string(target), ":")
	if !derived || id == "" {
		return undo()
	}
	for _, owner := range owners {
		view, err := current.Find(ctx, p.engine, owner, id, p.apis)
		if errors.Is(err, sdk.ErrNotFound) || errors.Is(err, sdk.ErrNotSupported) {
			continue
		}
		if err != nil {
			return ams.NotSent[ams.Receipt](fmt.Errorf("read payment %s: %w", id, err))
		}
		if withLegs := entry.WithLegs(view); withLegs != nil && withLegs.Status().State != contract.Aborted {
			return ams.Rejected[ams.Receipt](ams.Code(contract.CodeNotAdmitted), "it belongs to a payment with legs: refund or cancel that payment")
		}
		break
	}
	return undo()
}
