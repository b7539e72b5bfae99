package direct

import (
	"context"
	"errors"
	"fmt"

	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/records/deployed"
	"github.com/payhub/payhub/hub/internal/rules/hooks"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/auth/guard"
)

// Check keeps the engine's clients from starting a process that can move money. A channel may start a payment flow.
func Check(tenants *tenant.Directory, models *deployed.Models) func(context.Context, guard.Start) (isPayment bool, err error) {
	return func(ctx context.Context, s guard.Start) (isPayment bool, err error) {
		isPayment, err = hooks.CheckDirectStart(tenants, s.ProcessID, s.Variables)
		isPayment = isPayment || len(intake.PaymentBinders(tenants, s.ProcessID)) > 0
		switch isPaymentFlow := isPayment && s.ProcessID != ""; {
		case err != nil:
			return isPayment, err
		case s.IsListed && len(tenants.Binders(s.ProcessID)) == 0: // It would run without a journal.
			return isPayment, fmt.Errorf("no tenant binds the process %q: name it in the tenant's flows", s.ProcessID)
		case isPaymentFlow && !s.ByChannel:
			return true, fmt.Errorf("the process %q is a payment flow, which only the role channel may start: use the payment API", s.ProcessID)
		case isPaymentFlow:
			return true, nil
		}
		return isPayment, denyMoneyStart(ctx, models, s)
	}
}

// denyMoneyStart denies the start of any process that has a money job. The hub's own flows, such as that of a refund or a batch, trust
// their variables.
func denyMoneyStart(ctx context.Context, models *deployed.Models, s guard.Start) (err error) {
	process := s.ProcessID
	if _, builtIn := flows.Find(process); !builtIn {
		start := deployed.Start{ProcessID: s.ProcessID, DefinitionKey: s.DefinitionKey, Event: s.Event, Conditional: s.Conditional}
		process, err = models.WithMoneyJob(ctx, start, auth.IsMoneyJob)
	}
	switch {
	case errors.Is(err, deployed.ErrNoStore) && s.ByChannel: // It is trusted with payments, and could otherwise start nothing.
		return nil
	case err != nil:
		return fmt.Errorf("it is unknown whether this start can move money: %w", err)
	case process != "":
		return fmt.Errorf("the process %q can move money, so only the hub starts it: use the payment API", process)
	}
	return nil
}
