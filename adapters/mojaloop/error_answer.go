package mojaloop

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"strings"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// errorAnswer serves contract.JobErrorAnswer: PUT …/error of any resource.
func errorAnswer(all Participants) sdk.Handler {
	return serve(all, contract.JobErrorAnswer, func(r contract.ErrorReply) string { return r.Tenant },
		func(ctx context.Context, t task, r contract.ErrorReply) sdk.Outcome[answer] {
			resource := fspiop.Resource(r.Resource)
			var path strings.Builder
			for segment := range strings.SplitSeq(r.ID, "/") {
				path.WriteString("/" + url.PathEscape(segment))
			}
			return t.deliverError(ctx, resource, path.String(), r.Version, r.Destination, cmp.Or(r.SchemeCode, schemeCode(r.Code, resource)))
		})
}

// deliverError sends an error and answers the job with its code.
func (t task) deliverError(ctx context.Context, resource fspiop.Resource, path, version, destination, code string) sdk.Outcome[answer] {
	return t.reply(ctx, t.errorMessage(resource, path, version, destination, fspiop.NewError(code, "")), contract.SchemeResult{SchemeCode: code})
}

// errorMessage is PUT {resource}{path}/error.
func (p *Participant) errorMessage(resource fspiop.Resource, path, version, destination string, problem *fspiop.Error) message {
	return message{
		method: http.MethodPut, resource: resource, path: path + "/error", version: p.version(version), destination: destination,
		body: fspiop.ErrorBody{ErrorInformation: problem.Information()},
	}
}
