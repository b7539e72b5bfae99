package gsma

import (
	"context"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/mobile"
	"github.com/payhub/payhub/internal/phee/shape"
)

// CheckAccountStatus serves checkAccountStatus: does the payee's account take transactions? The answer goes to the flow as message
// accountStatus. Without an answer the flow's own timer has it asked again.
func CheckAccountStatus(c Connector) sdk.Handler {
	type input struct {
		shape.Payment
		Retries number `json:"payeeAccountStatusRetry"`
	}
	do := func(ctx context.Context, j sdk.Job[input]) sdk.Outcome[shape.Variables] {
		in := j.Variables
		answer := shape.Variables{"payeeAccountStatusRetry": in.Retries + 1}
		v, err := c.status(ctx, in.Payment)
		if err == nil {
			err = shape.Send(ctx, c.Inbox, in.Tenant, contract.ChannelGSMA, "provider", MessageAccountStatus, in.TransactionID, v)
		}
		switch {
		case err != nil && j.Retries > 1:
			return sdk.NotSent[shape.Variables](err)
		case err != nil:
			j.Log.Warn("the account's status is not known; the flow's timer retries the query", "error", err)
		}
		return sdk.Done(answer)
	}
	return sdk.HandleWith("checkAccountStatus", sdk.Handling[input, shape.Variables]{Do: do, Calls: input.Institution})
}

// status is what the message says. An error means that there is no answer.
func (c Connector) status(ctx context.Context, p shape.Payment) (shape.Variables, error) {
	provider, err := c.provider(p.Tenant)
	if err != nil {
		return nil, err
	}
	result, status, err := mobile.CheckWallet(ctx, provider, p.To())
	if err != nil {
		return nil, err
	}
	v := shape.Variables{
		"accountStatus": status, "statusAvailable": result.Outcome == contract.Done,
		shape.VarPartyLookupFailed: false, shape.VarError: nil, contract.VarPayeeLookup: contract.LookupResult{Result: result},
	}
	if result.Outcome != contract.Done {
		v[shape.VarPartyLookupFailed], v[shape.VarError] = true, shape.Refusal(result, shape.PayeeSide)
	}
	return v, nil
}
