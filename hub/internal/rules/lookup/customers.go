package lookup

import (
	"context"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/rules/lookup"
	"github.com/payhub/payhub/internal/payment/amscall"
	"github.com/payhub/payhub/internal/payment/partyid"
)

// accountReadTimeout limits the lookup of a payee, for which a caller waits.
const accountReadTimeout = 4 * time.Second

func hasAccountSystems(h *Host) bool { return h.dev || h.HasRole("connectors") }

func accountSystemOfTenant(h *Host, tenantID string) (ams.System, bool) {
	systems, err := readableSystems(h)
	if err != nil { // it has failed the node's start
		return nil, false
	}
	return systems(tenantID)
}

// ownCustomers returns [intake.Starter.OwnCustomer].
func ownCustomers(h *Host) func(context.Context, string, contract.Party, string) (bool, error) {
	tenants := map[string]config.Tenant{}
	for _, t := range h.Hub.Tenants {
		tenants[t.ID] = t
	}
	unknown := status.Error(codes.Unavailable, "the account system cannot say whether the payee is the tenant's own customer")
	return func(ctx context.Context, tenantID string, payee contract.Party, currency string) (bool, error) {
		t := tenants[tenantID]
		if payee.FSP != "" {
			return payee.FSP == t.ID || payee.FSP == fspIDOf(t), nil
		}
		found, err := findCustomer(ctx, h, tenantID, payee, currency)
		if err != nil || found.Outcome != contract.Done && !found.IsRejected() {
			return false, unknown
		}
		return found.Outcome == contract.Done, nil
	}
}

// findCustomer looks a payee up at a tenant's account system. A global identifier names the same party at the scheme, so its account
// counts only if it can be paid. Any other one may be a stranger's there, so its account counts in any standing and currency.
func findCustomer(ctx context.Context, h *Host, tenantID string, payee contract.Party, currency string) (lookup.Result, error) {
	system, isHere := accountSystemOfTenant(h, tenantID)
	switch {
	case !isHere && partyid.IsGlobal(payee):
		return lookup.AtTenant(ctx, h.Client, tenantID, tenantID, payee, currency)
	case !isHere:
		return lookup.AccountOf(ctx, h.Client, tenantID, payee)
	}
	ctx, cancel := context.WithTimeout(ctx, accountReadTimeout)
	defer cancel()
	outcome := amscall.FindParty(ctx, system, payee)
	party, found := outcome.Value()
	_, rejected := outcome.Rejection()
	switch {
	case rejected, found && partyid.IsGlobal(payee) && amscall.Unusable(party, money.Currency(currency)) != nil:
		return lookup.Result{Result: contract.Result{Outcome: contract.Rejected}}, nil
	case found:
		return lookup.Result{Result: contract.Result{Outcome: contract.Done}}, nil
	}
	return lookup.Result{}, outcome.Err()
}

func schemeNames(tenants []config.Tenant) map[string]string {
	names := map[string]string{}
	for _, t := range tenants {
		names[t.ID] = fspIDOf(t)
	}
	return names
}
