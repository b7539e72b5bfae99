package simhub

import (
	"net/http"
	"slices"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/flows/contract/money"
)

// bulk are transfers that were sent as one. Each is a transfer of the hub's books like any other.
type bulk struct {
	id, payer, payee string
	transfers        []*Transfer
	hash             string
	version          fspiop.Version // that the payer asked to be answered in
}

// bulkTransfer does with a message about a bulk of transfers what the switch has to do.
func (h *Hub) bulkTransfer(now time.Time, in incoming) *fspiop.Error {
	switch in.Method {
	case http.MethodPost:
		return h.prepareBulk(now, in)
	case http.MethodPut:
		return h.concludeBulk(now, in)
	}
	b := h.bulks[in.id()]
	if b == nil || in.from() != b.payer && in.from() != b.payee {
		h.refuse(now, in, in.uri(), fspiop.NewError(fspiop.CodeBulkTransferNotFound, ""))
		return nil
	}
	h.send(now, in.from(), h.own(now, http.MethodPut, in.uri(), in.headers.Accept, in.from(), b.body(now)))
	return nil
}

// prepareBulk reserves the payer's position for all transfers, or for none, and passes the bulk on.
func (h *Hub) prepareBulk(now time.Time, in incoming) *fspiop.Error {
	body, problem := fspiop.DecodeBulkTransfersPost(in.headers.Version, in.Body)
	if problem != nil {
		return problem
	}
	if body.PayerFSP != in.from() {
		return fspiop.NewError(fspiop.CodeValidation, "payerFsp is not the fspiop-source")
	}
	uri := "/bulkTransfers/" + body.BulkTransferID
	if old := h.bulks[body.BulkTransferID]; old != nil {
		switch {
		case old.hash != hashOf(in.Body):
			h.refuse(now, in, uri, fspiop.NewError(fspiop.CodeModifiedRequest, "another bulk has this bulkTransferId"))
		case old.final():
			h.tellBulk(now, old)
		}
		return nil
	}
	expiration, _ := fspiop.ParseDateTime(body.Expiration)
	b := &bulk{id: body.BulkTransferID, payer: body.PayerFSP, payee: body.PayeeFSP, hash: hashOf(in.Body), version: in.headers.Accept}
	if _, known := h.book.participant(b.payee); !known {
		problem = fspiop.NewError(fspiop.CodePayeeFSPNotFound, "")
	} else if !expiration.After(now) {
		problem = fspiop.NewError(fspiop.CodeTransferExpired, "")
	}
	for _, one := range body.IndividualTransfers {
		t := &Transfer{
			ID: one.TransferID, State: fspiop.StateReceived, Payer: b.payer, Payee: b.payee, Amount: one.TransferAmount,
			Condition: one.Condition, Expiration: expiration, version: b.version, bulk: b,
		}
		if problem == nil && h.transfers[t.ID] != nil {
			problem = fspiop.NewError(fspiop.CodeModifiedRequest, "another transfer has this transferId")
		}
		if problem == nil {
			problem = h.reserve(t)
		}
		b.transfers = append(b.transfers, t)
	}
	if problem != nil {
		for _, t := range b.transfers {
			h.abort(now, t, problem)
		}
		h.refuse(now, in, uri, problem)
		return nil
	}
	h.bulks[b.id] = b
	for _, t := range b.transfers {
		h.transfers[t.ID] = t
		h.order = append(h.order, t.ID)
	}
	h.at(expiration.Add(h.options.Grace), func(now time.Time) { h.expireBulk(now, b) })
	// Mojaloop's switch forwards a bulk under its own name.
	h.send(now, b.payee, h.own(now, http.MethodPost, in.Path, in.headers.Version, b.payee, body))
	return nil
}

// reserve takes a transfer into the position of who will owe it.
func (h *Hub) reserve(t *Transfer) *fspiop.Error {
	var err error
	if t.value, err = money.Parse(t.Amount.Amount, t.Amount.Currency); err != nil {
		return fspiop.NewError(fspiop.CodeValidation, "transferAmount: "+err.Error())
	}
	if !h.positions.affords(t.debtor(), t.value) {
		return fspiop.NewError(fspiop.CodePayerLimit, "")
	}
	if err := h.positions.reserve(t.debtor(), t.value); err != nil {
		return fspiop.NewError(fspiop.CodePayerLiquidity, err.Error())
	}
	t.State = fspiop.StateReserved
	return nil
}

