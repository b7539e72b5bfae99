package simhub

import (
	"bytes"
	"crypto"
	"encoding/json"
	"net/http"
	"sync"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/ilp"
	"github.com/payhub/payhub/adapters/mojaloop/iso20022"
	"github.com/payhub/payhub/adapters/mojaloop/jws"
)

// In ISO 20022 mode the simulator converts at its HTTP boundary and works in FSPIOP inside, as Mojaloop's switch does.

// isoState holds the members that the next message of a payment repeats, by ILP packet for a transfer and by quote ID for a quote.
type isoState struct{ echoes sync.Map }

// received is the ISO 20022 body of a participant's message. It is forwarded unchanged, so that its signature stays valid.
type received struct {
	path           string
	iso, converted []byte
}

// signed returns the path and the body that a message's sender has signed.
func (m Message) signed() (path string, body []byte) {
	if m.received != nil && bytes.Equal(m.Body, m.received.converted) {
		return m.received.path, m.received.iso
	}
	return m.Path, m.Body
}

func ilpVersion(h *Hub) ilp.Version {
	if h.options.ISO20022 {
		return ilp.V4
	}
	return ilp.V1
}

// acceptWire is accept for a message as a participant sent it.
func acceptWire(h *Hub, m Message) (incoming, *fspiop.Error) {
	path, problem := fspiop.SplitPath(iso20022.DecodePath(m.Path))
	if problem != nil || !h.options.ISO20022 || !iso20022.Covers(path.Resource) {
		return h.accept(m)
	}
	if !iso20022.HasMediaType(m.Header) {
		return incoming{Message: m}, fspiop.NewError(fspiop.CodeMalformedSyntax, "the header content-type is not that of ISO 20022")
	}
	converted := m
	converted.Path, converted.Header = iso20022.DecodePath(m.Path), iso20022.DecodeHeaders(m.Header)
	if envelope := iso20022.EnvelopeOf(m.Method, path); envelope.Converts() {
		decoded, problem := iso20022.Decode(envelope, m.Body)
		if problem != nil {
			return incoming{Message: m}, problem
		}
		converted.Body, converted.received = decoded.Body, &received{path: m.Path, iso: m.Body, converted: decoded.Body}
		if decoded.Echo != nil {
			h.iso.echoes.Store(echoKey(m.Method, path.Resource, decoded.Body), decoded.Echo)
		}
	}
	in, problem := h.parse(converted)
	if problem != nil || !h.options.verifies(m.Method) || len(h.book.Keys(in.from())) == 0 {
		return in, problem
	}
	if err := jws.Verify(h.book, m.Method, m.Path, m.Header, m.Body); err != nil {
		return in, jws.AsProblem(err)
	}
	return in, nil
}

// echoKey is the quote's ID for POST /quotes, and the ILP packet for PUT /quotes and POST /transfers.
func echoKey(method string, resource fspiop.Resource, body []byte) string {
	if method == http.MethodPost && resource == fspiop.Quotes {
		return newIDOf(resource, body)
	}
	var terms struct{ ILPPacket string }
	_ = json.Unmarshal(body, &terms) // a message without a packet has no echo
	return terms.ILPPacket
}

// toWire returns a message as it is sent to a participant. The lock is not held.
func toWire(h *Hub, m Message) (Message, *fspiop.Error) {
	path, problem := fspiop.SplitPath(m.Path)
	if problem != nil || !h.options.ISO20022 || !iso20022.Covers(path.Resource) {
		return m, nil
	}
	wire := m.copied()
	wire.Path = iso20022.EncodePath(m.Path)
	iso20022.EncodeHeaders(wire.Header)
	envelope := iso20022.EnvelopeOf(m.Method, path)
	if !envelope.Converts() {
		return wire, nil
	}
	if m.received != nil && bytes.Equal(m.Body, m.received.converted) {
		wire.Body = m.received.iso
		return wire, nil
	}
	envelope.Source, envelope.Destination = m.Header.Get(fspiop.HeaderSource), m.Header.Get(fspiop.HeaderDestination)
	envelope.Created = h.options.Now() // like Mojaloop's library, which stamps every attempt anew
	key := envelope.ID
	if m.Method == http.MethodPost {
		key = echoKey(m.Method, fspiop.Transfers, m.Body)
	}
	if echo, known := h.iso.echoes.Load(key); known {
		envelope.Echo = echo.(json.RawMessage)
	}
	body, _, err := iso20022.Encode(envelope, m.Body)
	if err != nil {
		return m, fspiop.NewError(fspiop.CodeValidation, err.Error())
	}
	wire.Body = body
	// An injected fault may have spoilt the signature, which then stays invalid.
	if m.Header.Get(fspiop.HeaderSignature) != "" && jws.Verify(h.book, m.Method, m.Path, m.Header, m.Body) == nil {
		wire.sign(signerOf(h, envelope.Source))
	}
	return wire, nil
}

// signerOf returns the key of the switch or of a simulated DFSP, and nil for other participants.
func signerOf(h *Hub, fspID string) crypto.Signer {
	h.mu.Lock()
	defer h.mu.Unlock()
	if peer := h.peers[fspID]; peer != nil {
		return peer.key
	}
	if fspID == h.options.ID {
		return h.signer()
	}
	return nil
}
