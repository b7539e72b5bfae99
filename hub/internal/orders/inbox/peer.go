package inbox

import (
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/payhub/payhub/flows/contract"
)

// Peer is another hub, with an engine of its own, that messages may belong to.
type Peer struct {
	Name      string            // as this hub calls it, in outcomes and logs
	URL       string            // where its HTTP listener is, without a path
	PublicKey ed25519.PublicKey // what its requests are verified with
	Transport http.RoundTripper // how it is called; nil is http.DefaultTransport
}

// ParsePublicKey reads a peer's public key: base64 of its 32 bytes, as PublicKeyText writes it.
func ParsePublicKey(text string) (ed25519.PublicKey, error) {
	key, err := base64.StdEncoding.DecodeString(text)
	if err != nil || len(key) != ed25519.PublicKeySize {
		return nil, fmt.Errorf("a public key is base64 of %d bytes (Ed25519), and %q is not", ed25519.PublicKeySize, text)
	}
	return key, nil
}

// PublicKeyText is how a public key stands in the configuration of peers.
func PublicKeyText(key ed25519.PublicKey) string { return base64.StdEncoding.EncodeToString(key) }

// PeerPath is where a hub takes messages from its peers.
const PeerPath = "/peer/v1/inbound"

// The headers of a request between peers.
const (
	headerKey       = "X-Payhub-Key"       // fingerprint of the sender's public key
	headerTo        = "X-Payhub-To"        // fingerprint of the receiver's, so that nobody can send it on
	headerTimestamp = "X-Payhub-Timestamp" // ms since 1970 UTC
	headerSignature = "X-Payhub-Signature" // base64, Ed25519 over signedText
)

// peerTime is how long a peer may take to answer.
const peerTime = 5 * time.Second

// client calls the peer. What sends it elsewhere is no answer.
func (p Peer) client() *http.Client {
	return &http.Client{Transport: p.Transport, Timeout: peerTime, CheckRedirect: func(*http.Request, []*http.Request) error {
		return http.ErrUseLastResponse
	}}
}

// replayWindow is how far the clocks of two hubs may be apart. Within it, a request that is sent again is known by its message's
// key and changes nothing.
const replayWindow = 5 * time.Minute

// offered is the body of a request between peers.
type offered struct {
	Key     string           `json:"key"` // the message's public id: the same at both hubs
	Message contract.Inbound `json:"message"`
}

// peerAnswer is what a peer makes of a message.
type peerAnswer string

const (
	answerTaken   peerAnswer = "taken"    // it is in that peer's log
	answerNotMine peerAnswer = "not mine" // that peer does not know whose it is either
	answerRefused peerAnswer = "refused"  // see the reason
)

// answeredOffer is the body of an answer.
type answeredOffer struct {
	Answer peerAnswer `json:"answer"`
	Reason string     `json:"reason,omitempty"`
}

func fingerprint(key ed25519.PublicKey) string {
	sum := sha256.Sum256(key)
	return hex.EncodeToString(sum[:8])
}

// signedText is what a signature is made over: everything that a request means.
func signedText(from, to, timestamp string, body []byte) []byte {
	sum := sha256.Sum256(body)
	return []byte("payhub-peer-v1\n" + http.MethodPost + " " + PeerPath + "\n" + from + "\n" + to + "\n" + timestamp + "\n" + hex.EncodeToString(sum[:]))
}

// sign puts the signature on a request to a peer.
func (b *Inbox) sign(r *http.Request, to Peer, body []byte) {
	from := fingerprint(b.key.Public().(ed25519.PublicKey))
	timestamp := strconv.FormatInt(b.now().UnixMilli(), 10)
	r.Header.Set(headerKey, from)
	r.Header.Set(headerTo, fingerprint(to.PublicKey))
	r.Header.Set(headerTimestamp, timestamp)
	r.Header.Set(headerSignature, base64.StdEncoding.EncodeToString(
		ed25519.Sign(b.key, signedText(from, fingerprint(to.PublicKey), timestamp, body))))
}

// verify finds the peer that a request is from.
func (b *Inbox) verify(r *http.Request, body []byte) (Peer, error) {
	from, to, timestamp := r.Header.Get(headerKey), r.Header.Get(headerTo), r.Header.Get(headerTimestamp)
	ms, err := strconv.ParseInt(timestamp, 10, 64)
	if err != nil {
		return Peer{}, fmt.Errorf("%s is not a time in ms", headerTimestamp)
	}
	if d := b.now().Sub(time.UnixMilli(ms)).Abs(); d > replayWindow {
		return Peer{}, fmt.Errorf("%s is %s away from this hub's clock; it may be %s", headerTimestamp, d.Round(time.Second), replayWindow)
	}
	if len(b.key) == 0 || to != fingerprint(b.key.Public().(ed25519.PublicKey)) {
		return Peer{}, fmt.Errorf("%s is not this hub's key", headerTo)
	}
	signature, err := base64.StdEncoding.DecodeString(r.Header.Get(headerSignature))
	if err != nil {
		return Peer{}, fmt.Errorf("%s is not base64", headerSignature)
	}
	for _, p := range b.peers {
		if fingerprint(p.PublicKey) == from && ed25519.Verify(p.PublicKey, signedText(from, to, timestamp, body), signature) {
			return p, nil
		}
	}
	return Peer{}, fmt.Errorf("no peer of this hub has signed it (%s %q)", headerKey, from)
}
