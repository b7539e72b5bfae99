package simhub

import (
	"cmp"
	"errors"
	"net/http"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/ilp"
	"github.com/payhub/payhub/flows/contract/money"
)

// offer are terms that a simulated payee gave.
type offer struct {
	hash    string
	account *PeerAccount
	answer  fspiop.QuotesPut
	receive money.Amount // what the payee gets
	request fspiop.QuotesPost
}

// receipt is a payment to a simulated payee.
type receipt struct {
	hash   string
	offer  *offer
	answer fspiop.TransfersPut
	booked bool
	ended  bool // booked, or given up
	said   int  // how often the answer was repeated
}

// quoteLife is how long terms hold when the payer names no end.
const quoteLife = time.Minute

// lookedUp answers who a party is.
func (p *Peer) lookedUp(now time.Time, in incoming) *fspiop.Error {
	segments := append(in.path.Unescaped(), "")
	if len(segments) < 3 {
		return fspiop.NewError(fspiop.CodeUnknownURI, "the path has no Type and ID")
	}
	if problem := p.rejection(fspiop.Parties, "", segments[1]); problem != nil {
		p.fail(now, in, in.uri(), problem)
		return nil
	}
	a := p.account(segments[0], segments[1], segments[2])
	if a == nil {
		p.fail(now, in, in.uri(), fspiop.NewError(fspiop.CodePartyNotFound, ""))
		return nil
	}
	party := p.partyOf(a)
	if in.headers.Accept.Major >= 2 {
		party.SupportedCurrencies = []string{string(a.Balance.Currency)}
	}
	p.send(now, http.MethodPut, in.uri(), in.headers.Accept, in.from(), fspiop.PartiesPut{Party: party})
	return nil
}

func (p *Peer) partyOf(a *PeerAccount) fspiop.Party {
	return fspiop.Party{
		PartyIDInfo: fspiop.PartyIDInfo{
			PartyIDType: a.PartyIDType, PartyIdentifier: a.PartyIdentifier, PartySubIDOrType: a.PartySubIDOrType, FSPID: p.options.FSPID,
		},
		Name: a.Name,
	}
}

// quoteAsked gives terms: the amount that is asked for, less or plus the fee.
func (p *Peer) quoteAsked(now time.Time, in incoming) *fspiop.Error {
	body, problem := fspiop.DecodeQuotesPost(in.headers.Version, in.Body)
	if problem != nil {
		return problem
	}
	uri := "/quotes/" + body.QuoteID
	hash := hashOf(in.Body)
	if o := p.offers[body.QuoteID]; o != nil {
		if o.hash != hash {
			p.fail(now, in, uri, fspiop.NewError(fspiop.CodeModifiedRequest, "another quote has this quoteId"))
			return nil
		}
		p.send(now, http.MethodPut, uri, in.headers.Accept, in.from(), o.answer)
		return nil
	}
	o, problem := p.terms(now, body)
	if problem != nil {
		p.fail(now, in, uri, problem)
		return nil
	}
	o.hash = hash
	p.offers[body.QuoteID] = o
	p.send(now, http.MethodPut, uri, in.headers.Accept, in.from(), o.answer)
	return nil
}

