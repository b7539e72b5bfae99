//go:build integration || slow

package sim_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/sim"
)

var shop = sim.System{
	Name: "shop", Operations: map[string][]string{"buy": {"sold-out"}, sim.Callback: nil}, Operation: func(*http.Request) string { return "buy" },
}

// What happens to a request that a fault hits: how often the system was asked, which fault it had to make itself, and the answer; 0 is none.
func TestRequestsGoWrong(t *testing.T) {
	for _, c := range []struct {
		kind        string
		asked       int
		due         string
		status      int
		description string
	}{
		{"", 1, "", 201, "nothing goes wrong"},
		{"unavailable", 0, "", 503, "the request is not taken"},
		{"busy", 0, "", 429, "it is throttled"},
		{"unauthorized", 0, "", 401, "its token is rejected"},
		{"forbidden", 0, "", 403, "it lacks a permission"},
		{"bad-request", 0, "", 400, "it is rejected without a reason"},
		{"connection-refused", 0, "", 0, "it is not executed, and the connection is closed"},
		{"unanswered", 1, "", 0, "it is carried out, and the connection closed"},
		{"slow", 1, "", 201, "it is answered later"},
		{"double", 2, "", 201, "it arrives twice"},
		{"sold-out", 1, "sold-out", 201, "the system makes its own fault"},
	} {
		t.Run(c.description, func(t *testing.T) {
			faults := sim.NewFaults(nil, nil, shop)
			if c.kind != "" {
				if _, err := faults.Add(sim.Fault{Kind: c.kind, Target: "shop/*", Count: 1, Delay: "1ms"}); err != nil {
					t.Fatal(err)
				}
			}
			asked := make(chan string, 2) // the system, with the fault that it has to make itself
			front := sim.NewFront(shop, faults)
			defer front.Close()
			server := httptest.NewServer(front.Serve(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				due, _ := sim.Due(r)
				asked <- due
				if text, _ := io.ReadAll(r.Body); string(text) != "bread" {
					t.Errorf("the system gets %q", text)
				}
				w.WriteHeader(http.StatusCreated)
			})))
			defer server.Close()
			status := 0
			if response, err := server.Client().Post(server.URL, "text/plain", strings.NewReader("bread")); err == nil {
				status = response.StatusCode
				_ = response.Body.Close()
			}
			times, due := len(asked), ""
			for range times {
				due = <-asked
			}
			if times != c.asked || due != c.due || status != c.status {
				t.Errorf("asked %d times with the fault %q, and answered %d", times, due, status)
			}
		})
	}
}

// The callbacks 1 and 2 are sent one after the other, and the first has a fault: this arrives.
func TestCallbacksGoWrong(t *testing.T) {
	for _, c := range []struct{ kind, delay, want string }{
		{"double", "", "112"},
		{"lost", "", "2"},
		{"late", "1ms", "12"}, // in any order
		{"late", "1h", "2"},
		{"reordered", "1h", "21"},
	} {
		t.Run(c.kind+" "+c.delay, func(t *testing.T) {
			arrived := make(chan string, 3)
			server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
				text, _ := io.ReadAll(r.Body)
				arrived <- string(text)
			}))
			defer server.Close()
			faults := sim.NewFaults(nil, nil, shop)
			if _, err := faults.Add(sim.Fault{Kind: c.kind, Target: "shop/callback", Count: 1, Delay: c.delay}); err != nil {
				t.Fatal(err)
			}
			front := sim.NewFront(shop, faults)
			client := &http.Client{Transport: front.Callbacks()}
			for _, text := range []string{"1", "2"} {
				response, err := client.Post(server.URL, "text/plain", strings.NewReader(text))
				if err != nil {
					t.Fatal(err)
				}
				_ = response.Body.Close()
			}
			var got []string
			for range c.want {
				got = append(got, <-arrived)
			}
			front.Close()
			if c.kind == "late" {
				slices.Sort(got)
			}
			if strings.Join(got, "") != c.want || len(arrived) > 0 {
				t.Errorf("%v arrived and %d more, want %s", got, len(arrived), c.want)
			}
		})
	}
}
