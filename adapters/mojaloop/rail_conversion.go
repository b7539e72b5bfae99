package mojaloop

import (
	"context"
	"net/http"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/ilp"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
)

// A payout with a conversion is two requests with one expiration. Its Send reserves the conversion, and the query that finds the
// provider's fulfilment in the journal sends the transfer. The switch commits both or neither, so the transfer alone decides.

// reservation is the memo of the first response that reserves or rejects a conversion. No later response replaces it.
type reservation struct {
	Fulfilment string                `json:"fulfilment,omitempty"`
	Rejection  contract.SchemeResult `json:"rejection,omitzero"`
}

func reservationMemo(conversionID string) string { return "conversion " + conversionID }

// followedMemo says that the switch has accepted the transfer of a conversion.
func followedMemo(conversionID string) string { return "conversion " + conversionID + " followed" }

// checkRate returns Done if a rate is valid and has the cost that the payer has confirmed. It renews one that has expired.
func (c conversion) checkRate(ctx context.Context) rail.Result {
	cost, _, result := c.price(ctx)
	if result.State == rail.Done && cost != c.op.Amount {
		return rail.Result{State: rail.Rejected, Code: contract.CodeTimeout, Reason: "the rate has expired, and the new one has another cost"}
	}
	return result
}

// reserve sends POST /fxTransfers. The body follows from the journal, so a resend has the same bytes.
func (c conversion) reserve(ctx context.Context) (delivery, error) {
	p, r, expiration := c.op.Payment, c.currentRate(), c.expirationOf(c.op)
	if err := c.bindID(ctx, p, r.conversionID); err != nil {
		return notSent, err
	}
	what, err := c.send(ctx, message{
		method: http.MethodPost, resource: fspiop.FXTransfers, version: fspiop.V2_0, destination: r.provider, created: c.op.SentAt,
		body: fspiop.FXTransfersPost{
			CommitRequestID: r.conversionID, DeterminingTransferID: c.transferID(), InitiatingFSP: c.FSPID, CounterPartyFSP: r.provider,
			AmountType: receive, SourceAmount: fxMoney(wire(c.op.Amount)), TargetAmount: fxMoney(wire(p.Target)),
			Condition: r.Rate.Condition, Expiration: fspiop.FormatDateTime(expiration),
		},
	})
	noteSent(p, what, expiration)
	return what, err
}

// pursue is the query of a payout with a conversion whose transfer has no outcome.
func (c conversion) pursue(ctx context.Context, t transfer) rail.Result {
	p, r := c.op.Payment, c.currentRate()
	if !c.op.SentAt.After(p.RestoredAt) { // the journal may have lost the reservation, so it proves nothing
		return t.query(ctx)
	}
	var response reservation
	_, responded := p.Memos.Get(reservationMemo(r.conversionID), &response)
	_, followed := p.Memos.Get(followedMemo(r.conversionID), nil)
	_, quote := c.negotiationOf(c.op, t.peer).current()
	hasRate := r.Rate != nil && r.cost() == c.op.Amount
	hasQuote := quote.Terms != nil && fitsLegs(c.op, *quote.Terms)
	expired := !p.Now.Before(t.expiration)
	maySend := p.Stage == rail.StageSending || p.Stage == rail.StageAccepted
	switch {
	case followed, !hasRate, !hasQuote:
		return t.query(ctx)
	case responded && response.Fulfilment == "":
		return abortedBy(c.op, t.id, response.Rejection)
	case responded && ilp.VerifyFulfilment(r.Rate.Condition, response.Fulfilment) != nil:
		return rail.Result{State: rail.Rejected, Code: contract.CodeOther, Reason: "the conversion's fulfilment does not fit its condition"}
	case expired && !responded:
		return rail.Result{State: rail.Rejected, Code: contract.CodeTimeout, Reason: "the conversion was not reserved in time"}
	case expired, !maySend:
		return t.query(ctx)
	case !responded:
		return c.remind(ctx, r)
	}
	if what, _ := c.postTransfer(ctx, c.op, t.peer, quote); what != accepted {
		return t.query(ctx)
	}
	p.Memos.Put(followedMemo(r.conversionID), true)
	return rail.Result{State: rail.Pending, ProviderReference: t.id}
}

// remind repeats the reservation in case it was lost, and queries it in case its response was.
func (c conversion) remind(ctx context.Context, r rate) rail.Result {
	what, err := c.reserve(ctx)
	if what != accepted {
		return rail.Result{Reason: resultOf(what, err, "").Reason}
	}
	_, _ = c.send(ctx, message{ // the next poll repeats it
		method: http.MethodGet, resource: fspiop.FXTransfers, path: "/" + r.conversionID, version: fspiop.V2_0, destination: r.provider,
	})
	return rail.Result{State: rail.Pending, ProviderReference: c.transferID()}
}