// terms works out what a payment costs: with SEND the fee is taken from the amount, with RECEIVE it is put on top. The commission
// lowers the transfer amount, and not what the payee gets (API §5.1.1).
func (p *Peer) terms(now time.Time, body fspiop.QuotesPost) (*offer, *fspiop.Error) {
	who := body.Payee.PartyIDInfo
	if problem := p.rejection(fspiop.Quotes, body.Amount.Amount, who.PartyIdentifier); problem != nil {
		return nil, problem
	}
	a := p.account(who.PartyIDType, who.PartyIdentifier, who.PartySubIDOrType)
	if a == nil {
		return nil, fspiop.NewError(fspiop.CodePartyNotFound, "")
	}
	amount, err := money.Parse(body.Amount.Amount, body.Amount.Currency)
	if err != nil {
		return nil, fspiop.NewError(fspiop.CodePayeeFSPRejectedQuote, err.Error())
	}
	if amount.Currency != a.Balance.Currency {
		return nil, fspiop.NewError(fspiop.CodePayeeCurrencyUnsupported, "")
	}
	fee, feeErr := money.ParseSigned(cmp.Or(p.options.Fee, "0"), body.Amount.Currency)
	commission, err := money.ParseSigned(cmp.Or(p.options.Commission, "0"), body.Amount.Currency)
	if err = errors.Join(feeErr, err); err != nil || fee.Minor < 0 || commission.Minor < 0 {
		return nil, fspiop.NewError(fspiop.CodePayeeFSPRejectedQuote, "the fee or the commission is not an amount in this currency")
	}
	transfer, receive := amount, amount
	if body.AmountType == "RECEIVE" {
		transfer, err = amount.Add(fee)
	} else {
		receive, err = amount.Sub(fee)
	}
	if transfer.Minor -= commission.Minor; err != nil || !receive.IsPositive() || !transfer.IsPositive() {
		return nil, fspiop.NewError(fspiop.CodePayeeFSPRejectedQuote, "the fee or the commission is more than the amount")
	}
	expiration := now.Add(quoteLife)
	if asked, ok := fspiop.ParseDateTime(body.Expiration); ok && asked.Before(expiration) {
		expiration = asked
	}
	transferAmount, receiveAmount := wire(transfer), wire(receive)
	tx, err := ilp.OfQuote(body, transferAmount, fspiop.FormatDateTime(expiration))
	if err != nil {
		return nil, fspiop.NewError(fspiop.CodePayeeFSPRejectedQuote, err.Error())
	}
	sealed, err := ilp.Build(ilpVersion(p.hub), p.secret, tx)
	if err != nil {
		return nil, fspiop.NewError(fspiop.CodePayeeFSPRejectedQuote, err.Error())
	}
	o := &offer{account: a, receive: receive, request: body, answer: fspiop.QuotesPut{
		TransferAmount: transferAmount, PayeeReceiveAmount: &receiveAmount, Expiration: fspiop.FormatDateTime(expiration),
		ILPPacket: sealed.Packet, Condition: sealed.Condition,
	}}
	o.answer.PayeeFSPFee, o.answer.PayeeFSPCommission = optional(fee), optional(commission)
	if p.hub.options.ISO20022 { // the reference SDK drops the commission, and keeps the lowered amount
		o.answer.PayeeFSPCommission = nil
	}
	return o, nil
}

func optional(a money.Amount) *fspiop.Money {
	if a.Minor == 0 {
		return nil
	}
	m := wire(a)
	return &m
}

// wire is an amount as messages carry it.
func wire(a money.Amount) fspiop.Money {
	text, _ := fspiop.NormalAmount(a.Decimal()) // of a whole number of minor units
	return fspiop.Money{Currency: string(a.Currency), Amount: text}
}

// quoteAskedAgain repeats terms.
func (p *Peer) quoteAskedAgain(now time.Time, in incoming) *fspiop.Error {
	o := p.offers[in.id()]
	if o == nil {
		p.fail(now, in, in.uri(), fspiop.NewError(fspiop.CodeQuoteNotFound, ""))
		return nil
	}
	p.send(now, http.MethodPut, in.uri(), in.headers.Accept, in.from(), o.answer)
	return nil
}

// transferAsked takes a payment to one of its accounts, once, on the terms that were given.
func (p *Peer) transferAsked(now time.Time, in incoming) *fspiop.Error {
	body, problem := fspiop.DecodeTransfersPost(in.headers.Version, in.Body)
	if problem != nil {
		return problem
	}
	uri := "/transfers/" + body.TransferID
	hash := hashOf(in.Body)
	if r := p.received[body.TransferID]; r != nil {
		if r.hash != hash {
			p.fail(now, in, uri, fspiop.NewError(fspiop.CodeModifiedRequest, "another transfer has this transferId"))
			return nil
		}
		p.send(now, http.MethodPut, uri, in.headers.Accept, in.from(), r.answer)
		return nil
	}
	o, fulfilment, problem := p.match(now, body)
	if problem != nil {
		p.fail(now, in, uri, problem)
		return nil
	}
	r := &receipt{hash: hash, offer: o, answer: fspiop.TransfersPut{
		Fulfilment: fulfilment, CompletedTimestamp: fspiop.FormatDateTime(now), TransferState: fspiop.StateCommitted,
	}}
	if p.options.Reserve && in.headers.Accept.AtLeast(fspiop.V1_1) {
		r.answer.TransferState = fspiop.StateReserved
	} else if err := p.book(r); err != nil {
		p.fail(now, in, uri, fspiop.NewError(fspiop.CodePayeeLimit, err.Error()))
		return nil
	}
	p.received[body.TransferID] = r
	p.send(now, http.MethodPut, uri, in.headers.Accept, in.from(), r.answer)
	p.sayAgain(now, r, func(now time.Time) { p.send(now, http.MethodPut, uri, in.headers.Accept, in.from(), r.answer) })
	return nil
}

