package mojaloop

import (
	"cmp"
	"context"
	"net/http"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// sentPayout is the memo of a transfer that was sent.
type sentPayout struct {
	Expiration time.Time `json:"expiration"`
}

func sentMemo(transferID string) string { return "transfer " + transferID }

// sendTransfer sends a payout for the first time. It gets a new quote first if the payment has waited beyond its quote's expiry, or
// if this is a further attempt.
func (r *Rail) sendTransfer(ctx context.Context, op rail.Operation) rail.Result {
	p := op.Payment
	id := transferIDOf(p.ID, p.Attempt)
	party, _, result := r.findParty(ctx, op)
	n := r.negotiationOf(op, party.FSP)
	var response quoteResponse
	if result.State == rail.Done {
		response, _, result = n.run(ctx)
	}
	send := func(ctx context.Context) (delivery, error) { return r.postTransfer(ctx, op, party.FSP, response) }
	if result.State == rail.Done && converts(op) {
		c := conversion{Rail: r, op: op, validAt: op.SentAt}
		send, result = c.reserve, c.checkRate(ctx)
	}
	switch {
	case result.State == rail.Rejected:
		return result
	case result.State == rail.Pending:
		return rail.Result{State: rail.NotSent, Busy: true, Scope: rail.ScopeOperation, Reason: "the transfer has no quote yet"}
	case result.State != rail.Done:
		result.State = rail.NotSent
		return result
	case !fitsLegs(op, *response.Terms):
		return rail.Result{State: rail.Rejected, Code: contract.CodeOther, Reason: "the new quote has another amount than the payment"}
	}
	if err := r.bindID(ctx, p, id); err != nil {
		return rail.Result{State: rail.NotSent, Busy: true, Reason: "the transfer's id cannot be stored"}
	}
	what, err := send(ctx)
	// No other request has had this id, unless a restore has lost its record.
	if code := codeOf(err); what == refused && p.RestoredAt.IsZero() && code != fspiop.CodeModifiedRequest {
		return abortedBy(op, id, Rejection(code))
	}
	return resultOf(what, err, id)
}

// amountDue is the amount of a payout in the currency of its transfer.
func amountDue(op rail.Operation) money.Amount { return cmp.Or(op.Payment.Target, op.Amount) }

func agreedTo(op rail.Operation) agreed {
	amounts := agreed{Asked: amountDue(op), Transfer: amountDue(op)}
	op.Payment.Memos.Get(memoAgreed, &amounts)
	return amounts
}

func (r *Rail) negotiationOf(op rail.Operation, fsp string) negotiation {
	return negotiation{Rail: r, op: op, fsp: fsp, asked: agreedTo(op).Asked, validAt: op.SentAt}
}

// fitsLegs reports whether terms transfer and pay out what was agreed, and no more than the payer has covered.
func fitsLegs(op rail.Operation, terms fspiop.QuotesPut) bool {
	first := agreedTo(op)
	if payeeReceives(terms).Minor < first.Received.Minor {
		return false
	}
	transfer, due := first.Transfer, amountDue(op)
	return terms.TransferAmount == amountOf(wire(transfer)) && transfer.Currency == due.Currency && transfer.Minor <= due.Minor
}

// postTransfer sends POST /transfers. The body follows from the journal, so a resend has the same bytes.
func (r *Rail) postTransfer(ctx context.Context, op rail.Operation, fsp string, quote quoteResponse) (delivery, error) {
	p := op.Payment
	id, expiration := transferIDOf(p.ID, p.Attempt), r.expirationOf(op)
	what, err := r.send(ctx, message{
		method: http.MethodPost, resource: fspiop.Transfers, version: r.Version, destination: fsp, echo: quote.Echo, created: op.SentAt,
		body: fspiop.TransfersPost{
			TransferID: id, PayerFSP: r.FSPID, PayeeFSP: fsp, Amount: quote.Terms.TransferAmount,
			ILPPacket: quote.Terms.ILPPacket, Condition: quote.Terms.Condition, Expiration: fspiop.FormatDateTime(expiration),
		},
	})
	noteSent(p, what, expiration)
	return what, err
}

// noteSent keeps the expiration of a payout's first request.
func noteSent(p *rail.Payment, what delivery, expiration time.Time) {
	name := sentMemo(transferIDOf(p.ID, p.Attempt))
	if _, known := p.Memos.Get(name, nil); !known && what != notSent {
		p.Memos.Put(name, sentPayout{expiration})
	}
}

// expirationOf is when a payout expires. The memo keeps that across a change of the setting. For a payout that an audit looks for, it is
// the time after which none can have been sent.
func (r *Rail) expirationOf(op rail.Operation) time.Time {
	p := op.Payment
	sent := sentPayout{op.SentAt.Add(orDefault(r.Times.Expiry, defaultExpiry))}
	if _, known := p.Memos.Get(sentMemo(transferIDOf(p.ID, p.Attempt)), &sent); !known && op.SentAt.UnixMilli() == 0 {
		return p.RestoredAt
	}
	return sent.Expiration
}

func (r *Rail) queryOutgoing(ctx context.Context, op rail.Operation) rail.Result {
	p := op.Payment
	var party foundParty
	p.Memos.Get(memoParty, &party) // a restore may have lost it, and the switch needs no destination
	t := transfer{Rail: r, op: op, id: transferIDOf(p.ID, p.Attempt), peer: party.FSP, expiration: r.expirationOf(op)}
	if result, known := t.outcome(p.Memos); known {
		return result
	}
	if err := r.bindID(ctx, p, t.id); err != nil {
		return rail.Result{Reason: "the transfer's id cannot be stored"}
	}
	if converts(op) {
		return conversion{Rail: r, op: op, validAt: op.SentAt}.pursue(ctx, t)
	}
	if p.Stage == rail.StageSending && p.Now.Before(t.expiration) {
		_, quote := r.negotiationOf(op, party.FSP).current()
		if quote.Terms != nil && fitsLegs(op, *quote.Terms) {
			if what, _ := r.postTransfer(ctx, op, party.FSP, quote); what == accepted {
				return rail.Result{State: rail.Pending, ProviderReference: t.id}
			}
		}
	}
	return t.query(ctx)
}
