package simhub

import (
	"bytes"
	"context"
	"crypto"
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
)

// own is a message of the hub itself, signed as Mojaloop's services sign it. Simulated DFSPs get a regular signature.
func (h *Hub) own(now time.Time, method, path string, version fspiop.Version, to string, body any) Message {
	m := compose(now, method, path, version, h.options.ID, to, body, nil)
	signed := m // it shares the headers
	if h.peers[to] == nil {
		signed.Path = signedURI(path)
	}
	if signed.Path != "" {
		signed.sign(h.signer())
	}
	return m
}

// signedURI is the URI with which Mojaloop's services sign a callback of their own, or "" if they do not sign it.
func signedURI(uri string) string {
	path, _ := fspiop.SplitPath(uri) // compose has checked it
	switch {
	case path.Resource == fspiop.TransactionRequests && path.IsError:
		return ""
	case path.Resource == fspiop.Participants && len(path.Rest) == 1 && !path.IsError:
		return "/participants"
	case path.Resource == fspiop.Parties && path.IsError && len(path.Rest) == 3:
		return "/parties/" + path.Rest[0] + "/" + path.Rest[1] + "//error"
	}
	return uri
}

// sendBoth sends the payer's notice and then the payee's. The switch skips the second one if the payer's endpoint fails.
func sendBoth(h *Hub, now time.Time, payer string, m Message, tellPayee func(now time.Time)) {
	queued := len(h.outbox)
	h.send(now, payer, m)
	if len(h.outbox) == queued { // a simulated payer, or a fault on the way
		tellPayee(now)
		return
	}
	h.outbox[queued].then = tellPayee
}

func (h *Hub) signer() crypto.Signer {
	if h.options.Unsigned {
		return nil
	}
	return h.options.Key
}

// refuse tells a sender by callback why its request comes to nothing.
func (h *Hub) refuse(now time.Time, in incoming, uri string, problem *fspiop.Error) {
	version := in.headers.Accept
	if version.IsZero() {
		version = in.headers.Version
	}
	h.send(now, in.from(), h.own(now, http.MethodPut, uri+"/error", version, in.from(), fspiop.ErrorBody{ErrorInformation: problem.Information()}))
}

// send passes a message on to an FSP, with what goes wrong on the way. The lock is held.
func (h *Hub) send(now time.Time, to string, m Message) {
	var s subject
	kind, delay := "", time.Duration(0)
	if !h.faults.none() {
		s = h.subjectOf(m, to)
		kind, delay = h.faults.decide(deliveryKinds, s)
	}
	if kind != "" {
		h.trace.Add(now, eventOf(kind, m, nil))
	}
	overtaken := h.held[to]
	delete(h.held, to)
	switch kind {
	case Lost:
	case Late:
		h.at(now.Add(delay), func(now time.Time) { h.hand(now, to, m) })
	case Double:
		h.hand(now, to, m)
		h.at(now.Add(delay), func(now time.Time) { h.hand(now, to, m) })
	case Reordered:
		h.hold(now, delay, to, m)
	case Contradictory:
		h.hand(now, to, m)
		if opposite, ok := h.opposite(now, s, m, to); ok {
			h.at(now.Add(delay), func(now time.Time) { h.hand(now, to, opposite) })
		}
	case WrongSignature:
		h.hand(now, to, wrongSignature(m))
	case WrongFulfilment:
		h.hand(now, to, h.wrongFulfilment(m))
	case Quirks:
		m.quirks = true
		h.hand(now, to, m)
	case Expired:
		h.hand(now, to, m)
		if id := strings.TrimPrefix(s.path, "/transfers/"); delay == 0 {
			h.expire(now, id) // under the same lock: no answer can come first
		} else {
			h.at(now.Add(delay), func(now time.Time) { h.expire(now, id) })
		}
	default:
		h.hand(now, to, m)
	}
	if overtaken != nil {
		overtaken(now)
	}
}

