package mojaloop

import (
	"context"
	"encoding/json"
	"net/http"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// preparing is what the job reads. A custom flow may use the name terms for something else.
type preparing struct {
	Request contract.TransferPrepare `json:"request" required:"handler"`
	Terms   json.RawMessage          `json:"terms"`
}

// transferPrepare serves contract.JobTransferPrepare: send the transfer (API §6.7.3.2). What is not known to have arrived is answered
// as unknown, for the flow to ask (§6.7.2.4): the payer's money stays held. So it is when the hub refuses it: what it refuses may be a
// repeat, of a worker that died or whose answer got lost, while the first one goes through.
func transferPrepare(all Participants) sdk.Handler {
	read := func(v preparing) preparing { return v }
	return serveReading(all, contract.JobTransferPrepare, read, func(v preparing) string { return v.Request.Tenant },
		func(ctx context.Context, t task, in preparing) sdk.Outcome[answer] {
			r := in.Request
			var quote echoed
			_ = json.Unmarshal(in.Terms, &quote) // without it, the parties come from the ILP packet
			expires, err := pointInTime(r.Expiration)
			if err != nil {
				return sdk.Fatal[answer](err)
			}
			what, err := t.send(ctx, message{
				method: http.MethodPost, resource: fspiop.Transfers, version: t.Version, destination: r.PayeeFSP, echo: quote.Echo,
				body: fspiop.TransfersPost{
					TransferID: r.TransferID, PayerFSP: t.FSPID, PayeeFSP: r.PayeeFSP, Amount: amountOf(r.Amount),
					ILPPacket: r.ILPPacket, Condition: r.Condition, Expiration: fspiop.FormatDateTime(expires),
				},
			})
			if what == refused {
				reason := "the switch rejected the transfer, which may have been a retry, and is queried: " + err.Error()
				return sdk.Done(answer{Result: contract.SchemeResult{Result: contract.Result{Outcome: contract.Unknown, Reason: reason}}})
			}
			if what == accepted && t.job.Attempt > 1 { // an error callback may be about this repeat alone
				return sdk.Done(answer{Result: contract.SchemeResult{Result: contract.Result{Outcome: contract.Unknown, Reason: "the transfer was sent more than once"}}})
			}
			return t.said(what, err, contract.SchemeResult{})
		})
}
