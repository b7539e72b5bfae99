package badday

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
)

// The members of staff.
const (
	Operator = "operator"
	Approver = "approver"
)

// Hub is the installation under test. Its methods are called concurrently.
type Hub interface {
	// Node picks the node for the next request, as a load balancer does.
	Node() Node
	// Do sends a request with the credentials of a tenant or a member of staff.
	Do(as string, r *http.Request) (*http.Response, error)
	// Ledger returns the file or the URL of a tenant's built-in ledger.
	Ledger(tenant string) string
}

// Node has the URL of a node's APIs, and the addresses of its listeners for providers and for the scheme.
type Node struct{ API, Callbacks, Scheme string }

// client calls the hub's public APIs.
type client struct {
	t   *testing.T
	hub Hub
}

// response has the status 0 and the error as its body if the request failed.
type response struct {
	status int
	header http.Header
	body   string
	node   string
}

func (r response) decode(into any) error {
	if r.status/100 != 2 {
		return fmt.Errorf("status %d: %s", r.status, r.body)
	}
	return json.Unmarshal([]byte(r.body), into)
}

func (c client) do(as, method, path, body string, header map[string]string) response {
	node := c.hub.Node().API
	r, err := http.NewRequestWithContext(c.t.Context(), method, node+path, strings.NewReader(body))
	if err != nil {
		return response{body: err.Error()}
	}
	r.Header.Set("Content-Type", "application/json")
	if as != Operator && as != Approver {
		r.Header.Set("Platform-TenantId", as)
	}
	if header["X-CorrelationID"] != "" {
		r.Header["Idempotency-Key"] = nil // it is not sent, but lets net/http repeat a request whose idle connection has just been closed
	}
	for name, value := range header {
		r.Header.Set(name, value)
	}
	got, err := c.hub.Do(as, r)
	if err != nil {
		return response{body: err.Error()}
	}
	defer got.Body.Close()
	text, err := io.ReadAll(got.Body)
	if err != nil {
		return response{body: err.Error()}
	}
	return response{got.StatusCode, got.Header, string(text), node}
}

// get repeats a query until it succeeds.
func (c client) get(as, path string, into any) {
	testkit.Succeeds(c.t, "GET "+path, func() error { return c.do(as, http.MethodGet, path, "", nil).decode(into) })
}

// act requests an operator's action, has it approved if the hub asks for that, and waits for its end. fields has a leading comma.
func (c client) act(path, fields string) error {
	var result struct {
		State  string
		Action struct{ ID string }
	}
	got := c.do(Operator, http.MethodPost, "/api/v1"+path, `{"reason":"a bad day"`+fields+`}`, nil)
	for began := time.Now(); time.Since(began) < callerTimeout; time.Sleep(200 * time.Millisecond) {
		if err := got.decode(&result); err != nil && result.Action.ID == "" {
			return err
		}
		switch action := "/api/v1/actions/" + result.Action.ID; result.State {
		case "DONE":
			return nil
		case "FAILED":
			return fmt.Errorf("the action has failed: %s", got.body)
		case "WAITING":
			c.do(Approver, http.MethodPost, action+"/approve", `{"reason":"checked"}`, nil) // the next read shows whether it took effect
			fallthrough
		default:
			got = c.do(Operator, http.MethodGet, action, "", nil)
		}
	}
	return fmt.Errorf("the action has not ended: %s", got.body)
}

// list reads all pages of a list of the operations API. query ends in ? or &.
func list[T any](c client, query string) (all []T) {
	for after := ""; ; {
		var page struct {
			Items []T
			Next  string
		}
		c.get(Operator, "/api/v1"+query+"limit=1000"+after, &page)
		all = append(all, page.Items...)
		if page.Next == "" {
			return all
		}
		after = "&after=" + url.QueryEscape(page.Next)
	}
}

// The states that the judge tells apart.
const (
	committed = "COMMITTED"
	aborted   = "ABORTED"
	inDoubt   = "IN_DOUBT"
)

// listing is a payment in the operations API.
type listing struct {
	TransactionID, Amount, State, Reason string
	HasIncident                          bool
	StartedAt, EndedAt                   int64
	Details                              struct {
		Movements []struct{ Operation, Rail, State string }
	}
}

func (l listing) final() bool { return l.State == committed || l.State == aborted }

// openAtRail reports whether an operation at a rail has no outcome.
func (l listing) openAtRail() bool {
	for _, m := range l.Details.Movements {
		if m.Rail != "" && (m.State == "open" || m.State == "pending") {
			return true
		}
	}
	return false
}
