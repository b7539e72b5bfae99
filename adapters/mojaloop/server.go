package mojaloop

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/platform/retry"
)

// Engine is what the scheme's side needs of the engine.
type Engine interface {
	Lookup
	Create(ctx context.Context, processID string, variables any) (sdk.Instance, error)
	CreateOnce(ctx context.Context, once sdk.Once) (i sdk.Instance, created bool, err error)
}

// Inbox takes what flows may be waiting for; see package hub/internal/orders/inbox.
type Inbox interface {
	Receive(ctx context.Context, message contract.Inbound) (contract.Receipt, error)
}

// Server is the scheme's side of one tenant: what the hub calls.
type Server struct {
	*Participant
	engine Engine
	inbox  Inbox
}

// NewServer serves a participant. Paths begin with the resource: strip what is before it.
func NewServer(p *Participant, engine Engine, inbox Inbox) *Server {
	return &Server{Participant: p, engine: engine, inbox: inbox}
}

// request is a request of the hub whose headers are right.
type request struct {
	*http.Request
	fspiop.Headers
	fspiop.Path
	ids  []string // the segments behind the resource, unescaped
	body []byte   // in FSPIOP

	original []byte          // the body as it was received
	content  []byte          // the part of original that is equal in duplicates
	echo     json.RawMessage // of a quote in ISO 20022: what the next message repeats, see message.echo
}

// handle serves a request; nil means that it is in the log.
type handle func(*Server, *request) *fspiop.Error

// route is a method of a resource with so many segments behind it.
type route struct {
	method   string
	resource fspiop.Resource
	segments int
	isError  bool
}

// routes are what a DFSP is called with.
var routes = map[route]handle{
	{http.MethodGet, fspiop.Parties, 2, false}: (*Server).askParty, {http.MethodGet, fspiop.Parties, 3, false}: (*Server).askParty,
	{http.MethodPut, fspiop.Parties, 2, false}: (*Server).putParty, {http.MethodPut, fspiop.Parties, 3, false}: (*Server).putParty,
	{http.MethodPut, fspiop.Parties, 2, true}: (*Server).putError, {http.MethodPut, fspiop.Parties, 3, true}: (*Server).putError,

	{http.MethodGet, fspiop.Participants, 2, false}: (*Server).askParty, {http.MethodGet, fspiop.Participants, 3, false}: (*Server).askParty,
	{http.MethodPut, fspiop.Participants, 2, false}: (*Server).putParticipant, {http.MethodPut, fspiop.Participants, 3, false}: (*Server).putParticipant,
	{http.MethodPut, fspiop.Participants, 2, true}: (*Server).putError, {http.MethodPut, fspiop.Participants, 3, true}: (*Server).putError,
	{http.MethodPut, fspiop.Participants, 1, false}: (*Server).putParticipants, {http.MethodPut, fspiop.Participants, 1, true}: (*Server).putError,

	{http.MethodPost, fspiop.Quotes, 0, false}: (*Server).postQuote, {http.MethodGet, fspiop.Quotes, 1, false}: (*Server).getQuote,
	{http.MethodPut, fspiop.Quotes, 1, false}: (*Server).putQuote, {http.MethodPut, fspiop.Quotes, 1, true}: (*Server).putError,

	{http.MethodPost, fspiop.Transfers, 0, false}: (*Server).postTransfer, {http.MethodGet, fspiop.Transfers, 1, false}: (*Server).getTransfer,
	{http.MethodPut, fspiop.Transfers, 1, false}: (*Server).putTransfer, {http.MethodPatch, fspiop.Transfers, 1, false}: (*Server).patchTransfer,
	{http.MethodPut, fspiop.Transfers, 1, true}: (*Server).putError,

	{http.MethodPost, fspiop.TransactionRequests, 0, false}: (*Server).postTransactionRequest,
	{http.MethodGet, fspiop.TransactionRequests, 1, false}:  (*Server).getTransactionRequest,
	{http.MethodPut, fspiop.TransactionRequests, 1, false}:  (*Server).putTransactionRequest,
	{http.MethodPut, fspiop.TransactionRequests, 1, true}:   (*Server).putError,

	{http.MethodGet, fspiop.Authorizations, 1, false}: (*Server).getAuthorization, {http.MethodPut, fspiop.Authorizations, 1, false}: (*Server).putAuthorization,
	{http.MethodPut, fspiop.Authorizations, 1, true}: (*Server).putError,

	{http.MethodGet, fspiop.Transactions, 1, false}: (*Server).getTransaction, {http.MethodPut, fspiop.Transactions, 1, false}: (*Server).putTransaction,
	{http.MethodPut, fspiop.Transactions, 1, true}: (*Server).putError,

	{http.MethodPut, fspiop.Services, 3, false}: (*Server).putProviders, {http.MethodPut, fspiop.Services, 3, true}: (*Server).putError,
	{http.MethodPut, fspiop.FXQuotes, 1, false}: (*Server).putExchangeRate, {http.MethodPut, fspiop.FXQuotes, 1, true}: (*Server).putError,
	{http.MethodPut, fspiop.FXTransfers, 1, false}: (*Server).putExchange, {http.MethodPut, fspiop.FXTransfers, 1, true}: (*Server).putError,

	{http.MethodPost, fspiop.BulkQuotes, 0, false}: (*Server).postBulkQuote, {http.MethodGet, fspiop.BulkQuotes, 1, false}: (*Server).getBulkQuote,
	{http.MethodPost, fspiop.BulkTransfers, 0, false}: (*Server).postBulkTransfer, {http.MethodGet, fspiop.BulkTransfers, 1, false}: (*Server).getBulkTransfer,
	{http.MethodPut, fspiop.BulkTransfers, 1, false}: (*Server).putBulkTransfer, {http.MethodPut, fspiop.BulkTransfers, 1, true}: (*Server).putError,
}

