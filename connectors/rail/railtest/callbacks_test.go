//go:build integration || slow

package railtest_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/rail/railtest"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// callingBack is a correct rail unless it has a bug. Its provider calls back with the reference of each operation that it has paid.
type callingBack struct {
	bug   string
	hub   *railtest.Hub
	paid  map[string]bool
	reads int
}

func (c *callingBack) post(address, body string) int {
	response := httptest.NewRecorder()
	c.hub.ServeHTTP(response, httptest.NewRequest(http.MethodPost, address, strings.NewReader(body)))
	return response.Code
}

func (c *callingBack) Capabilities(context.Context) (rail.Capabilities, error) {
	if c.bug == "names no issuer" {
		return rail.Capabilities{Operations: []rail.Kind{rail.Payout}}, nil
	}
	return rail.Capabilities{Operations: []rail.Kind{rail.Payout}, Issuer: "test"}, nil
}

func (c *callingBack) Send(_ context.Context, op rail.Operation) rail.Result {
	if op.Party.ID == "pending" {
		c.paid[op.Reference] = true
		c.post(op.CallbackURL, op.Reference)
	}
	return rail.Result{State: rail.Pending, ProviderReference: "R"}
}

func (c *callingBack) Query(_ context.Context, op rail.Operation) rail.Result {
	switch {
	case c.bug == "cannot query":
		return rail.Result{State: rail.Pending}
	case c.paid[op.Reference]:
		return rail.Result{State: rail.Done, ProviderReference: "R"}
	}
	return rail.Result{State: rail.Rejected}
}

func (c *callingBack) ReadCallback(_ context.Context, op rail.Operation, _ *http.Request, body []byte) rail.Result {
	c.reads++
	switch {
	case c.bug == "needs the response first" && op.ProviderReference == "":
		return rail.Result{State: rail.Rejected}
	case c.bug == "numbers its callbacks":
		return rail.Result{State: c.Query(context.Background(), op).State, ProviderReference: fmt.Sprint(c.reads)}
	case c.bug == "believes any callback", string(body) == op.Reference:
		return rail.Result{State: rail.Done, ProviderReference: "R"}
	}
	return rail.Result{}
}

func (c *callingBack) Listen(hub rail.Hub) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		in := rail.Incoming{ProviderReference: "R", Payer: contract.Party{Type: "MSISDN"}, Amount: money.Amount{Minor: 1, Currency: "USD"}}
		if c.bug == "numbers its payments" {
			c.reads++
			in.ProviderReference = fmt.Sprint(c.reads)
		}
		if hub.Receive(r.Context(), in) != nil && c.bug != "acknowledges everything" {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	})
}

func TestEachCheckOfCallbacksAndIncomingPaymentsFindsItsBug(t *testing.T) {
	for bug, want := range map[string][]string{
		"":                         nil,
		"cannot query":             {"payout: an operation ends although its callback is lost"},
		"needs the response first": {"payout: a callback may come before the response"},
		"numbers its callbacks":    {"payout: a late or repeated callback changes nothing"},
		"believes any callback":    {"payout: a callback that contradicts the provider is not believed"},
		"numbers its payments":     {"an incoming payment is reported under one reference"},
		"names no issuer":          {"an incoming payment is reported under one reference"},
		"acknowledges everything":  {"an incoming payment that the hub has not stored is not acknowledged"},
	} {
		synctest.Test(t, func(t *testing.T) {
			r := &callingBack{bug: bug, hub: &railtest.Hub{Address: "http://hub.test"}, paid: map[string]bool{}}
			subject := railtest.Subject{
				Rail: r, Hub: r.hub, Pending: contract.Party{ID: "pending"}, Rejected: contract.Party{ID: "rejected"},
				Notify: func(context.Context) (bool, error) {
					return r.post(r.hub.EventsURL()+"/paid", "") == http.StatusOK, nil
				},
			}
			var failures []string
			for _, check := range railtest.Checks() {
				applies := strings.Contains(check.Name, "callback") && !strings.HasPrefix(check.Name, "collect") ||
					strings.Contains(check.Name, "incoming")
				if applies && check.Run(t.Context(), subject).State != railtest.Passed {
					failures = append(failures, check.Name)
				}
			}
			if !slices.Equal(failures, want) {
				t.Errorf("a rail that %q fails %q, want %q", bug, failures, want)
			}
		})
	}
}
