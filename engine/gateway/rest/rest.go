package rest

import (
	"context"
	"errors"
	"io"
	"net/http"
	"time"

	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/engine/gatewaypb"
)

// Engine is the gateway's two services, called without a network between.
type Engine interface {
	gatewaypb.GatewayServer
	enginepb.EngineServer
}

// Config says what the API is served from.
type Config struct {
	Engine Engine // required
	// UserTasks takes the commands for user tasks; nil makes them unavailable.
	UserTasks UserTaskCommands
	// AdHoc takes the commands for ad-hoc sub-processes; nil makes them unavailable.
	AdHoc AdHocCommands
	// Queries answer what is read; nil where there is no operations store.
	Queries Queries
	// NoQueries says why there are none and what to do about it.
	NoQueries string
	// MayRead says why who sends a request may not read what happened; nil: everybody may. Commands do not ask.
	MayRead func(*http.Request) error
	// Hide takes out of a query's answer, which is JSON, what nobody may read; nil: nothing. Commands, which workers need, answer in full.
	Hide func(answer []byte) []byte
	// HideFrom is applied before Hide, and takes out what the sender of a request may not read; nil: nothing.
	HideFrom func(r *http.Request, answer []byte) []byte
	// CurrentUser serves GET /v2/authentication/me; nil makes it unavailable.
	CurrentUser http.Handler
	// StartBatch authorizes and starts a batch operation, and returns its key; nil if this node cannot. Its errors are statuses.
	StartBatch func(*http.Request, BatchRequest) (key string, err error)
	// ControlBatch authorizes and applies the "cancellation", "suspension" or "resumption" of a batch operation. It is set with StartBatch.
	ControlBatch func(r *http.Request, key, control string) error
	// Clock controls the time of the engine; nil everywhere but in development.
	Clock Clock
	// LastChange gives the lastCompletedChangeId of the topology; nil leaves it empty.
	LastChange func() string
	// Ending ends when the listener does: calls that wait for jobs then answer that there are none.
	Ending context.Context
}

// maxBody is the largest body of a request, in bytes: as much as a gRPC call may have.
const maxBody = 4 << 20

// api is the state that operations share.
type api struct {
	Config
}

// operation answers a call: with what is written as JSON, nil for 204 without a body, or an error.
type operation func(c *call) (answer any, err error)

// New makes the handler of everything under /v2/.
func New(config Config) http.Handler {
	if config.Ending == nil {
		config.Ending = context.Background()
	}
	a := &api{config}
	mux := http.NewServeMux()
	for _, s := range a.served() {
		mux.HandleFunc(s.method+" /v2"+s.path, a.serve(s.do))
	}
	for _, r := range refused {
		for _, pattern := range r.patterns() {
			mux.HandleFunc(pattern, a.serve(r.refuse))
		}
	}
	if config.CurrentUser == nil {
		config.CurrentUser = a.serve(refusal{why: noUsers}.refuse)
	}
	mux.Handle("GET /v2/authentication/me", config.CurrentUser)
	mux.HandleFunc("/v2/", a.serve(unknown))
	// A page of another site must not command the engine through the browser of somebody who may.
	guard := http.NewCrossOriginProtection()
	guard.SetDenyHandler(a.serve(func(c *call) (any, error) {
		return nil, &problem{Status: http.StatusForbidden, Title: "FORBIDDEN", Detail: "the request comes from a page of another site (" + c.Header.Get("Origin") + ")"}
	}))
	return handler{guard.Handler(mux), mux}
}

// handler keeps its routes within reach of the test that compares them with the access rules.
type handler struct {
	http.Handler
	routes *http.ServeMux
}

// unknown answers what is no operation.
func unknown(c *call) (any, error) {
	detail := "there is no " + c.Method + " " + c.URL.Path + "; docs/compatibility/zeebe.md lists what there is"
	return nil, &problem{Status: http.StatusNotFound, Title: "NOT_FOUND", Detail: detail}
}

// xmlText is an answer that is written as it is, as XML.
type xmlText string

// jsonText is a response that is written as it is, as JSON.
type jsonText string

// serve makes an operation a handler.
func (a *api) serve(do operation) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		c := &call{Request: r}
		var answer any
		err := c.receive(w)
		if err == nil {
			answer, err = do(c)
		}
		if err != nil {
			p := problemOf(err)
			p.Instance = r.URL.Path
			c.write(w, "application/problem+json", p.Status, p)
			return
		}
		switch answer := answer.(type) {
		case nil:
			w.WriteHeader(http.StatusNoContent)
		case emptyOK:
		case xmlText:
			w.Header().Set("Content-Type", "text/xml; charset=utf-8")
			_, _ = io.WriteString(w, string(answer)) // the caller is gone when this fails
		case jsonText:
			w.Header().Set("Content-Type", "application/json")
			_, _ = io.WriteString(w, string(answer)) // the caller is gone when this fails
		default:
			c.write(w, "application/json", http.StatusOK, answer)
		}
	}
}

func (c *call) write(w http.ResponseWriter, kind string, status int, body any) {
	text, err := c.marshal(body)
	if err != nil {
		http.Error(w, "the response cannot be encoded as JSON: "+err.Error(), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", kind)
	w.WriteHeader(status)
	_, _ = w.Write(append(text, '\n')) // the caller is gone when this fails
}

// call is a request whose body has arrived.
type call struct {
	*http.Request
	body []byte
}

// receive reads the body. How long that may take is the listener's business; from then on the answer may take its time:
// a caller that waits for a job, or for the end of an instance, would else be taken for one that left.
func (c *call) receive(w http.ResponseWriter) (err error) {
	c.body, err = io.ReadAll(http.MaxBytesReader(w, c.Body, maxBody))
	var long *http.MaxBytesError
	switch {
	case errors.As(err, &long):
		return &problem{
			Status: http.StatusRequestEntityTooLarge, Title: "INVALID_ARGUMENT",
			Detail: "the request has more than 4 MiB: send less, or a reference to the data instead of the data",
		}
	case err != nil:
		return invalid("the body did not arrive: %v", err)
	}
	_ = http.NewResponseController(w).SetReadDeadline(time.Time{}) // a writer that has none needs none
	return nil
}