// ServeHTTP answers 202 (or 200 to a callback) when what came is in the log, and the API's error body otherwise.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if problem := handleRequest(s, r); problem != nil {
		noteRejection(s, r, problem)
		s.refuse(w, r, problem)
		return
	}
	if r.Method == http.MethodPut || r.Method == http.MethodPatch {
		w.WriteHeader(http.StatusOK)
		return
	}
	w.WriteHeader(http.StatusAccepted)
}

func handleRequest(s *Server, r *http.Request) *fspiop.Error {
	if fspiop.ResourceURI(r.URL.EscapedPath()) == "" && strings.HasSuffix(r.URL.Path, "/"+string(ping)) {
		return postPing(s, r)
	}
	received, do, problem := s.read(r)
	if problem != nil {
		return problem
	}
	if rejectsNewKey(s, received) {
		s.Log.Info("a peer does not have our new signing key yet", "resource", received.Resource)
		return nil
	}
	if s.legs != nil {
		return s.legs.dispatch(received, do)
	}
	return do(s, received)
}

// refuse answers a request that has had no effect.
func (s *Server) refuse(w http.ResponseWriter, r *http.Request, problem *fspiop.Error) {
	s.Log.Info("scheme request rejected", "method", r.Method, "source", fmt.Sprintf("%.32s", r.Header.Get(fspiop.HeaderSource)),
		"code", problem.Code, "meaning", fspiop.Lookup(problem.Code).Text, "status", problem.Status())
	resource, _, _ := strings.Cut(strings.TrimPrefix(fspiop.ResourceURI(r.URL.EscapedPath()), "/"), "/")
	contentType := "application/json"
	if resource != "" {
		contentType = fspiop.ContentType(fspiop.Resource(resource), s.Version)
	}
	w.Header().Set("Content-Type", contentType)
	if problem.Status() == http.StatusServiceUnavailable {
		w.Header().Set("Retry-After", "1")
	}
	w.WriteHeader(problem.Status())
	_, _ = w.Write(problem.Body()) // the caller is gone when this fails
}

