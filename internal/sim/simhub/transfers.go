package simhub

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/ilp"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/platform/canonical"
)

// Transfer is one transfer as the hub knows it: RECEIVED while it is checked, RESERVED once it was passed on, COMMITTED or ABORTED.
type Transfer struct {
	ID         string       `json:"transferId"`
	State      string       `json:"transferState"`
	Payer      string       `json:"payerFsp"`
	Payee      string       `json:"payeeFsp"`
	Amount     fspiop.Money `json:"amount"`
	Condition  string       `json:"condition"`
	Fulfilment string       `json:"fulfilment,omitempty"`
	Expiration time.Time    `json:"expiration"`
	Completed  time.Time    `json:"completedTimestamp,omitzero"`
	// Error says why it was aborted.
	Error *fspiop.ErrorInformation `json:"errorInformation,omitempty"`
	// TimedOut tells that the hub aborted it, not the payee.
	TimedOut bool `json:"timedOut,omitempty"`

	value   money.Amount
	hash    string
	reply   string         // the hash of the payee's first fulfilment
	version fspiop.Version // that the payer asked to be answered in
	bulk    *bulk          // that it came in, or nil
	// exchange is what it needs when its payer has another currency: the provider owes the amount then, and is owed what the payer gives.
	exchange *exchange
}

// debtor is who owes the amount once the transfer is committed.
func (t *Transfer) debtor() string {
	if t.exchange != nil {
		return t.exchange.provider
	}
	return t.Payer
}

// final tells that a transfer has ended.
func (t *Transfer) final() bool {
	return t.State == fspiop.StateCommitted || t.State == fspiop.StateAborted
}

// transfer does with a message about a transfer what the switch has to do.
func (h *Hub) transfer(now time.Time, in incoming) *fspiop.Error {
	switch in.Method {
	case http.MethodPost:
		return h.prepare(now, in)
	case http.MethodGet:
		return h.tellTransfer(now, in)
	case http.MethodPut:
		return h.conclude(now, in)
	}
	return fspiop.MethodNotAllowed(in.Method, fspiop.Transfers) // only the hub itself notifies by PATCH
}

// prepare reserves the payer's position and passes the transfer on. The same again is answered as it was, another body under the same
// id with 3106.
func (h *Hub) prepare(now time.Time, in incoming) *fspiop.Error {
	body, problem := fspiop.DecodeTransfersPost(in.headers.Version, in.Body)
	if problem != nil {
		return problem
	}
	if body.PayerFSP != in.from() {
		return fspiop.NewError(fspiop.CodeValidation, "payerFsp is not the fspiop-source")
	}
	uri := "/transfers/" + body.TransferID
	hash := hashOf(in.Body)
	if t := h.transfers[body.TransferID]; t != nil {
		switch {
		case t.hash != hash:
			h.refuse(now, in, uri, fspiop.NewError(fspiop.CodeModifiedRequest, "another transfer has this transferId"))
		case t.final():
			h.tellPayer(now, t)
		}
		return nil
	}
	value, err := money.Parse(body.Amount.Amount, body.Amount.Currency)
	if err != nil {
		return fspiop.NewError(fspiop.CodeValidation, "amount: "+err.Error())
	}
	expiration, _ := fspiop.ParseDateTime(body.Expiration)
	t := &Transfer{
		ID: body.TransferID, State: fspiop.StateReceived, Payer: body.PayerFSP, Payee: body.PayeeFSP, Amount: body.Amount,
		Condition: body.Condition, Expiration: expiration, value: value, hash: hash, version: in.headers.Accept,
	}
	if _, known := h.book.participant(t.Payee); !known {
		problem = fspiop.NewError(fspiop.CodePayeeFSPNotFound, "")
	} else if h.options.NoOnUs && t.Payer == t.Payee {
		problem = fspiop.NewError(fspiop.CodeValidation, "the payer and the payee have the same DFSP")
	} else if !expiration.After(now) { // Mojaloop's switch has 3303 only for a transfer that it has reserved
		problem = fspiop.NewError(fspiop.CodeValidation, "the expiration is in the past")
	} else if x := h.exchangeFor(t.ID); x != nil && x.state != fspiop.StateReserved {
		problem = fspiop.NewError(fspiop.CodePayerError, "the exchange that the transfer needs is not reserved")
	} else {
		t.exchange = x
		problem = h.reserve(t)
	}
	h.transfers[t.ID] = t
	h.order = append(h.order, t.ID)
	if problem != nil {
		h.abort(now, t, problem)
		h.refuse(now, in, uri, problem)
		return nil
	}
	h.at(expiration.Add(h.options.Grace), func(now time.Time) { h.expire(now, t.ID) })
	h.send(now, t.Payee, in.Message)
	return nil
}

// hashOf is the same for the same content.
func hashOf(body []byte) string {
	if text, err := canonical.JSON(body); err == nil {
		body = text
	}
	sum := sha256.Sum256(body)
	return hex.EncodeToString(sum[:])
}

