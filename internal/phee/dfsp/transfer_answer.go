package dfsp

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop"
	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/ilp"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// lastingRejection is how long the switch may reject a fulfilment before that is an incident. A clock that is slightly ahead of the
// switch's causes rejections that pass.
const lastingRejection = 10 * time.Second

// fulfilling is what the job of a fulfilment reads: its request, the result of the previous attempt, and the flow's state.
type fulfilling struct {
	Request  contract.TransferReply `json:"request"`
	Answered json.RawMessage        `json:"answered"`
	State    json.RawMessage        `json:"transferState"`
}

// endsOnCompletion reports whether the flow takes the job's completion for the commit, as copies of earlier releases do. A flow that
// waits for the switch itself says so with the state RECEIVED.
func (f fulfilling) endsOnCompletion() bool {
	return f.Request.State == fspiop.StateCommitted && string(f.State) != `"`+fspiop.StateReceived+`"`
}

// transferAnswer serves contract.JobTransferAnswer: RESERVED or COMMITTED with the fulfilment (API §6.7.4.1).
//
// Every attempt has the timestamp of the first, also in flows that pass a new one: the switch responds 3106 to a changed body.
func transferAnswer(all mojaloop.Participants, engine mojaloop.Lookup) sdk.Handler {
	return serve(all, contract.JobTransferAnswer, func(v fulfilling) string { return v.Request.Tenant },
		func(ctx context.Context, t task, in fulfilling) sdk.Outcome[answer] {
			reply := in.Request
			var previous contract.SchemeResult
			_ = json.Unmarshal(in.Answered, &previous) // a custom flow may use the name for something else
			at, err := mojaloop.PointInTime(cmp.Or(previous.At, reply.At))
			if err != nil {
				return sdk.Fatal[answer](err)
			}
			result := contract.SchemeResult{At: fspiop.FormatDateTime(at)}
			sealed, err := ilp.Fulfil(t.Secret, reply.ILPPacket)
			switch {
			case err != nil:
				return sdk.Fatal[answer](fmt.Errorf("transfer %s: %w", reply.TransferID, err))
			case reply.Destination == "": // It is part of a bulk's response.
				result.Outcome = contract.Done
				return sdk.Done(answer{Result: result})
			case in.endsOnCompletion():
				return fulfilAndConfirm(ctx, t, reply, engine, sealed.Condition, at)
			}
			sent := t.Fulfil(ctx, reply, at)
			if sent.Refused() {
				t.Log.Warn("the switch rejected a fulfilment", "transferId", reply.TransferID, "error", sent.Err)
				if previous.Outcome == contract.Rejected && t.Now().Sub(at) > lastingRejection {
					return sdk.Fatal[answer](fmt.Errorf("the switch keeps rejecting the fulfilment; check this node's clock and keys: %w", sent.Err))
				}
			}
			return t.complete(sent, result)
		})
}