// subjectOf is a message as faults see it. The path of a POST is completed by the id that it brings, so that each is its own.
func (h *Hub) subjectOf(m Message, to string) subject {
	s := subject{method: m.Method, from: m.Header.Get(fspiop.HeaderSource), to: to, path: m.Path}
	s.fromSwitch = s.from == h.options.ID
	if path, problem := fspiop.SplitPath(m.Path); problem == nil {
		s.resource, s.isError = path.Resource, path.IsError
		if path.Resource == fspiop.Transfers && len(path.Rest) > 0 {
			if t := h.transfers[path.Rest[0]]; t != nil {
				s.amount = t.Amount.Amount
			}
		}
	}
	if m.Method == http.MethodPost {
		if id := newIDOf(s.resource, m.Body); id != "" {
			s.path += "/" + id
		}
		var facts struct{ Amount fspiop.Money }
		if json.Unmarshal(m.Body, &facts) == nil {
			s.amount = facts.Amount.Amount
		}
	}
	return s
}

// hold keeps a message back until the next one to the same FSP has gone, or the time is over.
func (h *Hub) hold(now time.Time, most time.Duration, to string, m Message) {
	done := false
	release := func(now time.Time) {
		if !done {
			done = true
			h.hand(now, to, m)
		}
	}
	h.held[to] = release
	h.at(now.Add(most), release)
}

// hand gives a message to an FSP: to a simulated one at once, to another by HTTP.
func (h *Hub) hand(now time.Time, to string, m Message) {
	if peer := h.peers[to]; peer != nil {
		problem := peer.take(now, m)
		h.trace.Add(now, h.addressed("delivered", to, m, problem))
		if problem != nil {
			h.undelivered(now, m, problem)
		}
		return
	}
	p, known := h.book.participant(to)
	if !known || p.URL == "" {
		h.trace.Add(now, h.addressed("failed", to, m, fspiop.NewError(fspiop.CodeDestinationFSP, "the participant is unknown or has no URL")))
		return
	}
	h.outbox = append(h.outbox, outgoing{to: p, message: m})
	h.wakeUp()
}

// addressed is an event of a message with the FSP that it really went to.
func (h *Hub) addressed(what, to string, m Message, problem *fspiop.Error) Event {
	e := eventOf(what, m, problem)
	e.To = to
	return e
}

// deliver sends a message to a participant outside and notes what came of it. The lock is not held.
func (h *Hub) deliver(ctx context.Context, out outgoing) {
	problem := h.post(ctx, out)
	h.mu.Lock()
	defer h.mu.Unlock()
	now := h.options.Now()
	if problem == nil {
		h.trace.Add(now, h.addressed("delivered", out.to.FSPID, out.message, nil))
		if out.then != nil {
			out.then(now)
		}
		return
	}
	h.trace.Add(now, h.addressed("failed", out.to.FSPID, out.message, problem))
	h.undelivered(now, out.message, problem)
	h.wakeUp()
}

// post makes one HTTP request; the problem is a code of the API that says why it came to nothing.
func (h *Hub) post(ctx context.Context, out outgoing) *fspiop.Error {
	wire, problem := toWire(h, out.message)
	if problem != nil {
		return problem
	}
	if wire.quirks {
		wire = withQuirks(h, wire)
	}
	out.message = wire
	address := out.to.URL + out.message.Path
	if out.message.Query != "" {
		address += "?" + out.message.Query
	}
	request, err := http.NewRequestWithContext(ctx, out.message.Method, address, bytes.NewReader(out.message.Body))
	if err != nil {
		return fspiop.NewError(fspiop.CodeDestinationCommunication, err.Error())
	}
	request.Header = out.message.Header.Clone()
	response, err := h.options.Client.Do(request)
	if err != nil {
		return fspiop.NewError(fspiop.CodeDestinationCommunication, err.Error())
	}
	defer response.Body.Close()
	body, _ := io.ReadAll(io.LimitReader(response.Body, 64<<10)) // what cannot be read is no reason
	if response.StatusCode/100 == 2 {
		return nil
	}
	if answer, problem := fspiop.DecodeError(fspiop.V1_1, body); problem == nil {
		return answer.ErrorInformation.Err()
	}
	return fspiop.NewError(fspiop.CodeDestinationCommunication, response.Status)
}

