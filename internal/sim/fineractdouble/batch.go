package fineractdouble

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
)

type header struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

type batchRequest struct {
	ID      int      `json:"requestId"`
	Method  string   `json:"method"`
	URL     string   `json:"relativeUrl"`
	Headers []header `json:"headers"`
	Body    string   `json:"body"`
}

type batchResponse struct {
	ID      int      `json:"requestId"`
	Status  int      `json:"statusCode"`
	Headers []header `json:"headers,omitempty"`
	Body    string   `json:"body"`
}

func (r batchRequest) respond(a answer, stored bool) batchResponse {
	body, _ := json.Marshal(a.body) // the simulator has made it
	response := batchResponse{ID: r.ID, Status: a.status, Headers: r.Headers, Body: string(body)}
	if stored {
		response.Headers = append(slices.Clone(r.Headers), header{"x-served-from-cache", "true"})
	}
	return response
}

// batch serves a batch with an enclosing transaction, the only kind that the simulator knows. Its keys are stored with its postings, so a
// batch that fails or crashes leaves none. A failure is the only response.
func (s *Server) batch(w http.ResponseWriter, r *http.Request) {
	var requests []batchRequest
	unreadable := json.NewDecoder(r.Body).Decode(&requests)
	c := s.admit(w, r)
	switch {
	case c == nil:
		return
	case unreadable != nil || len(requests) == 0 || r.URL.Query().Get("enclosingTransaction") != "true":
		write(w, bare(400), false)
		return
	case c.fault == FaultCrash:
		write(w, bare(502), false)
		return
	}
	a := s.run(c, command{do: func(c *call) answer { return answer{200, s.transact(c, requests)} }})
	if a.status == http.StatusConflict {
		a = answer{200, []batchResponse{requests[0].respond(a, false)}}
	}
	write(w, a, false)
}

func (s *Server) transact(outer *call, requests []batchRequest) (responses []batchResponse) {
	s.keys.Lock()
	defer s.keys.Unlock()
	b := outer.bank
	audits := len(b.audits)
	var undo []func()
	results := map[string]*result{}
	for _, request := range requests {
		c, todo := s.route(outer, request)
		key := keyOf(c.Request, todo)
		var a answer
		switch known := s.results[key]; {
		case known == nil:
			undo = append(undo, b.savepoint(c))
			a = todo.do(c)
			if key != "" {
				results[key] = &result{answer: new(a)}
			}
			if request.Method == http.MethodPost {
				b.audit(c, todo, s.options.Now(), a)
			}
		case known.answer == nil:
			a = answer{425, c.body}
		default:
			a = *known.answer
		}
		response := request.respond(a, s.results[key] != nil)
		if a.status != http.StatusOK {
			for _, restore := range slices.Backward(undo) {
				restore()
			}
			b.audits = b.audits[:audits]
			return []batchResponse{response}
		}
		responses = append(responses, response)
	}
	for key, r := range results {
		s.results[key] = r
	}
	return responses
}

// route finds the command of a request in a batch.
func (s *Server) route(outer *call, request batchRequest) (*call, command) {
	unsupported := command{do: func(*call) answer { return bare(501) }}
	r, err := http.NewRequestWithContext(outer.Context(), request.Method, Root+"/"+request.URL, nil)
	if err != nil {
		return outer, unsupported
	}
	r.Header.Set("Fineract-Platform-TenantId", outer.Header.Get("Fineract-Platform-TenantId"))
	for _, h := range request.Headers {
		r.Header.Set(h.Name, h.Value)
	}
	c := &call{Request: r, bank: outer.bank}
	_ = json.Unmarshal([]byte(request.Body), &c.body) // the command rejects a body without its fields
	parts := strings.Split(strings.TrimPrefix(r.URL.Path, Root+"/"), "/")
	for i, name := range map[int]string{1: "id", 3: "transaction"} {
		if i < len(parts) {
			r.SetPathValue(name, parts[i])
			parts[i] = "*"
		}
	}
	todo, known := map[string]command{
		"GET savingsaccounts/*":                 {do: s.showSavings},
		"POST savingsaccounts/*/transactions":   {"", "SAVINGSACCOUNT", s.commandTransaction},
		"POST savingsaccounts/*/transactions/*": {"", "SAVINGSACCOUNT", s.commandOneTransaction},
		"POST loans/*/transactions":             {"", "LOAN", onLoan(s.commandLoan)},
	}[request.Method+" "+strings.Join(parts, "/")]
	if !known {
		return c, unsupported
	}
	if request.Method == http.MethodGet && !r.URL.Query().Has("chargeStatus") {
		todo.do = func(*call) answer {
			return failed(400, "error.msg.query.parameter.value.unsupported", "The status is missing", "status")
		}
	}
	return c, todo
}

// savepoint returns what undoes a command on the savings account or loan of a call.
func (b *bank) savepoint(c *call) func() {
	if l := b.loanOf(c); l != nil && strings.Contains(c.URL.Path, "/loans/") {
		before := *l
		return func() { *l = before }
	}
	a := b.byID(c.PathValue("id"))
	if a == nil {
		return func() {}
	}
	lines := a.lines
	changed := a.line(c.PathValue("transaction"))
	if changed == nil {
		changed = &line{}
	}
	before := *changed
	return func() { a.lines, *changed = lines, before }
}
