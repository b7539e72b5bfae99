package badday

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"sync"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// feedEvent is an item of /v1/events, and the body of a standing webhook.
type feedEvent struct {
	Timestamp time.Time
	Data      struct {
		ID      string
		Version int
		Legs    []struct{ Side, Amount, Tenant, Account, State string }
	}
}

// replica is a consumer's copy of a tenant's payments.
type replica struct {
	mu      sync.Mutex
	latest  map[string]feedEvent // by the payment's id
	longest time.Duration        // from a change to its arrival
}

func (r *replica) add(e feedEvent) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.longest = max(r.longest, time.Since(e.Timestamp))
	if e.Data.Version > r.latest[e.Data.ID].Data.Version {
		r.latest[e.Data.ID] = e
	}
}

// entries returns the legs that have moved money.
func (r *replica) entries() (all []entry) {
	r.mu.Lock()
	defer r.mu.Unlock()
	signs := map[string]int64{"credit": 1, "debit": -1}
	for _, e := range r.latest {
		for _, l := range e.Data.Legs {
			if l.State == "done" {
				all = append(all, entry{l.Tenant, l.Account, signs[l.Side] * cents(l.Amount)})
			}
		}
	}
	return all
}

// balancesOf sums the entries of a tenant's accounts.
func balancesOf(tenant string, entries []entry) map[string]int64 {
	balances := map[string]int64{}
	for _, a := range accountsOf(tenant) {
		balances[string(a.Account)] = 0
	}
	for _, e := range entries {
		if _, known := balances[e.account]; known && e.place == tenant {
			balances[e.account] += e.cents
		}
	}
	return balances
}

// Consumer rebuilds a tenant's balances twice: from a standing webhook, and from the feed, which it reads only now and then.
type Consumer struct {
	day            *Day
	tenant, cursor string
	readAt         time.Time
	pushed, pulled replica
}

// Consume starts a consumer. Its host also has a webhook whose receiver never responds.
func (d *Day) Consume(tenant string) *Consumer {
	c := &Consumer{day: d, tenant: tenant}
	c.pushed.latest, c.pulled.latest = map[string]feedEvent{}, map[string]feedEvent{}
	receivers := http.NewServeMux()
	receivers.HandleFunc("/dead", d.hang)
	receivers.HandleFunc("/alive", func(w http.ResponseWriter, r *http.Request) {
		var e feedEvent
		if json.NewDecoder(r.Body).Decode(&e) != nil {
			w.WriteHeader(http.StatusBadRequest)
			return
		}
		c.pushed.add(e)
	})
	host := hubtest.NewServer(d.t, receivers).URL
	for _, path := range []string{"/dead", "/alive"} {
		body, header := fmt.Sprintf(`{"url":%q}`, host+path), map[string]string{"Idempotency-Key": path}
		testkit.Succeeds(d.t, "a webhook is created", func() error {
			return d.do(tenant, http.MethodPost, "/v1/webhooks", body, header).decode(&struct{}{})
		})
	}
	c.Read()
	return c
}

// hang is a receiver that never responds.
func (c client) hang(_ http.ResponseWriter, r *http.Request) {
	_, _ = io.Copy(io.Discard, r.Body) // only then does the server notice that the hub has hung up
	select {
	case <-r.Context().Done():
	case <-c.t.Context().Done():
	}
}

// Read reads the feed to its end.
func (c *Consumer) Read() {
	for more := true; more; {
		var page struct {
			Items   []feedEvent
			Next    string
			HasMore bool
		}
		testkit.Succeeds(c.day.t, "a page of the feed", func() error {
			got := c.day.do(c.tenant, http.MethodGet, "/v1/events?limit=20&after="+c.cursor, "", nil)
			if got.status == http.StatusGone && c.readAt.Before(c.day.lost.to) { // a restore has lost an event that was read
				c.cursor = ""
			}
			return got.decode(&page)
		})
		for _, e := range page.Items {
			c.pulled.add(e)
		}
		c.cursor, c.readAt, more = page.Next, time.Now(), page.HasMore
	}
}

// Expect fails the test unless both sets of balances come to agree with the books. Call it after [Day.End].
func (c *Consumer) Expect() {
	want := balancesOf(c.tenant, c.day.world.readBooks(c.day.hub).entries)
	for source, r := range map[string]*replica{"feed": &c.pulled, "webhook": &c.pushed} {
		testkit.Succeeds(c.day.t, "the "+source+" gives the balances of "+c.tenant, func() error {
			c.Read()
			if got := balancesOf(c.tenant, r.entries()); !maps.Equal(got, want) {
				return fmt.Errorf("got %v, want %v", got, want)
			}
			return nil
		})
	}
}
