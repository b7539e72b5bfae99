package mojaloop

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/ilp"
	"github.com/payhub/payhub/adapters/mojaloop/iso20022"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// This file is the transport's boundary to ISO 20022. Handlers and jobs see FSPIOP in both formats.

// defaultExpiry is that of the built-in flows for a transfer.
const defaultExpiry = 30 * time.Second

// applyFormat sets the versions that ISO 20022 implies, and rejects others.
func (o *Options) applyFormat() error {
	if !o.ISO20022 {
		return nil
	}
	o.Version, o.ILP = cmp.Or(o.Version, fspiop.V2_0), cmp.Or(o.ILP, ilp.V4)
	if o.Version != fspiop.V2_0 || o.ILP != ilp.V4 {
		return errors.New("mojaloop: ISO 20022 needs version 2.0 and ILP v4")
	}
	return nil
}

func speaksISO(p *Participant, resource fspiop.Resource) bool {
	return p.ISO20022 && iso20022.Covers(resource)
}

// encodeMessage returns a message's path and body as they are sent.
func encodeMessage(p *Participant, m message) (uri string, body []byte, err error) {
	uri = "/" + string(m.resource) + m.path
	if m.body != nil {
		body, err = fspiop.Encode(m.body)
	}
	if err != nil || !speaksISO(p, m.resource) {
		return uri, body, err
	}
	path, problem := fspiop.SplitPath(uri)
	if problem != nil {
		return "", nil, errRefused{problem}
	}
	envelope := iso20022.EnvelopeOf(m.method, path)
	if !envelope.Converts() {
		return iso20022.EncodePath(uri), body, nil
	}
	envelope.Source, envelope.Destination, envelope.Echo, envelope.Created = p.FSPID, m.destination, m.echo, createdAt(p, m)
	body, omitted, err := iso20022.Encode(envelope, body)
	if err != nil {
		p.Log.Error("a message cannot be written in ISO 20022", "method", m.method, "resource", m.resource, "error", err)
		return "", nil, errRefused{fspiop.NewError(fspiop.CodeValidation, err.Error())}
	}
	for _, field := range omitted {
		if _, logged := p.omitted.LoadOrStore(string(m.resource)+" "+field, true); !logged {
			p.Log.Warn("ISO 20022 cannot carry this field in full; this is logged once", "resource", m.resource, "field", field)
		}
	}
	return iso20022.EncodePath(uri), body, nil
}

// createdAt is a message's creation time, derived so that every attempt has the same. It is zero if the message implies none.
func createdAt(p *Participant, m message) time.Time {
	before := func(expiration string, validity time.Duration) time.Time {
		if at, valid := fspiop.ParseDateTime(expiration); valid {
			return at.Add(-validity)
		}
		return time.Time{}
	}
	if !m.created.IsZero() {
		return m.created
	}
	if m.resource == fspiop.Parties { // a lookup has no ID, so each response is a new message
		return p.Now()
	}
	expiry := cmp.Or(time.Duration(p.Times.Expiry), defaultExpiry)
	switch body := m.body.(type) {
	case fspiop.QuotesPut:
		return before(body.Expiration, p.QuoteExpiry)
	case fspiop.TransfersPost:
		return before(body.Expiration, expiry)
	case fspiop.FXTransfersPost:
		return before(body.Expiration, expiry)
	case fspiop.TransfersPut:
		return before(body.CompletedTimestamp, 0)
	}
	return time.Time{}
}

// RequestCreated returns when the instance that sends a quote request was created. Only ISO 20022 needs it, so it is zero otherwise.
func (p *Participant) RequestCreated(ctx context.Context, engine Lookup, requestID string) (time.Time, error) {
	if !p.ISO20022 {
		return time.Time{}, nil
	}
	view, err := engine.Lookup(ctx, sdk.OnceKey{Tenant: p.Tenant, API: contract.APISchemeQuotesSent, Key: requestID})
	if errors.Is(err, sdk.ErrNotFound) || errors.Is(err, sdk.ErrNotSupported) {
		return time.Time{}, nil
	}
	return view.CreatedAt, err
}

// echoed holds the members of an ISO 20022 quote that the next message repeats, in a flow's variables. It is empty in FSPIOP.
type echoed struct {
	Echo json.RawMessage `json:"iso20022,omitempty"`
}

// repeating returns the message with the members that it repeats from the preceding one.
func (m message) repeating(e echoed) message {
	m.echo = e.Echo
	return m
}

// fspiopHeaders returns a request's headers with FSPIOP's media types.
func fspiopHeaders(s *Server, r *http.Request) (http.Header, *fspiop.Error) {
	if s.ISO20022 {
		return iso20022.DecodeHeaders(r.Header), nil
	}
	if iso20022.HasMediaType(r.Header) {
		s.Log.Warn("received an ISO 20022 message; set mojaloop.format to iso20022 if the scheme uses that format")
		return nil, fspiop.NewError(fspiop.CodeMalformedSyntax, "the header content-type names ISO 20022, and this DFSP uses FSPIOP")
	}
	return r.Header, nil
}

// decodeRequest converts the path and body of a verified request to FSPIOP.
func decodeRequest(s *Server, r *request) *fspiop.Error {
	if !speaksISO(s.Participant, r.Resource) {
		return nil
	}
	path, problem := fspiop.SplitPath(iso20022.DecodePath(fspiop.ResourceURI(r.URL.EscapedPath())))
	if problem != nil {
		return problem
	}
	r.Path = path
	envelope := iso20022.EnvelopeOf(r.Method, path)
	if !envelope.Converts() {
		return nil
	}
	decoded, problem := iso20022.Decode(envelope, r.original)
	if problem == nil {
		r.body, r.content, r.echo = decoded.Body, decoded.Content, decoded.Echo
		return nil
	}
	if r.Method != http.MethodPost && FromHub(s.HubIDs, r.Source) && iso20022.IsFSPIOPNotice(r.original) {
		return nil
	}
	if !iso20022.HasMediaType(r.Header) {
		return fspiop.NewError(fspiop.CodeMalformedSyntax, "the header content-type names FSPIOP, and this DFSP uses ISO 20022")
	}
	return problem
}
