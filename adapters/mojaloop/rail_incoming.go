package mojaloop

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
)

// offer is a transfer that the switch has reserved for us. It is the details of its payment.
type offer struct {
	Source string `json:"source"`
	// Version is the one to respond in.
	Version string               `json:"version"`
	Body    fspiop.TransfersPost `json:"body"`
	// Commit is true if the response is COMMITTED in every version. It is stored, because a repeat must not follow a changed setting.
	Commit bool `json:"commit,omitempty"`
	// BulkID is set if the response is part of that to a bulk.
	BulkID string `json:"bulkId,omitempty"`
}

const (
	// memoRefusal has the code with which the rail itself has rejected an offer.
	memoRefusal = "refusal"
	// termsWait is how long the payer may be ahead of our own record of the quote.
	termsWait = 5 * time.Second
)

func offerOf(details []byte) (o offer, ok bool) {
	return o, json.Unmarshal(details, &o) == nil && o.Body.TransferID != ""
}

func (o offer) expiration() time.Time {
	at, _ := fspiop.ParseDateTime(o.Body.Expiration) // the decoder has validated it
	return at
}

// checkOffer validates a transfer against the quote that we gave, and links it to the request to pay that it follows.
func (r *Rail) checkOffer(ctx context.Context, op rail.Operation) (rail.Quote, rail.Result) {
	p := op.Payment
	o, _ := offerOf(p.Details)
	terms := rail.Quote{Institution: o.Source}
	refuse := func(code string) (rail.Quote, rail.Result) {
		p.Memos.Put(memoRefusal, code)
		result := rejectedWith(code)
		result.Reason = "the transfer was rejected with error " + code + ": " + fspiop.Lookup(code).Text
		return terms, result
	}
	if o.Body.Amount != amountOf(wire(op.Amount)) {
		return refuse(fspiop.CodeValidation)
	}
	switch checked, err := r.CheckTransfer(ctx, r.engine, o.Body, p.Journal); {
	case errors.Is(err, ErrNoTerms) && p.Now.Sub(p.AcceptedAt) < termsWait:
		terms.Wait = 100 * time.Millisecond
		return terms, rail.Result{State: rail.Pending}
	case errors.Is(err, ErrNoTerms):
		return refuse(fspiop.CodeQuoteNotFound)
	case err != nil:
		return terms, rail.Result{Reason: "the transfer cannot be checked against its quote"}
	case checked.Outcome != contract.Done:
		return refuse(checked.SchemeCode)
	}
	return terms, rail.Result{State: rail.Done}
}

// Decline implements rail.Quoter. If the error is lost, the transfer expires.
func (r *Rail) Decline(ctx context.Context, op rail.Operation, why contract.Code) {
	o, ok := offerOf(op.Payment.Details)
	if !ok || o.BulkID != "" {
		return
	}
	if _, err := r.send(ctx, r.declining(o, op.Payment.Memos, why)); err != nil {
		r.Log.Warn("the rejection of a transfer was not delivered", "transferId", o.Body.TransferID, "error", err)
	}
}

func refusalCode(memos memoReader, why contract.Code) string {
	code := schemeCode(why, fspiop.Transfers)
	memos.Get(memoRefusal, &code)
	return code
}

func (r *Rail) declining(o offer, memos memoReader, why contract.Code) message {
	return r.errorMessage(fspiop.Transfers, "/"+o.Body.TransferID, o.Version, o.Source, fspiop.NewError(refusalCode(memos, why), ""))
}

// fulfilling is the response that lets the switch commit. It is the same in every call, because the switch rejects a changed repeat.
// Version 1.0 has no RESERVED.
func (r *Rail) fulfilling(o offer, acceptedAt time.Time) (message, error) {
	state := fspiop.StateCommitted
	if !o.Commit && r.version(o.Version).AtLeast(fspiop.V1_1) {
		state = fspiop.StateReserved
	}
	reply := contract.TransferReply{
		TransferID: o.Body.TransferID, ILPPacket: o.Body.ILPPacket, State: state, Destination: o.Source, Version: o.Version,
	}
	return r.transferMessage(reply, fspiop.FormatDateTime(acceptedAt))
}

func (r *Rail) incomingTransfer(op rail.Operation) (transfer, offer) {
	o, _ := offerOf(op.Payment.Details)
	return transfer{Rail: r, op: op, id: op.Payment.ID, peer: o.Source, expiration: o.expiration()}, o
}

// fulfil sends the fulfilment for the first time. From then on only the switch can say that the transfer has failed.
func (r *Rail) fulfil(ctx context.Context, op rail.Operation) rail.Result {
	t, o := r.incomingTransfer(op)
	if result, known := t.outcome(op.Payment.Memos); known {
		return result
	}
	if r.Now().After(t.expiration) && op.Payment.RestoredAt.IsZero() {
		op.Payment.Memos.Put(memoRefusal, fspiop.CodeTransferExpired)
		r.Decline(ctx, op, contract.CodeTimeout)
		return rail.Result{State: rail.Rejected, Code: contract.CodeTimeout, Reason: "the transfer expired before it could be accepted"}
	}
	return r.sendFulfilment(ctx, op, o)
}

func (r *Rail) sendFulfilment(ctx context.Context, op rail.Operation, o offer) rail.Result {
	if o.BulkID != "" { // the bulk's response has the fulfilment once the journal has this result
		return rail.Result{State: rail.Pending, ProviderReference: o.Body.TransferID}
	}
	m, err := r.fulfilling(o, op.Payment.AcceptedAt)
	if err != nil {
		return rail.Result{State: rail.NotSent, Reason: "the transfer's packet has no fulfilment"}
	}
	what, err := r.send(ctx, m)
	if what == refused {
		r.Log.Warn("the switch rejected a fulfilment; check this node's clock and keys", "transferId", o.Body.TransferID, "error", err)
	}
	return resultOf(what, err, o.Body.TransferID)
}

func (r *Rail) queryIncoming(ctx context.Context, op rail.Operation) rail.Result {
	p := op.Payment
	t, o := r.incomingTransfer(op)
	if result, known := t.outcome(p.Memos); known {
		return result
	}
	// The switch may have queued the fulfilment and lost it, and it sends its notice again for a repeat.
	if (p.Stage == rail.StageSending || p.Stage == rail.StageAccepted) && r.Now().Before(t.expiration) {
		result := r.sendFulfilment(ctx, op, o)
		if result.State == rail.Pending && p.Stage == rail.StageSending {
			return result
		}
	}
	return t.query(ctx)
}
