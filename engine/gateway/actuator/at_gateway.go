package actuator

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"

	"github.com/payhub/payhub/engine/node"
)

// CallName is the call between a gateway alone and a node that brings an operator's request: nodes answer it with Answer.
const CallName = "operator.request"

// Nodes is how a gateway alone asks the nodes of its cluster; *node.Gateway is one.
type Nodes interface {
	// Ask makes a call at a node; node.AnyNode leaves the choice to the gateway. Errors: *node.RefusedError.
	Ask(ctx context.Context, id int32, name string, body []byte) ([]byte, error)
	// NodeIDs are the nodes that may be asked now.
	NodeIDs() []int32
}

// passedOn is a request on its way to a node, answered what comes back.
type passedOn struct {
	Method string `json:"method"`
	URI    string `json:"uri"`
	Body   []byte `json:"body,omitempty"`
}

type answered struct {
	Status int         `json:"status"`
	Header http.Header `json:"header"`
	Body   []byte      `json:"body,omitempty"`
}

// AtGateway serves operators at a gateway alone. Its health and metrics are its own; all other requests are answered by a
// node of the cluster, and ?node=N says by which. Those about one node's partitions need it. nodes gives nil until the
// gateway has joined.
func AtGateway(own http.Handler, nodes func() Nodes) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		path := r.URL.Path
		if path == "/actuator/prometheus" || path == "/actuator/health" || strings.HasPrefix(path, "/actuator/health/") {
			own.ServeHTTP(w, r)
			return
		}
		n := nodes()
		if n == nil {
			problem(w, r, http.StatusServiceUnavailable, "this gateway has not joined its cluster yet (see its log for the cause)")
			return
		}
		a, err := passOn(n, r)
		if err != nil {
			problem(w, r, statusOf(err), err.Error())
			return
		}
		for name, values := range a.Header {
			w.Header()[name] = values
		}
		w.WriteHeader(a.Status)
		_, _ = w.Write(a.Body) // the caller is gone when this fails
	})
}

// passOn has a node answer a request.
func passOn(n Nodes, r *http.Request) (a answered, err error) {
	id := node.AnyNode
	if text := r.URL.Query().Get("node"); text != "" {
		number, err := strconv.ParseInt(text, 10, 32)
		if err != nil || number < 0 {
			return a, badRequest("node=%s: it is the number of a node", text)
		}
		id = int32(number)
	} else if ofOneNode(r.URL.Path) {
		return a, badRequest("%s is about the partitions of one node, and this is a gateway without any (add ?node=N, which is one of %v, or call the node itself)",
			r.URL.Path, n.NodeIDs())
	}
	body, err := io.ReadAll(io.LimitReader(r.Body, maxBody+1)) // one more, so that the node refuses what is too long
	if err != nil {
		return a, badRequest("the body could not be read: %v", err)
	}
	request, err := json.Marshal(passedOn{r.Method, r.URL.RequestURI(), body})
	if err != nil {
		return a, err
	}
	text, err := n.Ask(r.Context(), id, CallName, request)
	if err != nil {
		return a, err
	}
	return a, json.Unmarshal(text, &a)
}

// ofOneNode tells whether nodes answer differently at a path.
func ofOneNode(path string) bool {
	return path == "/actuator/exporters/acknowledged" || path == "/actuator/partitions" || strings.HasPrefix(path, "/actuator/partitions/")
}

// Answer makes the node's side of AtGateway from what the node serves under /actuator.
func Answer(operations http.Handler) func(ctx context.Context, from string, body []byte) ([]byte, error) {
	return func(ctx context.Context, from string, body []byte) ([]byte, error) {
		var request passedOn
		if err := json.Unmarshal(body, &request); err != nil {
			return nil, err
		}
		r, err := http.NewRequestWithContext(ctx, request.Method, request.URI, bytes.NewReader(request.Body))
		if err != nil {
			return nil, fmt.Errorf("a request that %s passed on: %w", from, err)
		}
		w := writer{status: http.StatusOK, header: http.Header{}}
		operations.ServeHTTP(&w, r)
		return json.Marshal(answered{w.status, w.header, w.body.Bytes()})
	}
}

// writer keeps an answer.
type writer struct {
	status int
	header http.Header
	body   bytes.Buffer
}

func (w *writer) Header() http.Header               { return w.header }
func (w *writer) WriteHeader(status int)            { w.status = status }
func (w *writer) Write(content []byte) (int, error) { return w.body.Write(content) }
