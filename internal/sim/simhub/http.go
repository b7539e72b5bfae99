package simhub

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
)

// Handler serves the switch's FSPIOP, under any prefix, and /sim/mojaloop, where its state is read and faults are set. Nothing asks who
// is calling under /sim: for tests and demos alone.
func (h *Hub) Handler() http.Handler {
	mux := http.NewServeMux()
	for pattern, endpoint := range map[string]func(*http.Request) (int, any, error){
		"GET ":                             h.showScheme,
		"GET /participants":                h.listParticipants,
		"POST /participants":               h.addParticipant,
		"POST /peers":                      h.addPeer,
		"GET /parties":                     h.listParties,
		"POST /parties":                    h.addParty,
		"GET /positions":                   h.listPositions,
		"PUT /positions/{fspId}":           h.limitPosition,
		"GET /transfers":                   h.listTransfers,
		"GET /transfers/{id}":              h.showTransfer,
		"GET /trace":                       h.listTrace,
		"GET /faults":                      h.listFaults,
		"POST /faults":                     h.addFault,
		"PUT /faults":                      h.replaceFaults,
		"DELETE /faults/{id}":              h.removeFault,
		"GET /peers/{fspId}/accounts":      h.listAccounts,
		"GET /peers/{fspId}/payments":      h.listPayments,
		"POST /peers/{fspId}/payments":     h.createPayment,
		"GET /peers/{fspId}/payments/{id}": h.showPayment,
		"POST /peers/{fspId}/bulks":        h.createBulk,
		"POST /peers/{fspId}/requests":     h.createRequest,
		"GET /peers/{fspId}/requests/{id}": h.showRequest,
	} {
		method, path, _ := strings.Cut(pattern, " ")
		mux.HandleFunc(method+" /sim/mojaloop"+path, func(w http.ResponseWriter, r *http.Request) {
			status, body, err := endpoint(r)
			if err != nil {
				body = map[string]string{"error": err.Error()}
			}
			w.Header().Set("Content-Type", "application/json")
			w.WriteHeader(status)
			_ = json.NewEncoder(w).Encode(body) // a caller that went away cannot be told
		})
	}
	mux.HandleFunc("/sim/", http.NotFound)
	mux.HandleFunc("/", h.serve)
	return mux
}

// passedOn are the headers that a switch passes on; everything else is of one connection.
var passedOn = []string{
	"Content-Type", "Accept", "Date", fspiop.HeaderSource, fspiop.HeaderDestination, fspiop.HeaderProxy, fspiop.HeaderSignature,
	fspiop.HeaderURI, fspiop.HeaderMethod, fspiop.HeaderEncryption, "Traceparent", "Tracestate", "Baggage",
}

// serve takes a message of a participant over HTTP.
func (h *Hub) serve(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, fspiop.MaxBodyBytes+1))
	m := Message{Method: r.Method, Path: fspiop.ResourceURI(r.URL.EscapedPath()), Query: r.URL.RawQuery, Header: http.Header{}, Body: body}
	for _, name := range passedOn {
		if value := r.Header.Get(name); value != "" {
			m.Header.Set(name, value)
		}
	}
	if err != nil && len(body) <= fspiop.MaxBodyBytes {
		answer(w, m, fspiop.NewError(fspiop.CodeMalformedSyntax, "the body ends too early"))
		return
	}
	kind, delay := h.arrivalFault(m)
	if kind == Unavailable {
		answer(w, m, fspiop.NewError(fspiop.CodeServiceUnavailable, ""))
		return
	}
	problem := h.Receive(m)
	switch kind {
	case Unanswered:
		panic(http.ErrAbortHandler) // net/http closes the connection and says nothing
	case Slow:
		timer := time.NewTimer(delay)
		defer timer.Stop()
		select {
		case <-timer.C:
		case <-r.Context().Done():
		}
	}
	answer(w, m, problem)
}

// arrivalFault decides what goes wrong with taking a message.
func (h *Hub) arrivalFault(m Message) (string, time.Duration) {
	if h.faults.none() {
		return "", 0
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	kind, delay := h.faults.decide(arrivalKinds, h.subjectOf(m, m.Header.Get(fspiop.HeaderDestination)))
	if kind != "" {
		h.trace.Add(h.options.Now(), eventOf(kind, m, nil))
	}
	return kind, delay
}

// answer is 202 to a request, 200 to a callback, or what is wrong.
func answer(w http.ResponseWriter, m Message, problem *fspiop.Error) {
	if problem != nil {
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(problem.Status())
		_, _ = w.Write(problem.Body()) // a caller that went away cannot be told
		return
	}
	if m.Method == http.MethodPut || m.Method == http.MethodPatch {
		w.WriteHeader(http.StatusOK)
		return
	}
	w.WriteHeader(http.StatusAccepted)
}

// mostRequest bounds a body under /sim in bytes.
const mostRequest = 1 << 20

// read reads a JSON body of known fields.
func read(r *http.Request, into any) error {
	decoder := json.NewDecoder(io.LimitReader(r.Body, mostRequest))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(into); err != nil {
		return fmt.Errorf("the body cannot be read: %w", err)
	}
	return nil
}

// noPeer answers a question about a DFSP that is not simulated here.
func noPeer(r *http.Request) (int, any, error) {
	return http.StatusNotFound, nil, fmt.Errorf("there is no simulated DFSP %q", r.PathValue("fspId"))
}
