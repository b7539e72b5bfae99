package simhub

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/ilp"
	"github.com/payhub/payhub/flows/contract/money"
)

// The states of a payment that a simulated payer makes.
const (
	PaymentLookup    = "LOOKUP"    // GET /parties is out
	PaymentQuoting   = "QUOTING"   // POST /quotes is out
	PaymentReserved  = "RESERVED"  // funds are held, POST /transfers is out
	PaymentCommitted = "COMMITTED" // paid, and proven by the fulfilment
	PaymentFailed    = "FAILED"    // no money moved
	PaymentUnknown   = "UNKNOWN"   // nobody knows: funds stay held
)

// PaymentOrder is what a simulated payer is told to pay.
type PaymentOrder struct {
	Payer      fspiop.PartyIDInfo `json:"payer"`
	Payee      fspiop.PartyIDInfo `json:"payee"`
	Amount     fspiop.Money       `json:"amount"`
	AmountType string             `json:"amountType,omitempty"` // SEND (default) or RECEIVE
	Note       string             `json:"note,omitempty"`
	// RefundOf makes it a REFUND of the transaction with this id.
	RefundOf string `json:"refundOf,omitempty"`
	// Life is how long the transfer may take, such as 20s (the default).
	Life string `json:"life,omitempty"`
}

// Payment is a payment of a simulated payer.
type Payment struct {
	TransferID string       `json:"transferId"` // also its transactionId
	QuoteID    string       `json:"quoteId"`
	State      string       `json:"state"`
	Order      PaymentOrder `json:"order"`
	PayeeFSP   string       `json:"payeeFsp,omitempty"`
	// Held is what is taken from the account: the transfer amount of the terms.
	Held      money.Amount             `json:"held,omitzero"`
	Error     *fspiop.ErrorInformation `json:"errorInformation,omitempty"`
	RequestID string                   `json:"transactionRequestId,omitempty"` // the request to pay that it answers
	Asked     int                      `json:"asked,omitempty"`                // how often GET /transfers was sent

	terms fspiop.QuotesPut
	life  time.Duration
	steps int // counts answers, so that a timer knows that it is too late
}

// mostAsked is how often a payer asks for a transfer that nobody tells it the end of.
const mostAsked = 3

// Pay starts a payment of a simulated DFSP. The error says what is wrong with the order.
func (h *Hub) Pay(fspID string, order PaymentOrder) (Payment, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	p := h.peers[fspID]
	if p == nil {
		return Payment{}, fmt.Errorf("there is no simulated DFSP %q", fspID)
	}
	pay, err := p.newPayment(order)
	if err != nil {
		return Payment{}, err
	}
	p.lookUp(h.options.Now(), pay)
	return *pay, nil
}

func (p *Peer) newPayment(order PaymentOrder) (*Payment, error) {
	if p.account(order.Payer.PartyIDType, order.Payer.PartyIdentifier, order.Payer.PartySubIDOrType) == nil {
		return nil, fmt.Errorf("%s has no account of the payer", p.options.FSPID)
	}
	if problem := fspiop.CheckParty(p.version, order.Payee.PartyIDType, order.Payee.PartyIdentifier, order.Payee.PartySubIDOrType); problem != nil {
		return nil, fmt.Errorf("payee: %s", problem.Description)
	}
	if _, err := money.Parse(order.Amount.Amount, order.Amount.Currency); err != nil {
		return nil, err
	}
	if order.AmountType == "" {
		order.AmountType = "SEND"
	}
	pay := &Payment{Order: order, life: 20 * time.Second, TransferID: p.newID(), QuoteID: p.newID()}
	if err := duration(order.Life, &pay.life); err != nil {
		return nil, fmt.Errorf("life: %w", err)
	}
	p.sent[pay.TransferID], p.quoted[pay.QuoteID] = pay, pay
	p.order = append(p.order, pay.TransferID)
	return pay, nil
}

// lookUp asks who the payee is.
func (p *Peer) lookUp(now time.Time, pay *Payment) {
	who := pay.Order.Payee
	path := "/parties/" + who.PartyIDType + "/" + url.PathEscape(who.PartyIdentifier)
	if who.PartySubIDOrType != "" {
		path += "/" + url.PathEscape(who.PartySubIDOrType)
	}
	pay.State = PaymentLookup
	p.byLookup[path] = append(p.byLookup[path], pay)
	p.send(now, http.MethodGet, path, p.version, "", nil)
	p.giveUp(now, pay)
}

