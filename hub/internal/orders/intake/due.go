package intake

import (
	"context"
	"errors"
	"fmt"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/rules/hooks"
	"github.com/payhub/payhub/internal/payment"
)

// Due returns the hooks, the rules for fees and the route that a scheduled payment would get if it started now.
func Due(ctx context.Context, client *sdk.Client, tenants *tenant.Directory, terms payment.Terms) (payment.Due, error) {
	for _, id := range []string{terms.Tenant, terms.PayeeTenant} {
		if _, known := tenants.Get(id); id != "" && !known { // its hooks would be skipped
			return payment.Due{}, fmt.Errorf("this node has no tenant %q", id)
		}
	}
	// The payment keeps its own rules. These only choose the form in which its hooks are recorded.
	rules, err := hooks.RulesAt(ctx, client)
	if err != nil {
		return payment.Due{}, err
	}
	terms.Rules = rules
	calls := bind(tenants, new(sdk.Once), &terms)
	due := payment.Due{Checks: terms.Checks, Calls: calls, FeeAccount: terms.FeeAccount, Rounding: terms.Rounding, MaxFees: terms.MaxFees}
	due.Digest = hooks.Digest(calls)
	if !terms.Reroute {
		return due, nil
	}
	reject := func(code contract.Code, reason string) (payment.Due, error) {
		due.Rejection = payment.Rejection{Code: code, Reason: reason, Step: payment.StepFlow}
		return due, nil
	}
	owner, _ := tenants.Get(terms.Owner())
	route, routed := owner.RouteFor(terms.Payee, terms.Amount.Currency)
	if !routed {
		return reject(contract.CodePayeeUnreachable, "the payment is due, and no route matches its payee any more")
	}
	terms.Route, terms.RoutedBy = route.Rails, route.Decision
	err = decideRoute(ctx, client, tenants, &terms)
	if failed, ok := errors.AsType[*hooks.BindingError](err); ok {
		return reject(contract.CodeHookFailed, failed.Reason)
	}
	due.Route, due.RoutedBy = terms.Route, terms.RoutedBy
	return due, err
}
