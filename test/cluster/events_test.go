//go:build integration || slow

package cluster

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/public"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/ledgertest"
	"github.com/payhub/payhub/test/chaos/fleet"
)

// The consumers get their cursors from a leader that is killed while they are away, with payments under way.
func TestAConsumerThatWasDownForAnHourRebuildsAllBalances(t *testing.T) {
	g := formWithLedgers(t)
	topology, err := g.topology(0)
	g.must(err)
	leader := int(leaders(topology)[1])
	doomed, survivors := g.members[leader], []*fleet.Node{g.members[(leader+1)%3], g.members[(leader+2)%3]}
	green, blue := newConsumer(g, "greenbank"), newConsumer(g, "bluebank")

	var ids []string
	pay := func(n *fleet.Node, count int, wait string) {
		const order = `{"from":{"type":"MSISDN","id":"27710101999"},"to":{"type":"MSISDN","id":"27713803912","institution":"bluebank"},` +
			`"amount":"%d.01","currency":"USD"}`
		for range count {
			var p public.Payment
			green.call(n.HTTP, "POST /v1/payments", fmt.Sprintf(order, len(ids)), wait, &p)
			ids = append(ids, p.ID)
		}
	}
	pay(doomed, 5, "wait=8")
	green.catchUp(ids, doomed)
	blue.catchUp(ids, doomed)

	for _, n := range g.members {
		green.call(n.Management, "POST /actuator/clock/add", fmt.Sprintf(`{"offsetMilli":%d}`, time.Hour.Milliseconds()), "", &struct{}{})
	}
	for _, n := range g.members {
		testkit.Contains(t, "\npayhub_clock_jumped 0", func() string { return metricsOf(n) }) // once most nodes agree
	}
	pay(doomed, 15, "")
	g.must(doomed.Kill())
	pay(survivors[0], 15, "")
	var refund public.Payment
	blue.call(survivors[1].HTTP, "POST /v1/payments/"+ids[4]+"/refunds", "", "", &refund)

	for _, c := range []*consumer{green, blue} {
		c.catchUp(append(ids, refund.ID), survivors...)
		if got, want := c.balances(), c.books(survivors[0]); !maps.Equal(got, want) || maps.Equal(got, c.opening) {
			t.Errorf("the events of %s give %v, and its ledger went from %v to %v", c.tenant, got, c.opening, want)
		}
		if away := c.latest[ids[5]].CreatedAt.Sub(c.latest[ids[4]].CreatedAt); away < time.Hour {
			t.Errorf("the consumer was away for only %s", away)
		}
	}
}

// metricsOf returns a node's metrics, or why they cannot be read.
func metricsOf(n *fleet.Node) string {
	response, err := http.Get("http://" + n.Management + "/metrics")
	if err != nil {
		return err.Error()
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		return err.Error()
	}
	return string(text)
}

// formWithLedgers starts three nodes of payhub dev, because that has funded accounts and a clock that a test can move.
func formWithLedgers(t *testing.T) *group {
	postgres := ledgertest.PostgresFor(t)
	schema := func() string {
		address, err := postgres.Schema(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return address
	}
	const tenants = "[{id: greenbank, accountSystem: {url: %q}}, {id: bluebank, accountSystem: {url: %q}}]"
	g := lay(t, shape{settings: map[string]string{
		"roles": "[engine, gateway, hub, connectors]", "operations.store": schema(), "hub.tenants": fmt.Sprintf(tenants, schema(), schema()),
	}})
	g.Wrap = []string{"sh", "-c", `shift; exec "$0" dev "$@"`}
	g.must(g.StartThese(t.Context(), g.members...))
	g.whole()
	return g
}

// consumer is a tenant's back end, which follows the event feed.
type consumer struct {
	g              *group
	tenant, cursor string
	requests       int
	opening        map[string]int64
	seen           map[string]bool // by the event's id
	latest         map[string]public.Payment
}

func newConsumer(g *group, tenant string) *consumer {
	c := &consumer{g: g, tenant: tenant, seen: map[string]bool{}, latest: map[string]public.Payment{}}
	c.opening = c.books(g.members[0])
	return c
}

// call repeats a request under one idempotency key until it succeeds.
func (c *consumer) call(address, route, body, prefer string, into any) {
	c.requests++
	method, path, _ := strings.Cut(route, " ")
	testkit.Succeeds(c.g.t, route, func() error {
		request, err := http.NewRequestWithContext(c.g.t.Context(), method, "http://"+address+path, strings.NewReader(body))
		c.g.must(err)
		request.Header = http.Header{
			"Content-Type": {"application/json"}, "Platform-Tenantid": {c.tenant}, "Idempotency-Key": {fmt.Sprint(c.requests)}, "Prefer": {prefer},
		}
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			return err
		}
		defer response.Body.Close()
		text, err := io.ReadAll(response.Body)
		if err != nil || response.StatusCode >= http.StatusMultipleChoices {
			return fmt.Errorf("%d %s %w", response.StatusCode, text, err)
		}
		return json.Unmarshal(text, into)
	})
}

// catchUp reads pages from the nodes in turn, until some payments are final.
func (c *consumer) catchUp(ids []string, nodes ...*fleet.Node) {
	testkit.Succeeds(c.g.t, "the feed of "+c.tenant+" has the end of each payment", func() error {
		var page struct {
			Items []struct {
				ID   string
				Data public.Payment
			}
			Next string
		}
		c.call(nodes[c.requests%len(nodes)].HTTP, "GET /v1/events?limit=20&after="+c.cursor, "", "", &page)
		for _, e := range page.Items {
			if c.seen[e.ID] {
				c.g.t.Errorf("the event %s came twice", e.ID)
			}
			c.seen[e.ID] = true
			if e.Data.Version > c.latest[e.Data.ID].Version {
				c.latest[e.Data.ID] = e.Data
			}
		}
		c.cursor = page.Next
		for _, id := range ids {
			if state := c.latest[id].State; !state.Final() {
				return fmt.Errorf("the payment %s is %q", id, state)
			}
		}
		return nil
	})
}

// balances adds the legs that are done to the opening balances.
func (c *consumer) balances() map[string]int64 {
	balances, signs := maps.Clone(c.opening), map[payment.Side]int64{payment.Credit: 1, payment.Debit: -1}
	for _, p := range c.latest {
		for _, l := range p.Legs {
			if l.State == payment.LegDone && l.Account != "" {
				balances[l.Account] += signs[l.Side] * c.minor(l.Amount)
			}
		}
	}
	return balances
}

// books reads the balances of the tenant's customers from its ledger.
func (c *consumer) books(n *fleet.Node) map[string]int64 {
	var ledger struct {
		Accounts []struct {
			Account, Balance, Currency string
			Internal                   bool
		}
	}
	c.call(n.HTTP, "GET /sim/ledgers/"+c.tenant+"/accounts", "", "", &ledger)
	balances := map[string]int64{}
	for _, a := range ledger.Accounts {
		if !a.Internal {
			balances[a.Account] = c.minor(contract.Amount{Value: a.Balance, Currency: a.Currency})
		}
	}
	return balances
}

func (c *consumer) minor(a contract.Amount) int64 {
	amount, err := money.ParseSigned(a.Value, a.Currency)
	c.g.must(err)
	return amount.Minor
}
