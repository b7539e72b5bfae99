package lookup

import (
	"context"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment/amscall"
	"github.com/payhub/payhub/internal/payment/partyid"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// accountReadTimeout limits the lookup of a payee, for which a caller waits.
const accountReadTimeout = 4 * time.Second

// Customers tells a tenant's own customers from the other parties of its scheme.
type Customers struct {
	Engine *sdk.Client
	// System returns false for an account system that this node cannot read. A flow then looks the party up.
	System func(tenant string) (ams.System, bool)
	// SchemeNames has the fspId of each tenant.
	SchemeNames map[string]string
}

// IsOwn reports whether a payee has its account at a tenant.
func (c Customers) IsOwn(ctx context.Context, tenantID string, payee contract.Party, currency string) (bool, error) {
	if payee.FSP != "" {
		return payee.FSP == tenantID || payee.FSP == c.SchemeNames[tenantID], nil
	}
	found, err := c.find(ctx, tenantID, payee, currency)
	if err != nil || found.Outcome != contract.Done && !found.IsRejected() {
		return false, status.Error(codes.Unavailable, "the account system cannot say whether the payee is the tenant's own customer")
	}
	return found.Outcome == contract.Done, nil
}

// find looks a payee up at a tenant's account system. A global identifier names the same party at the scheme, so its account
// counts only if it can be paid. Any other one may be a stranger's there, so its account counts in any standing and currency.
func (c Customers) find(ctx context.Context, tenantID string, payee contract.Party, currency string) (Result, error) {
	system, isHere := c.System(tenantID)
	switch {
	case !isHere && partyid.IsGlobal(payee):
		return AtTenant(ctx, c.Engine, tenantID, tenantID, payee, currency)
	case !isHere:
		return AccountOf(ctx, c.Engine, tenantID, payee)
	}
	ctx, cancel := context.WithTimeout(ctx, accountReadTimeout)
	defer cancel()
	outcome := amscall.FindParty(ctx, system, payee)
	party, found := outcome.Value()
	_, rejected := outcome.Rejection()
	switch {
	case rejected, found && partyid.IsGlobal(payee) && amscall.Unusable(party, money.Currency(currency)) != nil:
		return Result{Result: contract.Result{Outcome: contract.Rejected}}, nil
	case found:
		return Result{Result: contract.Result{Outcome: contract.Done}}, nil
	}
	return Result{}, outcome.Err()
}
