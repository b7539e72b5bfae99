package mojaloop

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/shape"
)

// PartyRegistrationOracle serves party-registration-oracle-{dfsp}: tell the scheme's directory that a party is the tenant's.
func PartyRegistrationOracle(dfsp string, scheme Scheme) sdk.Handler {
	type input struct {
		Tenant   string `json:"tenantId"`
		Type     string `json:"partyIdType"`
		ID       string `json:"partyId"`
		Currency string `json:"accountCurrency"`
	}
	const flag = "oracleRegistrationFailed"
	return sdk.Handle("party-registration-oracle-"+dfsp, func(ctx context.Context, j sdk.Job[input]) sdk.Outcome[shape.Variables] {
		v := j.Variables
		err := scheme.RegisterParty(ctx, v.Tenant, contract.Party{Type: v.Type, ID: v.ID}, v.Currency)
		var no *Refusal
		switch {
		case errors.As(err, &no): // the flow has no way for it, so the registration must not end as a success
			return sdk.Fatal[shape.Variables](err)
		case err != nil:
			return sdk.NotSent[shape.Variables](err)
		}
		return sdk.Done(shape.Variables{flag: false})
	})
}
