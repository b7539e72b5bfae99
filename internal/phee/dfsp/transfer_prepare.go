package dfsp

import (
	"context"
	"encoding/json"

	"github.com/payhub/payhub/adapters/mojaloop"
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
func transferPrepare(all mojaloop.Participants) sdk.Handler {
	return serve(all, contract.JobTransferPrepare, func(v preparing) string { return v.Request.Tenant },
		func(ctx context.Context, t task, in preparing) sdk.Outcome[answer] {
			r := in.Request
			var quote mojaloop.ISOFields
			_ = json.Unmarshal(in.Terms, &quote) // without it, the parties come from the ILP packet
			expires, err := mojaloop.PointInTime(r.Expiration)
			if err != nil {
				return sdk.Fatal[answer](err)
			}
			sent := t.Post(ctx, fspiop.Transfers, t.Version, r.PayeeFSP, fspiop.TransfersPost{
				TransferID: r.TransferID, PayerFSP: t.FSPID, PayeeFSP: r.PayeeFSP, Amount: mojaloop.Amount(r.Amount),
				ILPPacket: r.ILPPacket, Condition: r.Condition, Expiration: fspiop.FormatDateTime(expires),
			}, quote)
			unknown := contract.Result{Outcome: contract.Unknown}
			switch {
			case sent.Refused():
				unknown.Reason = "the switch rejected the transfer, which may have been a retry, and is queried: " + sent.Err.Error()
			case sent.Err == nil && t.job.Attempt > 1: // an error callback may be about this repeat alone
				unknown.Reason = "the transfer was sent more than once"
			default:
				return t.complete(sent, contract.SchemeResult{})
			}
			return sdk.Done(answer{Result: contract.SchemeResult{Result: unknown}})
		})
}
