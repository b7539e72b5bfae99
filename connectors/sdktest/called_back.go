package sdktest

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
)

// CalledBack is a connector whose rail calls back.
type CalledBack struct {
	// Start starts the way back anew, as after a restart, for a hub at an address. It gives what serves callbacks, and where the rail was told
	// to call about one piece of work, always the same.
	Start func(hub string) (callbacks http.Handler, told string)
	// Method and Body are a callback as the rail sends it.
	Method, Body string
}

// Check plays a rail that calls back and a hub that is away at first. It returns what does not hold: the rail is told to call again until the
// hub has the message in its log; a connector that has been started anew takes it as well; a repeat has the id of the first; and an address
// that nobody was told brings nothing to the hub.
func (c CalledBack) Check() error {
	hub := &inboxDouble{}
	server := httptest.NewServer(hub)
	defer server.Close()
	_, told := c.Start(server.URL)
	callbacks, now := c.Start(server.URL)
	if now != told {
		return fmt.Errorf("after a restart the callback URL is %s, and before it was %s", now, told)
	}
	call := func(address string) int {
		answer := httptest.NewRecorder()
		callbacks.ServeHTTP(answer, httptest.NewRequest(c.Method, address, strings.NewReader(c.Body)))
		return answer.Code
	}
	if got := call(told); got < 500 {
		return fmt.Errorf("the hub is down, and the rail gets %d: it will not call again", got)
	}
	hub.back()
	for range 2 {
		if got := call(told); got < 200 || got > 299 {
			return fmt.Errorf("the hub has the callback, and the rail gets %d", got)
		}
	}
	ids := hub.taken()
	switch {
	case len(ids) != 2:
		return fmt.Errorf("two callbacks came, and the hub has %d", len(ids))
	case ids[0] == "" || ids[0] != ids[1]:
		return fmt.Errorf("the same callback has the ids %q: the hub cannot detect the duplicate", ids)
	}
	forged := told[:len(told)-1] + "-"
	if forged == told {
		forged = told[:len(told)-1] + "_"
	}
	if got := call(forged); got < 400 || got > 499 || len(hub.taken()) != 2 {
		return errors.New("a forged callback URL is accepted")
	}
	return nil
}

// inboxDouble is a hub's inbox, which is away until it is back.
type inboxDouble struct {
	mu     sync.Mutex
	served bool
	ids    []string
}

func (d *inboxDouble) back() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.served = true
}

func (d *inboxDouble) taken() []string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.ids
}

// ServeHTTP takes a message as docs/concepts/payment-lifecycle.md says.
func (d *inboxDouble) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	d.mu.Lock()
	defer d.mu.Unlock()
	var m struct{ Tenant, Name, Key, ID string }
	switch err := json.NewDecoder(r.Body).Decode(&m); {
	case !d.served:
		w.WriteHeader(http.StatusServiceUnavailable)
	case err != nil || m.Tenant == "" || m.Name == "" || m.Key == "" || r.URL.Path != "/inbox/v1/messages":
		w.WriteHeader(http.StatusBadRequest)
	default:
		d.ids = append(d.ids, m.ID)
		w.WriteHeader(http.StatusAccepted)
	}
}
