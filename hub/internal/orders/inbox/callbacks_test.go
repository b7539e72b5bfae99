package inbox

import (
	"bytes"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/payhub/payhub/connectors/sdk/inbound"
)

// rail is a connector's way back from a rail, over an inbox that can be away.
type rail struct {
	*testing.T
	engine *fakeEngine
	hub    *httptest.Server
	away   atomic.Bool
}

func newRail(t *testing.T) *rail {
	r := &rail{T: t, engine: newFakeEngine()}
	messages := New(r.engine, Tenants(func(tenant string) bool { return tenant == "greenbank" })).Messages()
	r.hub = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
		if r.away.Load() {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		messages.ServeHTTP(w, q)
	}))
	t.Cleanup(r.hub.Close)
	return r
}

// start is a connector that has just been started: it remembers nothing.
func (r *rail) start(key string) *inbound.Callbacks {
	r.Helper()
	c, err := inbound.New(inbound.Options{
		Rail: "acme", URL: "https://connector.example/acme/", Key: bytes.Repeat([]byte(key), 32), Hub: r.hub.URL,
		Client: &http.Client{Transport: &http.Transport{DisableKeepAlives: true}},
	})
	if err != nil {
		r.Fatal(err)
	}
	return c
}

// call is the rail that calls an address back.
func call(c *inbound.Callbacks, address, body string) int {
	w := httptest.NewRecorder()
	c.Handler(func(_ *http.Request, _ inbound.About, body []byte) (any, error) {
		var said struct{ State string }
		if err := json.Unmarshal(body, &said); err != nil {
			return nil, errors.New("this is no JSON")
		}
		return map[string]string{"state": said.State}, nil
	}).ServeHTTP(w, httptest.NewRequest(http.MethodPut, address, strings.NewReader(body)))
	return w.Code
}

func TestACallbackIsTakenOnceAlsoAfterARestart(t *testing.T) {
	r := newRail(t)
	about := inbound.About{Tenant: "greenbank", Message: "acme-answer", Key: "t 1/x"}
	address := r.start("a").URL(about)
	r.away.Store(true)
	if got := call(r.start("a"), address, `{"state":"PAID"}`); got != http.StatusServiceUnavailable {
		t.Errorf("while the hub is away: %d", got)
	}
	r.away.Store(false)
	for range 2 { // the rail calls again, and the sender's clock is in what it sends
		if got := call(r.start("a"), address, `{"state":"PAID","sent":"later"}`); got != http.StatusOK {
			t.Errorf("%d", got)
		}
	}
	if len(r.engine.started) != 1 || len(r.engine.repeats) != 1 {
		t.Fatalf("%d messages and %d repeats, not one of each", len(r.engine.started), len(r.engine.repeats))
	}
	got := r.engine.started[0].Variables.(start).Message
	if got.Tenant != about.Tenant || got.Name != about.Message || got.Key != about.Key || got.Channel != "acme" || string(got.Variables) != `{"state":"PAID"}` {
		t.Errorf("the flow gets %+v", got)
	}
	if text, _ := json.Marshal(got); strings.Contains(string(text), address[strings.LastIndexByte(address, '/')+1:]) {
		t.Errorf("the code of the address is in the log: %s", text)
	}
}

func TestACallbackThatNobodyWasAskedForIsRefused(t *testing.T) {
	r := newRail(t)
	c := r.start("a")
	address := c.URL(inbound.About{Tenant: "greenbank", Message: "acme-answer", Key: "t-1"})
	for _, forged := range []struct {
		what, address, body string
		want                int
	}{
		{"another payment", strings.Replace(address, "t-1", "t-2", 1), `{}`, http.StatusForbidden},
		{"another message", strings.Replace(address, "acme-answer", "operator-decision", 1), `{}`, http.StatusForbidden},
		{"another institution", strings.Replace(address, "greenbank", "bluebank", 1), `{}`, http.StatusForbidden},
		{"a guess", address[:len(address)-1], `{}`, http.StatusForbidden},
		{"parts moved", c.URL(inbound.About{Tenant: "greenbank", Message: "acme-answer", Key: ""}) + "/x", `{}`, http.StatusForbidden},
		{"the address of another key", r.start("b").URL(inbound.About{Tenant: "greenbank", Message: "acme-answer", Key: "t-1"}), `{}`, http.StatusForbidden},
		{"no JSON", address, `<html>`, http.StatusBadRequest},
	} {
		if got := call(c, forged.address, forged.body); got != forged.want {
			t.Errorf("%s: %d", forged.what, got)
		}
	}
	if n := len(r.engine.started); n != 0 {
		t.Errorf("%d messages were taken", n)
	}
}