// read checks everything that is alike for all resources: path, headers, size, signature, whom it is for.
func (s *Server) read(r *http.Request) (*request, handle, *fspiop.Error) {
	uri := fspiop.ResourceURI(r.URL.EscapedPath())
	path, problem := fspiop.SplitPath(uri)
	if problem != nil {
		return nil, nil, fspiop.NewError(fspiop.CodeUnknownURI, "the path is not part of this API")
	}
	do, problem := find(r.Method, path)
	if problem != nil {
		return nil, nil, problem
	}
	if defaultType(r.Header.Get("Content-Type")) {
		return nil, nil, fspiop.NewError(fspiop.CodeMissingElement, "the header content-type (of the body) is missing: the sender's HTTP library filled in its own")
	}
	header, problem := fspiopHeaders(s, r)
	if problem != nil {
		return nil, nil, problem
	}
	mediaType := path.Resource
	if isBulkExpiry(s, r, path) {
		mediaType = fspiop.Transfers
	}
	headers, problem := fspiop.CheckHeaders(r.Method, mediaType, header, fspiop.Versions())
	if problem != nil {
		return nil, nil, problem
	}
	if d := headers.Destination; d != "" && d != s.FSPID {
		if r.Method != http.MethodPut && r.Method != http.MethodPatch {
			return nil, nil, fspiop.NewError(fspiop.CodeDestinationFSP, "the header fspiop-destination names another FSP")
		}
		// News about a payment is not lost over a header: its id says whose it is.
		s.Log.Warn("accepted a callback whose destination is another FSP", "resource", path.Resource, "destination", d)
	}
	body, err := io.ReadAll(io.LimitReader(r.Body, fspiop.MaxBodyBytes+1))
	switch {
	case err != nil:
		return nil, nil, fspiop.NewError(fspiop.CodeMalformedSyntax, "the body could not be read to its end")
	case len(body) > fspiop.MaxBodyBytes:
		return nil, nil, fspiop.NewError(fspiop.CodeTooLargePayload, "the body is larger than 5 MiB")
	}
	if problem := verifyWithFreshKeys(r.Context(), s, func() error { return s.verify(r, uri, path, body) }); problem != nil {
		return nil, nil, problem
	}
	received := &request{Request: r, Headers: headers, Path: path, body: body, original: body, content: body}
	if problem := decodeRequest(s, received); problem != nil {
		return nil, nil, problem
	}
	for _, segment := range received.Rest {
		id, err := url.PathUnescape(segment)
		if err != nil {
			return nil, nil, fspiop.NewError(fspiop.CodeUnknownURI, "the path has a broken escape")
		}
		received.ids = append(received.ids, id)
	}
	return received, do, nil
}

// isBulkExpiry reports whether a request is the notice of an expired bulk, which Mojaloop's switch sends with the media type of transfers.
func isBulkExpiry(s *Server, r *http.Request, path fspiop.Path) bool {
	return r.Method == http.MethodPut &&
		path.Resource == fspiop.BulkTransfers &&
		FromHub(s.HubIDs, r.Header.Get(fspiop.HeaderSource)) &&
		strings.Contains(r.Header.Get("Content-Type"), ".transfers+json")
}

// defaultType tells whether a Content-Type is one that HTTP libraries send when their caller gave none.
func defaultType(value string) bool {
	kind, _, _ := strings.Cut(value, ";")
	return kind == "application/json" || kind == "application/x-www-form-urlencoded"
}

// find is who serves a method of a path.
func find(method string, path fspiop.Path) (handle, *fspiop.Error) {
	if do, ok := routes[route{method, path.Resource, len(path.Rest), path.IsError}]; ok {
		return do, nil
	}
	for r := range routes { // any that fits: which one does not matter
		if r.resource == path.Resource && r.segments == len(path.Rest) && r.isError == path.IsError {
			return nil, fspiop.MethodNotAllowed(method, path.Resource)
		}
	}
	return nil, fspiop.Errorf(fspiop.CodeNotImplemented, "%s of this kind is not available here", path.Resource)
}

// failed is the answer when the log did not take something: it has had no effect, and is to be sent again.
func (s *Server) failed(what string, err error) *fspiop.Error {
	s.Log.Warn("the engine did not accept a scheme message; the sender must retry", "what", what, "error", err)
	if code := status.Code(err); code == codes.ResourceExhausted || code == codes.Unavailable || code == codes.DeadlineExceeded || errors.Is(err, context.Canceled) {
		return fspiop.NewError(fspiop.CodeServiceUnavailable, "")
	}
	return fspiop.NewError(fspiop.CodeInternalServerError, "")
}

// sayAgain sends a callback that was sent before, in the background. If it is lost, or too many are under way, the other side asks
// again.
func (s *Server) sayAgain(m message) {
	select {
	case s.room <- struct{}{}:
	default:
		s.Log.Warn("callback not resent: too many are in flight", "resource", m.resource)
		return
	}
	s.background.Go(func() {
		defer func() { <-s.room }()
		for range (retry.Backoff{Min: 300 * time.Millisecond, StopAt: time.Second}).Attempts(s.life) {
			what, err := s.send(s.life, m)
			if what == accepted || what == refused {
				return
			}
			s.Log.Warn("resending a callback failed", "resource", m.resource, "error", err)
		}
	})
}

// sayError sends an error callback in the background.
func (s *Server) sayError(r *request, path, code string) {
	s.sayAgain(s.errorMessage(r.Resource, path, r.answerVersion(), r.Source, fspiop.NewError(code, "")))
}

// answerVersion is the version that the other side wants to be answered in.
func (r *request) answerVersion() string {
	if r.Accept.IsZero() {
		return r.Headers.Version.String()
	}
	return r.Accept.String()
}
