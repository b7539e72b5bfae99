package hooks

import (
	"context"
	"fmt"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/records/deployed"
)

// CheckWrapper denies a client's start of a process that can make a payment without being a payment flow, while any tenant has a
// screening or fees hook. Such a process can name any tenant, whatever its start variables say.
func CheckWrapper(ctx context.Context, tenants *tenant.Directory, models *deployed.Models, start deployed.Start) error {
	if !slices.ContainsFunc(tenants.All(), hasRequiredHook) {
		return nil
	}
	wrapper, err := models.Wrapper(ctx, start, func(id string) bool { return isPaymentFlow(tenants, id) })
	if err != nil {
		return fmt.Errorf("it is unknown whether this start would skip a tenant's hooks: %w", err)
	}
	if wrapper != "" {
		return fmt.Errorf("the process %q can make a payment, which would skip the tenants' hooks: "+
			"bind it as a tenant's flow and use the payment API. A process counts if a deployed version of it "+
			"calls a payment flow, moves money, or computes a job type or a called process", wrapper)
	}
	return nil
}

func hasRequiredHook(t tenant.Tenant) bool {
	calls := append(t.BoundHooks(contract.RolePayer), t.BoundHooks(contract.RolePayee)...)
	return slices.ContainsFunc(calls, func(call contract.HookCall) bool { return call.Hook != contract.HookNotification })
}
