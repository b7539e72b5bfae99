package simhub

import (
	"crypto"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/jws"
)

// Message is a request or callback as it goes over the wire. Path begins with the resource and is escaped, without query.
type Message struct {
	Method, Path string
	Query        string
	Header       http.Header
	Body         []byte

	received    *received
	quirks      bool // the fault Quirks has hit it
	expiredBulk bool // it is the notice of a bulk's expiry
}

// incoming is a message whose path and headers were read.
type incoming struct {
	Message
	path    fspiop.Path
	headers fspiop.Headers
}

// from and to are the sender, and the receiver that the sender named.
func (in incoming) from() string { return in.headers.Source }
func (in incoming) to() string   { return in.headers.Destination }

// id is the first segment behind the resource, "" when there is none.
func (in incoming) id() string {
	if len(in.path.Rest) == 0 {
		return ""
	}
	return in.path.Rest[0]
}

// uri is the path of what an answer is about, without /error.
func (in incoming) uri() string { return strings.TrimSuffix(in.Path, "/error") }

// allowed tells whether a resource has a method (§6 of the API).
func allowed(method string, resource fspiop.Resource) bool {
	switch method {
	case http.MethodGet, http.MethodPut:
		return true
	case http.MethodPost:
		return !slices.Contains([]fspiop.Resource{fspiop.Parties, fspiop.Authorizations, fspiop.Transactions, fspiop.Services}, resource)
	case http.MethodPatch:
		return resource == fspiop.Transfers || resource == fspiop.FXTransfers
	case http.MethodDelete:
		return resource == fspiop.Participants
	}
	return false
}

// shaped tells whether a path has as many segments behind its resource as the method wants there.
func shaped(method string, path fspiop.Path) bool {
	n := len(path.Rest)
	switch path.Resource {
	case fspiop.Parties:
		return n == 2 || n == 3
	case fspiop.Participants:
		return n == 2 || n == 3 || n == 0 && method == http.MethodPost || n == 1 && method == http.MethodPut
	case fspiop.Services:
		return n == 1 || n == 3
	}
	if method == http.MethodPost {
		return n == 0
	}
	return n == 1
}

// newIDOf is the id that the body of a POST gives to what it starts; "" when it has none.
func newIDOf(resource fspiop.Resource, body []byte) string {
	var ids map[string]json.RawMessage
	name := map[fspiop.Resource]string{
		fspiop.Quotes: "quoteId", fspiop.Transfers: "transferId", fspiop.TransactionRequests: "transactionRequestId", fspiop.Participants: "requestId",
		fspiop.BulkQuotes: "bulkQuoteId", fspiop.BulkTransfers: "bulkTransferId", fspiop.FXQuotes: "conversionRequestId", fspiop.FXTransfers: "commitRequestId",
	}[resource]
	id := ""
	if json.Unmarshal(body, &ids) != nil || json.Unmarshal(ids[name], &id) != nil || !fspiop.IsCorrelationID(fspiop.V2_0, id) {
		return ""
	}
	return id
}

// compose writes a message of somebody, signed when there is a key.
func compose(now time.Time, method, path string, version fspiop.Version, from, to string, body any, key crypto.Signer) Message {
	split, problem := fspiop.SplitPath(path)
	if problem != nil {
		panic("simhub: " + problem.Error()) // our own paths
	}
	m := Message{Method: method, Path: path, Header: http.Header{}}
	fspiop.SetHeaders(m.Header, method, split.Resource, version, from, to, now)
	if body != nil {
		text, err := fspiop.Encode(body)
		if err != nil {
			panic(fmt.Sprintf("simhub: a body that is not JSON: %v", err)) // our own structs
		}
		m.Body = text
	}
	m.sign(key)
	return m
}

// sign signs a message as it stands, in place of any signature it had.
func (m Message) sign(key crypto.Signer) {
	if key == nil || !jws.MustSign(m.Method) {
		return
	}
	if err := jws.Sign(key, m.Method, m.Path, m.Header, m.Body); err != nil {
		panic("simhub: " + err.Error()) // keys are checked when they are taken
	}
}

// copied is a message that can be changed without changing the one it was made of.
func (m Message) copied() Message {
	m.Header = m.Header.Clone()
	m.Body = slices.Clone(m.Body)
	return m
}