// giveUp ends a payment that gets no answer while no money is held.
func (p *Peer) giveUp(now time.Time, pay *Payment) {
	pay.steps++
	step := pay.steps
	p.hub.at(now.Add(p.patience), func(time.Time) {
		if pay.steps == step && (pay.State == PaymentLookup || pay.State == PaymentQuoting) {
			pay.fail(fspiop.NewError(fspiop.CodeServerTimedOut, "no response"))
		}
	})
}

func (pay *Payment) fail(problem *fspiop.Error) {
	information := problem.Information()
	pay.State, pay.Error = PaymentFailed, &information
	pay.steps++
}

// partyTold goes on with all payments that wait for this party.
func (p *Peer) partyTold(now time.Time, in incoming) *fspiop.Error {
	waiting := p.byLookup[in.uri()]
	if in.path.IsError {
		body, problem := fspiop.DecodeError(in.headers.Version, in.Body)
		if problem != nil {
			return problem
		}
		delete(p.byLookup, in.uri())
		for _, pay := range waiting {
			if pay.State == PaymentLookup {
				pay.fail(body.ErrorInformation.Err())
			}
		}
		return nil
	}
	body, problem := fspiop.DecodePartiesPut(in.headers.Version, in.Body)
	if problem != nil {
		return problem
	}
	delete(p.byLookup, in.uri())
	for _, pay := range waiting {
		if pay.State != PaymentLookup {
			continue
		}
		if pay.PayeeFSP = body.Party.PartyIDInfo.FSPID; pay.PayeeFSP == "" {
			pay.PayeeFSP = in.from()
		}
		p.askTerms(now, pay, body.Party, "PAYER")
	}
	return nil
}

// askTerms asks what the payment costs.
func (p *Peer) askTerms(now time.Time, pay *Payment, payee fspiop.Party, initiator string) {
	payee.PartyIDInfo.FSPID = pay.PayeeFSP
	payee.SupportedCurrencies = nil
	who := pay.Order.Payer
	payer := p.partyOf(p.account(who.PartyIDType, who.PartyIdentifier, who.PartySubIDOrType))
	kind := fspiop.TransactionType{Scenario: "TRANSFER", Initiator: initiator, InitiatorType: "CONSUMER"}
	if pay.Order.RefundOf != "" {
		kind.Scenario, kind.RefundInfo = "REFUND", &fspiop.RefundInfo{OriginalTransactionID: pay.Order.RefundOf}
	}
	pay.State = PaymentQuoting
	p.send(now, http.MethodPost, "/quotes", p.version, pay.PayeeFSP, fspiop.QuotesPost{
		QuoteID: pay.QuoteID, TransactionID: pay.TransferID, TransactionRequestID: pay.RequestID, Payee: payee, Payer: payer,
		AmountType: pay.Order.AmountType, Amount: pay.Order.Amount, Note: pay.Order.Note, TransactionType: kind,
	})
	p.giveUp(now, pay)
}

// termsTold holds the money and sends the transfer.
func (p *Peer) termsTold(now time.Time, in incoming) *fspiop.Error {
	pay := p.quoted[in.id()]
	if in.path.IsError {
		body, problem := fspiop.DecodeError(in.headers.Version, in.Body)
		if problem == nil && pay != nil && pay.State == PaymentQuoting {
			pay.fail(body.ErrorInformation.Err())
		}
		return problem
	}
	body, problem := fspiop.DecodeQuotesPut(in.headers.Version, in.Body)
	if problem != nil || pay == nil || pay.State != PaymentQuoting {
		return problem
	}
	if !p.reserve(pay, body) {
		return nil
	}
	expiration := now.Add(pay.life)
	p.send(now, http.MethodPost, "/transfers", p.version, pay.PayeeFSP, fspiop.TransfersPost{
		TransferID: pay.TransferID, PayeeFSP: pay.PayeeFSP, PayerFSP: p.options.FSPID, Amount: body.TransferAmount,
		ILPPacket: body.ILPPacket, Condition: body.Condition, Expiration: fspiop.FormatDateTime(expiration),
	})
	p.askLater(expiration, pay)
	return nil
}

