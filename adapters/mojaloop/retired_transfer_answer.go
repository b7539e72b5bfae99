package mojaloop

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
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
func transferAnswer(all Participants, engine Lookup) sdk.Handler {
	read := func(v fulfilling) fulfilling { return v }
	return serveReading(all, contract.JobTransferAnswer, read, func(v fulfilling) string { return v.Request.Tenant },
		func(ctx context.Context, t task, in fulfilling) sdk.Outcome[answer] {
			reply := in.Request
			var previous contract.SchemeResult
			_ = json.Unmarshal(in.Answered, &previous) // a custom flow may use the name for something else
			at, err := pointInTime(cmp.Or(previous.At, reply.At))
			if err != nil {
				return sdk.Fatal[answer](err)
			}
			result := contract.SchemeResult{At: fspiop.FormatDateTime(at)}
			m, err := t.transferMessage(reply, result.At)
			if err != nil {
				return sdk.Fatal[answer](err)
			}
			if m.destination == "" {
				return t.reply(ctx, m, result)
			}
			if in.endsOnCompletion() {
				return fulfilAndConfirm(ctx, t, in, engine, m, at)
			}
			what, err := t.send(ctx, m)
			if what == refused {
				t.Log.Warn("the switch rejected a fulfilment", "transferId", reply.TransferID, "error", err)
				if previous.Outcome == contract.Rejected && t.Now().Sub(at) > lastingRejection {
					return sdk.Fatal[answer](fmt.Errorf("the switch keeps rejecting the fulfilment; check this node's clock and keys: %w", err))
				}
			}
			return t.said(what, err, result)
		})
}
