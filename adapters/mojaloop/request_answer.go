package mojaloop

import (
	"context"
	"net/http"
	"net/url"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// requestAnswer serves contract.JobRequestAnswer: what becomes of a request to pay (API §6.4.4.1).
func requestAnswer(all Participants) sdk.Handler {
	return serve(all, contract.JobRequestAnswer, func(r contract.RequestReply) string { return r.Tenant },
		func(ctx context.Context, t task, in contract.RequestReply) sdk.Outcome[answer] {
			return t.deliver(ctx, t.requestMessage(in), contract.SchemeResult{})
		})
}

// requestMessage is PUT /transactionRequests/{id}.
func (p *Participant) requestMessage(r contract.RequestReply) message {
	return message{
		method: http.MethodPut, resource: fspiop.TransactionRequests, path: "/" + url.PathEscape(r.RequestID), version: p.version(r.Version),
		destination: r.Destination, body: fspiop.TransactionRequestsPut{TransactionID: r.TransactionID, TransactionRequestState: r.State},
	}
}
