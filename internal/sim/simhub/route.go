package simhub

import (
	"net/http"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/jws"
)

// route does with a message what its resource wants. The problem is the synchronous answer. The lock is held.
func (h *Hub) route(now time.Time, in incoming) *fspiop.Error {
	if h.options.CoreOnly && (in.path.Resource == fspiop.Services || in.path.Resource == fspiop.Transactions) {
		return fspiop.NewError(fspiop.CodeUnknownURI, "")
	}
	switch in.path.Resource {
	case fspiop.Parties:
		return h.parties(now, in)
	case fspiop.Participants:
		return h.participants(now, in)
	case fspiop.Quotes:
		return h.quotes(now, in)
	case fspiop.Transfers:
		return h.transfer(now, in)
	case fspiop.Services:
		return h.services(now, in)
	case fspiop.FXTransfers:
		return h.fxTransfer(now, in)
	case fspiop.BulkTransfers:
		return h.bulkTransfer(now, in)
	case fspiop.TransactionRequests:
		return h.transactionRequests(now, in)
	}
	return h.passOn(now, in, "")
}

// passOn forwards a message to whom its header names, else to whom it goes by itself (""), else to the other one of those that talked
// about this id before. Nobody known: 3201 as callback to a request; a callback to nobody is dropped.
func (h *Hub) passOn(now time.Time, in incoming, to string) *fspiop.Error {
	thread := string(in.path.Resource) + "/" + in.id()
	if in.to() != "" {
		to = in.to()
	}
	if to == "" {
		if pair, known := h.threads[thread]; known {
			to = pair[0]
			if to == in.from() {
				to = pair[1]
			}
		}
	}
	if to == h.options.ID {
		return nil // an answer to the hub's own message
	}
	if _, known := h.book.participant(to); !known {
		if in.Method == http.MethodGet || in.Method == http.MethodPost {
			uri := in.uri()
			if in.Method == http.MethodPost {
				uri = h.subjectOf(in.Message, "").path
			}
			h.refuse(now, in, uri, fspiop.NewError(fspiop.CodeDestinationFSP, "there is no FSP "+fspiop.Shorten(to, 32)))
		}
		return nil
	}
	m := in.Message
	if in.to() == "" && !jws.MustSign(in.Method) {
		m = m.copied() // what is signed cannot be completed
		m.Header.Set(fspiop.HeaderDestination, to)
	}
	h.send(now, to, m)
	return nil
}

// talk remembers who talks about an id.
func (h *Hub) talk(resource fspiop.Resource, id, from, to string) {
	h.threads[string(resource)+"/"+id] = [2]string{from, to}
}

// parties looks a party up, and passes answers on.
func (h *Hub) parties(now time.Time, in incoming) *fspiop.Error {
	key, problem := in.party()
	if problem != nil {
		return problem
	}
	if in.Method != http.MethodGet {
		return h.passOn(now, in, "")
	}
	_, participates := h.book.participant(in.to())
	misdirected := h.options.CoreOnly && in.to() != "" && !participates
	if misdirected { // Mojaloop's lookup service takes the destination for a stale entry of its oracle
		h.book.unbind(key)
	}
	holder, known := h.book.holder(key)
	if misdirected || in.to() == "" && !known {
		h.refuse(now, in, in.uri(), fspiop.NewError(fspiop.CodePartyNotFound, ""))
		return nil
	}
	return h.passOn(now, in, holder)
}

// party reads the identifiers of a path.
func (in incoming) party() (key string, problem *fspiop.Error) {
	segments := in.path.Unescaped()
	if len(segments) < 2 || len(segments) > 3 {
		return "", fspiop.NewError(fspiop.CodeUnknownURI, "the path has no Type and ID")
	}
	subID := ""
	if len(segments) == 3 {
		subID = segments[2]
	}
	return partyKey(segments[0], segments[1], subID), fspiop.CheckParty(in.headers.Version, segments[0], segments[1], subID)
}

// quotes passes requests for terms and the terms on.
func (h *Hub) quotes(now time.Time, in incoming) *fspiop.Error {
	if in.Method != http.MethodPost {
		return h.passOn(now, in, "")
	}
	body, problem := fspiop.DecodeQuotesPost(in.headers.Version, in.Body)
	if problem != nil {
		return problem
	}
	to := in.to()
	if to == "" {
		to = body.Payee.PartyIDInfo.FSPID
	}
	h.talk(fspiop.Quotes, body.QuoteID, in.from(), to)
	return h.passOn(now, in, to)
}

// transactionRequests passes requests to pay on, and their answers.
func (h *Hub) transactionRequests(now time.Time, in incoming) *fspiop.Error {
	if in.Method != http.MethodPost {
		return h.passOn(now, in, "")
	}
	body, problem := fspiop.DecodeTransactionRequestsPost(in.headers.Version, in.Body)
	if problem != nil {
		return problem
	}
	to := in.to()
	if to == "" {
		to = body.Payer.FSPID
	}
	h.talk(fspiop.TransactionRequests, body.TransactionRequestID, in.from(), to)
	h.talk(fspiop.Authorizations, body.TransactionRequestID, in.from(), to)
	return h.passOn(now, in, to)
}
