package server

import (
	"context"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/internal/payment/amscall"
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
		system, open := accountSystemOfTenant(h, tenantID)
		if !open {
			return false, unknown
		}
		ctx, cancel := context.WithTimeout(ctx, accountReadTimeout)
		defer cancel()
		outcome := amscall.FindParty(ctx, system, payee)
		if party, found := outcome.Value(); found {
			return amscall.Unusable(party, money.Currency(currency)) == nil, nil
		}
		if _, rejected := outcome.Rejection(); rejected {
			return false, nil
		}
		return false, unknown
	}
}

func schemeNames(tenants []config.Tenant) map[string]string {
	names := map[string]string{}
	for _, t := range tenants {
		names[t.ID] = fspIDOf(t)
	}
	return names
}