// mostSaid is how often a payee that only reserved repeats its answer.
const mostSaid = 3

// sayAgain repeats the answer of a payee that is not told the end of what it reserved (§6.7.2.6 of the API).
func (p *Peer) sayAgain(now time.Time, r *receipt, say func(now time.Time)) {
	p.hub.at(now.Add(p.patience), func(now time.Time) {
		if r.ended || r.said == mostSaid {
			return
		}
		r.said++
		say(now)
		p.sayAgain(now, r, say)
	})
}

// match finds the terms of a transfer and checks that it keeps to them.
func (p *Peer) match(now time.Time, body fspiop.TransfersPost) (*offer, string, *fspiop.Error) {
	packet, err := ilp.Parse(body.ILPPacket)
	if err != nil {
		return nil, "", fspiop.NewError(fspiop.CodeValidation, "ilpPacket: "+err.Error())
	}
	quoteID, _ := packet.IDs()
	o := p.offers[quoteID]
	if o == nil {
		return nil, "", fspiop.NewError(fspiop.CodeQuoteNotFound, "")
	}
	sealed, err := ilp.Fulfil(p.secret, body.ILPPacket)
	if err != nil || body.ILPPacket != o.answer.ILPPacket || sealed.Condition != body.Condition {
		return nil, "", fspiop.NewError(fspiop.CodeValidation, "condition: it is not that of the quote")
	}
	if err := packet.Check(ilp.Terms{Amount: body.Amount, PayerFSP: body.PayerFSP, PayeeFSP: body.PayeeFSP}); err != nil {
		return nil, "", fspiop.NewError(fspiop.CodeValidation, err.Error())
	}
	if expiration, _ := fspiop.ParseDateTime(o.answer.Expiration); !expiration.After(now) {
		return nil, "", fspiop.NewError(fspiop.CodeQuoteExpired, "")
	}
	if expiration, _ := fspiop.ParseDateTime(body.Expiration); !expiration.After(now) {
		return nil, "", fspiop.NewError(fspiop.CodeTransferExpired, "")
	}
	if problem := p.rejection(fspiop.Transfers, body.Amount.Amount, o.account.PartyIdentifier); problem != nil {
		return nil, "", problem
	}
	return o, sealed.Fulfilment, nil
}

// book credits a payment.
func (p *Peer) book(r *receipt) error {
	balance, err := r.offer.account.Balance.Add(r.offer.receive)
	if err == nil {
		r.offer.account.Balance, r.booked, r.ended = balance, true, true
	}
	return err
}

// transactionAsked tells a payer what became of a transaction: it is completed once it is booked.
func (p *Peer) transactionAsked(now time.Time, in incoming) *fspiop.Error {
	for _, r := range p.received {
		if r.offer.request.TransactionID != in.id() {
			continue
		}
		answer := fspiop.TransactionsPut{TransactionState: fspiop.StatePending}
		if r.ended {
			answer.TransactionState = fspiop.StateRejected
			if r.booked {
				answer = fspiop.TransactionsPut{TransactionState: fspiop.StateCompleted, CompletedTimestamp: r.answer.CompletedTimestamp}
			}
		}
		p.send(now, http.MethodPut, in.uri(), in.headers.Accept, in.from(), answer)
		return nil
	}
	p.fail(now, in, in.uri(), fspiop.NewError(fspiop.CodeTransactionNotFound, ""))
	return nil
}

// transferEnded takes the notice of how a reserved transfer ended.
func (p *Peer) transferEnded(in incoming) *fspiop.Error {
	body, problem := fspiop.DecodeTransfersPatch(in.headers.Version, in.Body)
	if problem != nil {
		return problem
	}
	r := p.received[in.id()]
	if r == nil || r.ended {
		return nil
	}
	switch body.TransferState {
	case fspiop.StateCommitted:
		if err := p.book(r); err != nil {
			return fspiop.NewError(fspiop.CodeInternalServerError, err.Error())
		}
	case fspiop.StateAborted:
		r.ended = true
	}
	return nil
}