// concludeBulk takes the payee's answer, transfer by transfer, and tells the payer what the books say then. A payee that answers what
// has ended is told so.
func (h *Hub) concludeBulk(now time.Time, in incoming) *fspiop.Error {
	b := h.bulks[in.id()]
	if b == nil {
		h.refuse(now, in, in.uri(), fspiop.NewError(fspiop.CodeBulkTransferNotFound, ""))
		return nil
	}
	if in.from() != b.payee {
		return fspiop.NewError(fspiop.CodeValidation, "the header fspiop-source is not the bulk's payeeFsp")
	}
	if b.final() {
		if b.transfers[0].TimedOut {
			h.refuse(now, in, in.uri(), fspiop.NewError(fspiop.CodeTransferExpired, ""))
		}
		return nil
	}
	if in.path.IsError {
		body, problem := fspiop.DecodeError(in.headers.Version, in.Body)
		if problem != nil {
			return problem
		}
		for _, t := range b.transfers {
			if !t.final() {
				h.abort(now, t, body.ErrorInformation.Err())
			}
		}
		h.tellBulk(now, b)
		return nil
	}
	body, problem := fspiop.DecodeBulkTransfersPut(in.headers.Version, in.Body)
	if problem != nil {
		return problem
	}
	for _, result := range body.IndividualTransferResults {
		t := h.transfers[result.TransferID]
		if t == nil || t.bulk != b || t.final() {
			continue
		}
		if result.ErrorInformation == nil && losesFulfilment(h, now, in, t) {
			continue
		}
		if result.ErrorInformation != nil {
			h.abort(now, t, result.ErrorInformation.Err())
		} else if err := h.fulfil(now, t, result.Fulfilment); err != nil {
			h.abort(now, t, fspiop.NewError(fspiop.CodeValidation, err.Error()))
		}
	}
	if b.final() {
		h.tellBulk(now, b)
	}
	return nil
}

// losesFulfilment reports whether the fault LostFulfilment hits a transfer of a bulk.
func losesFulfilment(h *Hub, now time.Time, in incoming, t *Transfer) bool {
	s := h.subjectOf(in.Message, t.Payer)
	s.path, s.amount = "/transfers/"+t.ID, t.Amount.Amount
	kind, _ := h.faults.decide(bulkPartKinds, s)
	if kind != "" {
		h.trace.Add(now, Event{What: kind, From: t.Payee, To: t.Payer, Path: s.path})
	}
	return kind != ""
}

// expireBulk aborts the transfers of a bulk whose time is over.
func (h *Hub) expireBulk(now time.Time, b *bulk) {
	if b.final() {
		return
	}
	for _, t := range b.transfers {
		if !t.final() {
			t.TimedOut = true
			h.abort(now, t, fspiop.NewError(fspiop.CodeTransferExpired, ""))
		}
	}
	h.tellBulk(now, b)
}

// tellBulk notifies both sides of a bulk's end. Mojaloop's switch lists the transfers in any order, so the payee's notice has another
// one than the response to its query.
func (h *Hub) tellBulk(now time.Time, b *bulk) {
	body := b.body(now)
	for _, to := range []string{b.payer, b.payee} {
		notice := h.own(now, http.MethodPut, "/bulkTransfers/"+b.id, b.version, to, body)
		notice.expiredBulk = slices.ContainsFunc(b.transfers, func(t *Transfer) bool { return t.TimedOut })
		h.send(now, to, notice)
		slices.Reverse(body.IndividualTransferResults)
	}
}

// final tells that each transfer has ended.
func (b *bulk) final() bool {
	for _, t := range b.transfers {
		if !t.final() {
			return false
		}
	}
	return true
}

// body is what PUT /bulkTransfers says of it.
func (b *bulk) body(now time.Time) fspiop.BulkTransfersPut {
	body := fspiop.BulkTransfersPut{BulkTransferState: fspiop.StateProcessing}
	if !b.final() {
		return body
	}
	body.BulkTransferState, body.CompletedTimestamp = fspiop.StateCompleted, fspiop.FormatDateTime(now)
	for _, t := range b.transfers {
		body.IndividualTransferResults = append(body.IndividualTransferResults, fspiop.IndividualTransferResult{
			TransferID: t.ID, Fulfilment: t.Fulfilment, ErrorInformation: t.Error,
		})
	}
	return body
}
