package inbox

import (
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/auth"
)

// MessagesPath is where connectors in other languages hand in messages from outside.
const MessagesPath = "/inbox/v1/messages"

// Messages serves POST MessagesPath: the body is a contract.Inbound; the answer says that it is in the log. With ?wait=2s it
// also says what became of it by then, for senders whose own protocol has them answer that at once. It must not be reached by
// those who are not trusted: whoever may call it can say what a scheme said.
//
//	202 {"key", "instance", "duplicate", "status"?}   400 not complete   404 unknown tenant   503 send it again
func (b *Inbox) Messages() http.Handler { return b.MessagesExcept() }

// MessagesExcept is [Inbox.Messages], but responds with 403 to the messages with some names.
func (b *Inbox) MessagesExcept(names ...string) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { b.serveMessage(w, r, names) })
}

// longestWait bounds ?wait.
const longestWait = 30 * time.Second

type messageAnswer struct {
	Key       string                  `json:"key"`
	Instance  int64                   `json:"instance,string"`
	Duplicate bool                    `json:"duplicate"`
	Status    *contract.InboundStatus `json:"status,omitempty"` // with ?wait
}

func (b *Inbox) serveMessage(w http.ResponseWriter, r *http.Request, denied []string) {
	if r.Method != http.MethodPost {
		w.Header().Set("Allow", http.MethodPost)
		problem(w, http.StatusMethodNotAllowed, "only POST", "")
		return
	}
	var m contract.Inbound
	if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxBody)).Decode(&m); err != nil {
		problem(w, http.StatusBadRequest, "the body is not an inbound message: "+err.Error(), "see docs/concepts/payment-lifecycle.md")
		return
	}
	if slices.Contains(denied, m.Name) {
		problem(w, http.StatusForbidden, "a connector may not send the message "+m.Name, "use the payment API or the operations API")
		return
	}
	var wait time.Duration
	if text := r.URL.Query().Get("wait"); text != "" {
		var err error
		if wait, err = time.ParseDuration(text); err != nil || wait < 0 || wait > longestWait {
			problem(w, http.StatusBadRequest, "wait is "+text, "use a duration such as 2s, at most "+longestWait.String())
			return
		}
	}
	receipt, err := b.Receive(r.Context(), m)
	switch {
	case errors.Is(err, ErrUnknownTenant):
		problem(w, http.StatusNotFound, err.Error(), "see hub.tenants")
		return
	case errors.Is(err, ErrInvalid):
		problem(w, http.StatusBadRequest, err.Error(), "see docs/concepts/payment-lifecycle.md")
		return
	case err != nil:
		b.log.Warn("an inbound message could not be stored", "error", err)
		problem(w, http.StatusServiceUnavailable, "not in the log", "send it again")
		return
	}
	auth.NoteEffect(r.Context(), "message for %s is stored as the instance %d", m.Tenant, receipt.InstanceKey)
	answer := messageAnswer{Instance: receipt.InstanceKey, Duplicate: receipt.Duplicate}
	if status, err := b.Await(r.Context(), receipt.InstanceKey, wait); err == nil {
		answer.Key, answer.Status = status.Key, &status
	}
	writeJSON(w, http.StatusAccepted, answer)
}

// problem answers as the operations API does.
func problem(w http.ResponseWriter, code int, what, cure string) {
	writeJSON(w, code, map[string]string{"error": what, "cure": cure})
}