// reserve holds the money of a payment on the terms that were given; false when there is too little.
func (p *Peer) reserve(pay *Payment, terms fspiop.QuotesPut) bool {
	amount, err := money.Parse(terms.TransferAmount.Amount, terms.TransferAmount.Currency)
	if err == nil {
		err = p.payerAccount(pay).hold(amount)
	}
	if err != nil {
		pay.fail(fspiop.NewError(fspiop.CodePayerError, err.Error()))
		return false
	}
	pay.State, pay.Held, pay.terms = PaymentReserved, amount, terms
	return true
}

// hold takes an amount from what is available.
func (a *PeerAccount) hold(amount money.Amount) error {
	balance, err := a.Balance.Sub(amount)
	if err != nil {
		return err
	}
	if balance.Minor < 0 {
		return fmt.Errorf("the account has less than %s", amount)
	}
	held, err := a.Held.Add(amount)
	if err == nil {
		a.Balance, a.Held = balance, held
	}
	return err
}

// askLater asks for the end of a transfer some time after its expiration, a few times; after that the payment is unknown.
func (p *Peer) askLater(expiration time.Time, pay *Payment) {
	p.hub.at(expiration.Add(p.patience), func(now time.Time) {
		if pay.State != PaymentReserved {
			return
		}
		if pay.Asked == mostAsked {
			pay.State = PaymentUnknown
			return
		}
		pay.Asked++
		p.send(now, http.MethodGet, "/transfers/"+pay.TransferID, p.version, pay.PayeeFSP, nil)
		p.askLater(now, pay)
	})
}

// endTold takes the end of a transfer, as a callback or as the answer to GET. A wrong fulfilment is no end: the money stays held.
func (p *Peer) endTold(now time.Time, in incoming) *fspiop.Error {
	pay := p.sent[in.id()]
	if in.path.IsError {
		body, problem := fspiop.DecodeError(in.headers.Version, in.Body)
		if problem == nil && pay != nil && pay.open() && (body.ErrorInformation.ErrorCode != fspiop.CodeTransferNotFound || pay.Asked == 0) {
			p.release(pay)
			pay.fail(body.ErrorInformation.Err())
		}
		return problem
	}
	body, problem := fspiop.DecodeTransfersPut(in.headers.Version, in.Body)
	if problem != nil || pay == nil || !pay.open() {
		return problem
	}
	switch body.TransferState {
	case fspiop.StateCommitted:
		p.committed(pay, body.Fulfilment)
	case fspiop.StateAborted:
		p.release(pay)
		pay.fail(fspiop.NewError(fspiop.CodePayeeFSPRejectedTransaction, "the transfer was aborted"))
	}
	return nil
}

// committed ends a payment that the fulfilment proves.
func (p *Peer) committed(pay *Payment, fulfilment string) {
	if ilp.VerifyFulfilment(pay.terms.Condition, fulfilment) != nil {
		return
	}
	a := p.payerAccount(pay)
	a.Held, _ = a.Held.Sub(pay.Held) // it was added before
	pay.State = PaymentCommitted
}

// open tells that the end of a payment is not known while money is held.
func (pay *Payment) open() bool { return pay.State == PaymentReserved || pay.State == PaymentUnknown }

func (p *Peer) payerAccount(pay *Payment) *PeerAccount {
	who := pay.Order.Payer
	return p.account(who.PartyIDType, who.PartyIdentifier, who.PartySubIDOrType)
}

// release gives held money back.
func (p *Peer) release(pay *Payment) {
	a := p.payerAccount(pay)
	a.Held, _ = a.Held.Sub(pay.Held)
	a.Balance, _ = a.Balance.Add(pay.Held) // it was there before
}

// Payments are the payments of a simulated DFSP, as they were ordered; false when there is no such DFSP.
func (h *Hub) Payments(fspID string) ([]Payment, bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	p := h.peers[fspID]
	if p == nil {
		return nil, false
	}
	list := make([]Payment, 0, len(p.order))
	for _, id := range p.order {
		list = append(list, *p.sent[id])
	}
	return list, true
}

// Payment finds one payment; false when there is none.
func (h *Hub) Payment(fspID, transferID string) (Payment, bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	p := h.peers[fspID]
	if p != nil && !p.options.SDK { // ULIDs are in upper case
		transferID = strings.ToLower(transferID)
	}
	if p == nil || p.sent[transferID] == nil {
		return Payment{}, false
	}
	return *p.sent[transferID], true
}