// undelivered tells the sender of a request that its destination could not be reached. Nobody is told that a callback came to nothing,
// and a transfer's end is what its expiration decides: it may have been taken. A rejected signature is passed on as such.
func (h *Hub) undelivered(now time.Time, m Message, cause *fspiop.Error) {
	path, problem := fspiop.SplitPath(m.Path)
	from := m.Header.Get(fspiop.HeaderSource)
	if problem != nil || from == h.options.ID || m.Method == http.MethodPut || m.Method == http.MethodPatch || path.Resource == fspiop.Transfers || path.Resource == fspiop.BulkTransfers {
		return
	}
	uri := m.Path
	if m.Method == http.MethodPost {
		uri = h.subjectOf(m, "").path
	}
	version, _ := fspiop.ParseContentType(m.Header.Get("Content-Type"), path.Resource, fspiop.Versions())
	information := fspiop.NewError(fspiop.CodeDestinationCommunication, "").Information()
	if cause.Code == fspiop.CodeInvalidSignature {
		information = cause.Information()
	}
	h.send(now, from, h.own(now, http.MethodPut, uri+"/error", version, from, fspiop.ErrorBody{ErrorInformation: information}))
}

// wrongSignature is a message whose signature is of a body that ends otherwise.
func wrongSignature(m Message) Message {
	m = m.copied()
	if value := m.Header.Get(fspiop.HeaderSignature); value != "" {
		m.Header.Set(fspiop.HeaderSignature, strings.Replace(value, `"signature":"`, `"signature":"AAAA`, 1))
	}
	return m
}

// wrongFulfilment is a PUT /transfers with a fulfilment that is not that of the condition. It is signed by its sender when that one is
// simulated here; for others only the old signature is there, which does not hold any more.
func (h *Hub) wrongFulfilment(m Message) Message {
	m = m.copied()
	body, problem := fspiop.DecodeTransfersPut(fspiop.V2_0, m.Body)
	if problem != nil || body.Fulfilment == "" {
		return m
	}
	first := "A"
	if strings.HasPrefix(body.Fulfilment, "A") {
		first = "B"
	}
	body.Fulfilment = first + body.Fulfilment[1:]
	changed, err := fspiop.Encode(body)
	if err != nil {
		return m
	}
	m.Body = changed
	switch from := m.Header.Get(fspiop.HeaderSource); {
	case from == h.options.ID:
		m.sign(h.signer())
	case h.peers[from] != nil:
		m.sign(h.peers[from].key)
	}
	return m
}

// opposite is what contradicts a callback: an error after a success, another end of a transfer after its notice. It comes from the hub.
func (h *Hub) opposite(now time.Time, s subject, m Message, to string) (Message, bool) {
	version, _ := fspiop.ParseContentType(m.Header.Get("Content-Type"), s.resource, fspiop.Versions())
	switch {
	case m.Method == http.MethodPut && !s.isError:
		information := fspiop.NewError(fspiop.CodeServerError, "contradiction").Information()
		return h.own(now, http.MethodPut, m.Path+"/error", version, to, fspiop.ErrorBody{ErrorInformation: information}), true
	case m.Method == http.MethodPut && s.resource == fspiop.Transfers:
		return h.own(now, http.MethodPut, strings.TrimSuffix(m.Path, "/error"), version, to,
			fspiop.TransfersPut{TransferState: fspiop.StateCommitted, CompletedTimestamp: fspiop.FormatDateTime(now)}), true
	case m.Method == http.MethodPatch:
		state := fspiop.StateAborted
		if body, problem := fspiop.DecodeTransfersPatch(version, m.Body); problem == nil && body.TransferState == fspiop.StateAborted {
			state = fspiop.StateCommitted
		}
		return h.own(now, http.MethodPatch, m.Path, version, to,
			fspiop.TransfersPatch{TransferState: state, CompletedTimestamp: fspiop.FormatDateTime(now)}), true
	}
	return Message{}, false
}