// maxClockSkew is how far in the future Mojaloop's switch accepts a completedTimestamp.
const maxClockSkew = 200 * time.Millisecond

// conclude takes the payee's answer: a fulfilment commits the transfer when it is the right one, an error aborts it. The payer gets the
// payee's own message; a payee that only reserved is told the end by PATCH.
func (h *Hub) conclude(now time.Time, in incoming) *fspiop.Error {
	t := h.transfers[in.id()]
	if t == nil {
		h.refuse(now, in, in.uri(), fspiop.NewError(fspiop.CodeTransferNotFound, ""))
		return nil
	}
	if in.from() != t.Payee {
		return fspiop.NewError(fspiop.CodeValidation, "the header fspiop-source is not the transfer's payeeFsp")
	}
	if in.path.IsError {
		return h.rejected(now, in, t)
	}
	body, problem := fspiop.DecodeTransfersPut(in.headers.Version, in.Body)
	if problem != nil {
		return problem
	}
	if body.TransferState != fspiop.StateCommitted && body.TransferState != fspiop.StateReserved {
		return fspiop.NewError(fspiop.CodeValidation, "transferState: a payee must respond with COMMITTED, RESERVED or an error")
	}
	if completed, ok := fspiop.ParseDateTime(body.CompletedTimestamp); ok && completed.After(now.Add(maxClockSkew)) {
		return fspiop.NewError(fspiop.CodeValidation, "completedTimestamp is in the future")
	}
	hash := hashOf(in.Body)
	if t.reply != "" && t.reply != hash {
		h.refuse(now, in, in.uri(), fspiop.NewError(fspiop.CodeModifiedRequest, "the fulfilment differs from the first one"))
		return nil
	}
	t.reply = hash
	if t.final() {
		h.late(now, in, t, body)
		return nil
	}
	if err := h.fulfil(now, t, body.Fulfilment); err != nil {
		wrong := fspiop.NewError(fspiop.CodeValidation, err.Error())
		h.abort(now, t, wrong)
		h.refuse(now, in, in.uri(), wrong)
		h.tellPayer(now, t)
		return nil
	}
	if body.TransferState == fspiop.StateReserved {
		sendBoth(h, now, t.Payer, payerNotice(h, now, t), func(now time.Time) { h.notify(now, t, in.headers.Version) })
		return nil
	}
	sendBoth(h, now, t.Payer, in.Message, func(now time.Time) {
		if _, simulated := h.peers[t.Payee]; !simulated { // as Mojaloop's switch does by default
			h.send(now, t.Payee, h.own(now, http.MethodPut, in.uri(), in.headers.Version, t.Payee, t.body()))
		}
	})
	return nil
}

// fulfil commits a transfer. The error says why not: the fulfilment is not that of the condition, or the books overflow.
func (h *Hub) fulfil(now time.Time, t *Transfer, fulfilment string) error {
	if err := ilp.VerifyFulfilment(t.Condition, fulfilment); err != nil {
		return fmt.Errorf("fulfilment: %w", err)
	}
	if x := t.exchange; x != nil { // both are committed, or neither
		if _, _, err := h.positions.after(x.payer, x.provider, x.source); err != nil {
			return err
		}
	}
	if err := h.positions.commit(t.debtor(), t.Payee, t.value); err != nil {
		return err
	}
	if t.exchange != nil {
		h.endExchange(now, t.exchange, fspiop.StateCommitted)
	}
	t.State, t.Fulfilment, t.Completed = fspiop.StateCommitted, fulfilment, now
	h.trace.Add(now, Event{What: "committed", From: t.Payer, To: t.Payee, Path: "/transfers/" + t.ID, Note: t.value.String()})
	return nil
}

// rejected takes the payee's error.
func (h *Hub) rejected(now time.Time, in incoming, t *Transfer) *fspiop.Error {
	body, problem := fspiop.DecodeError(in.headers.Version, in.Body)
	if problem != nil || t.final() {
		return problem
	}
	h.abort(now, t, body.ErrorInformation.Err())
	sendBoth(h, now, t.Payer, in.Message, func(now time.Time) {
		if _, simulated := h.peers[t.Payee]; !simulated { // Mojaloop's switch confirms a rejection to its sender
			h.refuse(now, in, in.uri(), t.Error.Err())
		}
	})
	return nil
}

// late responds to the fulfilment of a transfer that has ended. Mojaloop's switch sends an error if the transfer is aborted, and then
// a PATCH if the payee has only reserved.
func (h *Hub) late(now time.Time, in incoming, t *Transfer, body fspiop.TransfersPut) {
	reserved, simulated := body.TransferState == fspiop.StateReserved, h.peers[t.Payee] != nil
	switch {
	case t.State != fspiop.StateAborted:
	case !simulated:
		h.refuse(now, in, in.uri(), fspiop.NewError(fspiop.CodeValidation, "non-RESERVED transfer state"))
	case !reserved: // it got no notice of the abort, and needs a final error
		h.refuse(now, in, in.uri(), t.Error.Err())
	}
	if reserved {
		h.notify(now, t, in.headers.Version)
	}
}

