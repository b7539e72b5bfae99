package mojaloop

import (
	"context"
	"net/http"
	"net/url"
	"strconv"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// authorizationAsk serves contract.JobAuthorizationAsk: have the payer enter the one-time password at the payee's device (API §6.6.3.1).
func authorizationAsk(all Participants) sdk.Handler {
	return serve(all, contract.JobAuthorizationAsk, func(r contract.AuthorizationAsk) string { return r.Tenant },
		func(ctx context.Context, t task, r contract.AuthorizationAsk) sdk.Outcome[answer] {
			amount := amountOf(r.Amount)
			query := url.Values{
				"authenticationType": {fspiop.AuthenticationOTP}, "retriesLeft": {strconv.Itoa(r.RetriesLeft)}, "amount": {amount.Amount}, "currency": {amount.Currency},
			}
			return t.deliver(ctx, message{
				method: http.MethodGet, resource: fspiop.Authorizations, path: "/" + url.PathEscape(r.RequestID) + "?" + query.Encode(), version: fspiop.V1_0, // this resource has no later one (API Table 6)
				destination: r.Destination,
			}, contract.SchemeResult{})
		})
}
