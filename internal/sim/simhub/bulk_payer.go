package simhub

import (
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
)

// PayBulk has a simulated DFSP pay several payees of one other DFSP in one bulk. The payments can be followed as single ones. The error
// says what is wrong with the orders.
func (h *Hub) PayBulk(fspID string, orders []PaymentOrder) ([]Payment, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	p := h.peers[fspID]
	if p == nil {
		return nil, fmt.Errorf("there is no simulated DFSP %q", fspID)
	}
	if len(orders) == 0 {
		return nil, errors.New("a bulk has one payment at least")
	}
	payee := ""
	for i, order := range orders {
		who := order.Payee
		holder, known := h.book.holder(partyKey(who.PartyIDType, who.PartyIdentifier, who.PartySubIDOrType))
		if i == 0 {
			payee = holder
		}
		if !known || holder != payee || order.Payer != orders[0].Payer {
			return nil, fmt.Errorf("payment %d: a bulk has one payer, and its payees are customers of one DFSP", i+1)
		}
	}
	var pays []*Payment
	for _, order := range orders {
		pay, err := p.newPayment(order)
		if err != nil {
			return nil, err
		}
		pay.PayeeFSP, pay.State = payee, PaymentQuoting
		pays = append(pays, pay)
	}
	p.askBulkTerms(h.options.Now(), pays)
	made := make([]Payment, 0, len(pays))
	for _, pay := range pays {
		made = append(made, *pay)
	}
	return made, nil
}

// askBulkTerms asks what the payments of a bulk cost.
func (p *Peer) askBulkTerms(now time.Time, pays []*Payment) {
	first := pays[0]
	who := first.Order.Payer
	body := fspiop.BulkQuotesPost{BulkQuoteID: p.newID(), Payer: p.partyOf(p.account(who.PartyIDType, who.PartyIdentifier, who.PartySubIDOrType))}
	for _, pay := range pays {
		payee := pay.Order.Payee
		payee.FSPID = pay.PayeeFSP
		body.IndividualQuotes = append(body.IndividualQuotes, fspiop.IndividualQuote{
			QuoteID: pay.QuoteID, TransactionID: pay.TransferID, Payee: fspiop.Party{PartyIDInfo: payee},
			AmountType: pay.Order.AmountType, Amount: pay.Order.Amount, Note: pay.Order.Note,
			TransactionType: fspiop.TransactionType{Scenario: "TRANSFER", Initiator: "PAYER", InitiatorType: "BUSINESS"},
		})
		p.giveUp(now, pay)
	}
	p.send(now, http.MethodPost, "/bulkQuotes", p.version, first.PayeeFSP, body)
}

// bulkTermsTold holds the money of what was quoted, and sends it as one bulk.
func (p *Peer) bulkTermsTold(now time.Time, in incoming) *fspiop.Error {
	if in.path.IsError {
		return nil // the payments give up by themselves
	}
	body, problem := fspiop.DecodeBulkQuotesPut(in.headers.Version, in.Body)
	if problem != nil {
		return problem
	}
	transfers := fspiop.BulkTransfersPost{BulkTransferID: p.newID(), BulkQuoteID: in.id(), PayerFSP: p.options.FSPID}
	var held []*Payment
	for _, result := range body.IndividualQuoteResults {
		pay := p.quoted[result.QuoteID]
		if pay == nil || pay.State != PaymentQuoting {
			continue
		}
		if result.ErrorInformation != nil {
			pay.fail(result.ErrorInformation.Err())
			continue
		}
		if result.TransferAmount == nil {
			pay.fail(fspiop.NewError(fspiop.CodePayeeFSPRejectedQuote, "neither terms nor an error"))
			continue
		}
		terms := fspiop.QuotesPut{TransferAmount: *result.TransferAmount, Expiration: body.Expiration, ILPPacket: result.ILPPacket, Condition: result.Condition}
		if !p.reserve(pay, terms) {
			continue
		}
		held = append(held, pay)
		transfers.PayeeFSP = pay.PayeeFSP
		transfers.IndividualTransfers = append(transfers.IndividualTransfers, fspiop.IndividualTransfer{
			TransferID: pay.TransferID, TransferAmount: terms.TransferAmount, ILPPacket: terms.ILPPacket, Condition: terms.Condition,
		})
	}
	if len(held) == 0 {
		return nil
	}
	expiration := now.Add(held[0].life)
	transfers.Expiration = fspiop.FormatDateTime(expiration)
	p.send(now, http.MethodPost, "/bulkTransfers", p.version, transfers.PayeeFSP, transfers)
	for _, pay := range held {
		p.askLater(expiration, pay)
	}
	return nil
}

// bulkEndTold takes the end of each transfer of a bulk. What a refused bulk says nothing about is asked for one by one.
func (p *Peer) bulkEndTold(in incoming) *fspiop.Error {
	if in.path.IsError {
		return nil
	}
	body, problem := fspiop.DecodeBulkTransfersPut(in.headers.Version, in.Body)
	if problem != nil {
		return problem
	}
	for _, result := range body.IndividualTransferResults {
		pay := p.sent[result.TransferID]
		switch {
		case pay == nil || !pay.open():
		case result.ErrorInformation != nil:
			p.release(pay)
			pay.fail(result.ErrorInformation.Err())
		default:
			p.committed(pay, result.Fulfilment)
		}
	}
	return nil
}
