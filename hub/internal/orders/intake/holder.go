package intake

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/rules/lookup"
	"github.com/payhub/payhub/internal/payment"
)

// FindHolder is a [Service.FindHolder] that asks the tenant's account system through the engine.
func FindHolder(ctx context.Context, engine *sdk.Client, tenant string, party contract.Party) (payment.Holder, error) {
	party.FSP = ""
	found, err := lookup.AccountOf(ctx, engine, tenant, party)
	if err == nil && found.Outcome != contract.Done && !found.IsRejected() {
		err = &UnavailableError{Cause: errors.New("the payee's account system did not respond")}
	}
	return payment.Holder{Account: found.Account, Name: found.Name}, err
}
