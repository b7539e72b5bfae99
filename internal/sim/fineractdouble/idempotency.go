package fineractdouble

import (
	"cmp"
	"encoding/json"
	"io"
	"net/http"
	"time"
)

// command is an action on an entity; an empty action is that of the query (action or command).
type command struct {
	action, entity string
	do             func(*call) answer
}

func (c command) actionOf(r *http.Request) string {
	return cmp.Or(c.action, r.URL.Query().Get("action")+r.URL.Query().Get("command"))
}

// keyOf is the name of a request in the command store; empty without an Idempotency-Key.
func keyOf(r *http.Request, c command) string {
	given := r.Header.Get("Idempotency-Key")
	if given == "" {
		return ""
	}
	return r.Header.Get("Fineract-Platform-TenantId") + "|" + c.actionOf(r) + "|" + c.entity + "|" + given
}

// result is a command in the command store: nil answer while it runs.
type result struct {
	answer     *answer
	unapproved bool
	dead       bool // a crash left the key in process
}

// deadKeyDelay is how long Fineract waits for the command of a dead key before it responds 425.
const deadKeyDelay = 3 * time.Second

// command runs a command under its Idempotency-Key. The key is unique per action and entity, not per account, and the body is not
// compared: a repeat gets the first answer whatever it asks. Without a key Fineract makes one up.
func (s *Server) command(w http.ResponseWriter, r *http.Request, c command) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return // the sender is gone
	}
	admitted := s.admit(w, r)
	if admitted == nil {
		return
	}
	if len(body) > 0 && json.Unmarshal(body, &admitted.body) != nil {
		write(w, failed(400, "error.msg.invalid.request.body", "The request body is not JSON", ""), false)
		return
	}
	key := keyOf(r, c)
	if key != "" {
		switch known := s.begin(key); {
		case known == nil:
		case known.answer == nil:
			if known.dead {
				time.Sleep(deadKeyDelay)
			}
			write(w, answer{425, admitted.body}, true)
			return
		default:
			write(w, *known.answer, !known.unapproved)
			return
		}
	}
	switch admitted.fault {
	case FaultCrash:
		s.keep(key, result{dead: true})
		write(w, bare(502), false)
	case FaultApproval:
		s.keep(key, result{answer: new(keyTaken()), unapproved: true})
		write(w, answer{200, map[string]any{"commandId": 1, "rollbackTransaction": true}}, false)
	default:
		a := s.run(admitted, c)
		s.keep(key, result{answer: new(a)})
		if admitted.fault == FaultCopy {
			a = keyTaken()
		}
		write(w, a, false)
	}
}

// begin claims a key, or gives what is stored under it.
func (s *Server) begin(key string) *result {
	s.keys.Lock()
	defer s.keys.Unlock()
	if known, ok := s.results[key]; ok {
		return new(*known)
	}
	s.results[key] = &result{}
	return nil
}

// keep stores the answer to a command, a lost optimistic lock included.
func (s *Server) keep(key string, r result) {
	s.keys.Lock()
	defer s.keys.Unlock()
	if key != "" {
		s.results[key] = &r
	}
}

func (s *Server) run(c *call, todo command) answer {
	s.mu.Lock()
	conflict := s.random.Float64() < s.options.Conflicts
	pause := time.Duration(s.random.Int64N(int64(s.options.Slow) + 1))
	s.mu.Unlock()
	if pause > 0 {
		time.Sleep(pause)
	}
	if conflict || c.fault == FaultConflict {
		return answer{409, fault{Status: "409", UserMessage: "Concurrent modification", Code: "error.msg.platform.service.query.conflict"}}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	a := todo.do(c)
	if todo.entity != "" { // a batch records its own commands
		c.bank.audit(c, todo, s.options.Now(), a)
	}
	return a
}
