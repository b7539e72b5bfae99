// Package starter starts the payments whose flows have no money tasks, and so move the money themselves.
//
// The engine decides whether a flow has money tasks, so a new version of it counts at once. A payment is therefore launched with legs
// first, and gets the journal of package observer only if that fails.
package starter

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/rules/hooks"
	"github.com/payhub/payhub/internal/phee/observer"
	"github.com/payhub/payhub/internal/phee/translate"
)

// Launcher wraps the launch of an [intake.Starter].
type Launcher struct {
	Next    *intake.Starter
	Tenants *tenant.Directory

	// ranWithLegs has, by process id, whether the latest start of a flow got legs.
	ranWithLegs sync.Map
}

// Launch implements [intake.Launcher].
func (l *Launcher) Launch(ctx context.Context, r intake.Request) (sdk.Instance, bool, error) {
	switch {
	case !r.IsPayment():
		return l.create(ctx, r.Once)
	case needsLegs(r):
		return l.withLegs(ctx, r)
	}
	owner, _ := l.Tenants.Get(r.Terms.Owner())
	flow := r.Once.ProcessID
	cannotPayOut := flow == flows.MojaloopTransfer || flow == contract.PaymentBetweenAccounts
	if owner.Scheme != tenant.SchemeMojaloop || !cannotPayOut {
		instance, created, err := l.withLegs(ctx, l.attempt(r, owner))
		lacksMoneyTasks := errors.Is(err, sdk.ErrNoSteps) && !hasLegs(flow)
		if !lacksMoneyTasks && !errors.Is(err, intake.ErrNoPlace) {
			return instance, created, err
		}
	}
	once, err := l.withoutLegs(r, owner)
	if err != nil {
		return l.Next.RejectIfNew(ctx, r.Once, err)
	}
	return l.create(ctx, once)
}

// needsLegs reports whether a flow without legs would break an order. It uses no rail, stops neither for a confirmation nor for a date,
// and does not hold a payment to the authority of the flow that has started it.
func needsLegs(r intake.Request) bool {
	return !r.Unplaced || r.Terms.ConfirmMillis != 0 || r.Terms.ExecuteAt != 0 || r.Terms.Start != nil
}

func hasLegs(flow string) bool {
	return slices.ContainsFunc(flows.Payments(), func(f flows.Flow) bool { return f.ProcessID == flow })
}

func (l *Launcher) withLegs(ctx context.Context, r intake.Request) (sdk.Instance, bool, error) {
	instance, created, err := l.Next.Launch(ctx, r)
	if created || errors.Is(err, sdk.ErrNoSteps) {
		l.ranWithLegs.Store(r.Once.ProcessID, created)
	}
	return instance, created, err
}

// attempt returns the request for a flow that may have money tasks. An outage of a place rejects it only if the flow is known to.
func (l *Launcher) attempt(r intake.Request, owner tenant.Tenant) intake.Request {
	ran, _ := l.ranWithLegs.Load(r.Once.ProcessID)
	r.Single = r.Single && (ran == true || hasLegs(r.Once.ProcessID))
	if owner.Scheme != tenant.SchemeMojaloop && r.PayerAccount+r.PayeeAccount != "" { // It refunds a payment without legs.
		r.Terms.Legs = translate.RecordedLegs(termsOf(r, owner))
	}
	return r
}

// create adds the hooks to the start of a payment without legs, such as a scheme's transfer. Any other start stays as it is.
func (l *Launcher) create(ctx context.Context, once sdk.Once) (sdk.Instance, bool, error) {
	if once.Journal != nil {
		if _, isPayment := once.Journal.Variables.(observer.Terms); isPayment && hasLegs(once.ProcessID) {
			return l.Next.RejectIfNew(ctx, once, unfit("the flow %q needs legs, and this payment can have none", once.ProcessID))
		}
	}
	once, calls, err := hooks.Attach(l.Tenants, once)
	if err == nil {
		err = l.Next.CheckDeployed(ctx, calls)
	}
	if err != nil {
		return l.Next.RejectIfNew(ctx, once, err)
	}
	return l.Next.Launch(ctx, intake.Request{Once: once})
}

func unfit(format string, args ...any) error {
	return &hooks.BindingError{Reason: fmt.Sprintf(format, args...)}
}
