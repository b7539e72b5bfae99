package mojaloop

import (
	"context"
	"net/http"
	"net/url"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// authorizationAnswer serves contract.JobAuthorizationAnswer: what the payer did at our customer's device (API §6.6.4.1).
func authorizationAnswer(all Participants) sdk.Handler {
	return serve(all, contract.JobAuthorizationAnswer, func(r contract.AuthorizationReply) string { return r.Tenant },
		func(ctx context.Context, t task, r contract.AuthorizationReply) sdk.Outcome[answer] {
			body := fspiop.AuthorizationsPut{ResponseType: r.Response}
			if r.Response == fspiop.ResponseEntered {
				body.AuthenticationInfo = &fspiop.AuthenticationInfo{Authentication: fspiop.AuthenticationOTP, AuthenticationValue: r.Password}
			}
			return t.deliver(ctx, message{
				method: http.MethodPut, resource: fspiop.Authorizations, path: "/" + url.PathEscape(r.RequestID), version: t.version(r.Version), destination: r.Destination,
				body: body,
			}, contract.SchemeResult{})
		})
}
