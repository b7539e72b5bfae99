package simhub

import (
	"fmt"
	"net/http"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/flows/contract/money"
)

// RequestOrder is what a simulated payee is told to ask for.
type RequestOrder struct {
	Payee  fspiop.PartyIDInfo `json:"payee"`
	Payer  fspiop.PartyIDInfo `json:"payer"` // with its fspId
	Amount fspiop.Money       `json:"amount"`
}

// Request is a request to pay that a simulated payee made.
type Request struct {
	ID            string                   `json:"transactionRequestId"`
	Order         RequestOrder             `json:"order"`
	State         string                   `json:"transactionRequestState"` // RECEIVED until it is answered
	TransactionID string                   `json:"transactionId,omitempty"`
	Error         *fspiop.ErrorInformation `json:"errorInformation,omitempty"`
}

// RequestPayment lets a simulated DFSP ask a payer elsewhere to pay. The error says what is wrong with the order.
func (h *Hub) RequestPayment(fspID string, order RequestOrder) (Request, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	p := h.peers[fspID]
	if p == nil {
		return Request{}, fmt.Errorf("there is no simulated DFSP %q", fspID)
	}
	a := p.account(order.Payee.PartyIDType, order.Payee.PartyIdentifier, order.Payee.PartySubIDOrType)
	if a == nil {
		return Request{}, fmt.Errorf("%s has no account of the payee", fspID)
	}
	if _, err := money.Parse(order.Amount.Amount, order.Amount.Currency); err != nil {
		return Request{}, err
	}
	if order.Payer.FSPID == "" {
		order.Payer.FSPID, _ = h.book.holder(partyKey(order.Payer.PartyIDType, order.Payer.PartyIdentifier, order.Payer.PartySubIDOrType))
	}
	r := &Request{ID: p.newID(), Order: order, State: fspiop.StateReceived}
	p.requests[r.ID] = r
	p.send(h.options.Now(), http.MethodPost, "/transactionRequests", p.version, order.Payer.FSPID, fspiop.TransactionRequestsPost{
		TransactionRequestID: r.ID, Payee: p.partyOf(a), Payer: order.Payer, Amount: order.Amount,
		TransactionType: fspiop.TransactionType{Scenario: "TRANSFER", Initiator: "PAYEE", InitiatorType: "CONSUMER"},
	})
	return *r, nil
}

// Request finds a request to pay of a simulated DFSP; false when there is none.
func (h *Hub) Request(fspID, id string) (Request, bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	p := h.peers[fspID]
	if p == nil || p.requests[id] == nil {
		return Request{}, false
	}
	return *p.requests[id], true
}

// requestAnswered takes the payer's answer.
func (p *Peer) requestAnswered(in incoming) *fspiop.Error {
	r := p.requests[in.id()]
	if in.path.IsError {
		body, problem := fspiop.DecodeError(in.headers.Version, in.Body)
		if problem == nil && r != nil {
			r.State, r.Error = fspiop.StateRejected, &body.ErrorInformation
		}
		return problem
	}
	body, problem := fspiop.DecodeTransactionRequestsPut(in.headers.Version, in.Body)
	if problem == nil && r != nil {
		r.State, r.TransactionID = body.TransactionRequestState, body.TransactionID
	}
	return problem
}

// paymentAsked answers a request to pay: its customer always agrees (or never, see PeerOptions), and the payment starts at once. The
// same again gets the same answer and pays nothing.
func (p *Peer) paymentAsked(now time.Time, in incoming) *fspiop.Error {
	body, problem := fspiop.DecodeTransactionRequestsPost(in.headers.Version, in.Body)
	if problem != nil {
		return problem
	}
	uri := "/transactionRequests/" + body.TransactionRequestID
	if p.options.RejectRequests {
		p.fail(now, in, uri, fspiop.NewError(fspiop.CodePayerRejectedRequest, ""))
		return nil
	}
	pay := p.asked[body.TransactionRequestID]
	fresh := pay == nil
	if fresh {
		order := PaymentOrder{Payer: body.Payer, Payee: body.Payee.PartyIDInfo, Amount: body.Amount, AmountType: "RECEIVE", Note: body.Note}
		var err error
		if pay, err = p.newPayment(order); err != nil {
			p.fail(now, in, uri, fspiop.NewError(fspiop.CodePayerError, err.Error()))
			return nil
		}
		pay.RequestID, pay.PayeeFSP = body.TransactionRequestID, in.from()
		p.asked[pay.RequestID] = pay
	}
	p.send(now, http.MethodPut, uri, in.headers.Accept, in.from(),
		fspiop.TransactionRequestsPut{TransactionID: pay.TransferID, TransactionRequestState: fspiop.StateReceived})
	if fresh {
		p.askTerms(now, pay, body.Payee, "PAYEE")
	}
	return nil
}

// paymentAskedAgain repeats the answer to a request to pay.
func (p *Peer) paymentAskedAgain(now time.Time, in incoming) *fspiop.Error {
	pay := p.asked[in.id()]
	if pay == nil {
		p.fail(now, in, in.uri(), fspiop.NewError(fspiop.CodeTransactionRequestNotFound, ""))
		return nil
	}
	p.send(now, http.MethodPut, in.uri(), in.headers.Accept, in.from(),
		fspiop.TransactionRequestsPut{TransactionID: pay.TransferID, TransactionRequestState: fspiop.StateReceived})
	return nil
}

// authorizationAsked enters a one-time password, as a payer at the payee's device would.
func (p *Peer) authorizationAsked(now time.Time, in incoming) *fspiop.Error {
	p.send(now, http.MethodPut, in.uri(), in.headers.Accept, in.from(), fspiop.AuthorizationsPut{
		AuthenticationInfo: &fspiop.AuthenticationInfo{Authentication: "OTP", AuthenticationValue: "1234"}, ResponseType: "ENTERED",
	})
	return nil
}