// abort ends a transfer without money.
func (h *Hub) abort(now time.Time, t *Transfer, problem *fspiop.Error) {
	if t.State == fspiop.StateReserved {
		if err := h.positions.release(t.debtor(), t.value); err != nil {
			panic("simhub: what was reserved cannot be released: " + err.Error())
		}
	}
	if t.exchange != nil {
		h.endExchange(now, t.exchange, fspiop.StateAborted)
	}
	information := problem.Information()
	t.State, t.Error, t.Completed = fspiop.StateAborted, &information, now
	h.trace.Add(now, Event{What: "aborted", From: t.Payer, To: t.Payee, Path: "/transfers/" + t.ID, Code: problem.Code})
}

// expire aborts a transfer whose time is over.
func (h *Hub) expire(now time.Time, id string) {
	t := h.transfers[id]
	if t == nil || t.final() {
		return
	}
	t.TimedOut = true
	h.abort(now, t, fspiop.NewError(fspiop.CodeTransferExpired, ""))
	sendBoth(h, now, t.Payer, payerNotice(h, now, t), func(now time.Time) {
		if _, simulated := h.peers[t.Payee]; !simulated { // as Mojaloop's switch does
			body := fspiop.ErrorBody{ErrorInformation: *t.Error}
			h.send(now, t.Payee, h.own(now, http.MethodPut, "/transfers/"+t.ID+"/error", t.version, t.Payee, body))
		}
	})
}

// tellPayer says the end of a transfer in the hub's own words.
func (h *Hub) tellPayer(now time.Time, t *Transfer) { h.send(now, t.Payer, payerNotice(h, now, t)) }

func payerNotice(h *Hub, now time.Time, t *Transfer) Message {
	uri := "/transfers/" + t.ID
	if t.State == fspiop.StateAborted {
		return h.own(now, http.MethodPut, uri+"/error", t.version, t.Payer, fspiop.ErrorBody{ErrorInformation: *t.Error})
	}
	return h.own(now, http.MethodPut, uri, t.version, t.Payer, t.body())
}

// body is what PUT /transfers says of it.
func (t *Transfer) body() fspiop.TransfersPut {
	body := fspiop.TransfersPut{TransferState: t.State, Fulfilment: t.Fulfilment}
	if t.final() {
		body.CompletedTimestamp = fspiop.FormatDateTime(t.Completed)
	}
	return body
}

// notify tells a payee by PATCH how a transfer ended that it had only reserved; PATCH came with 1.1.
func (h *Hub) notify(now time.Time, t *Transfer, version fspiop.Version) {
	if !version.AtLeast(fspiop.V1_1) {
		version = fspiop.V1_1
	}
	body := fspiop.TransfersPatch{TransferState: t.State, CompletedTimestamp: fspiop.FormatDateTime(t.Completed)}
	if t.State == fspiop.StateAborted { // Mojaloop's switch passes on its database's format
		body.CompletedTimestamp = t.Completed.UTC().Format("2006-01-02 15:04:05.000")
	}
	h.send(now, t.Payee, h.own(now, http.MethodPatch, "/transfers/"+t.ID, version, t.Payee, body))
}

// tellTransfer answers GET /transfers/{ID}: whoever is in the transfer learns its state, others that there is none.
func (h *Hub) tellTransfer(now time.Time, in incoming) *fspiop.Error {
	t := h.transfers[in.id()]
	if t == nil || in.from() != t.Payer && in.from() != t.Payee {
		h.refuse(now, in, in.uri(), fspiop.NewError(fspiop.CodeTransferNotFound, ""))
		return nil
	}
	body := t.body()
	if !t.final() { // Mojaloop's switch has a completedTimestamp in every state
		body.CompletedTimestamp = fspiop.FormatDateTime(now)
	}
	h.send(now, in.from(), h.own(now, http.MethodPut, in.uri(), in.headers.Accept, in.from(), body))
	return nil
}

// Forget makes the hub know nothing of a transfer any more, as one that has cleared its books or was restored from a backup.
func (h *Hub) Forget(id string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if t := h.transfers[id]; t != nil && !t.final() {
		h.abort(h.options.Now(), t, fspiop.NewError(fspiop.CodeTransferNotFound, "")) // nothing stays reserved for it
	}
	delete(h.transfers, id)
	h.order = slices.DeleteFunc(h.order, func(other string) bool { return other == id })
}

// Transfers are all transfers, as they came.
func (h *Hub) Transfers() []Transfer {
	h.mu.Lock()
	defer h.mu.Unlock()
	list := make([]Transfer, 0, len(h.order))
	for _, id := range h.order {
		list = append(list, *h.transfers[id])
	}
	return list
}

// Transfer finds one; false when there is none.
func (h *Hub) Transfer(id string) (Transfer, bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	t := h.transfers[id]
	if t == nil {
		return Transfer{}, false
	}
	return *t, true
}
