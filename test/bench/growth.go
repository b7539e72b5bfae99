package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"time"
)

// seedPayments are made through the API. The rest of a store's history is copies of them.
const seedPayments = 3_000

// measureGrowth compares a large store with an almost empty one for a payment, and with one of a tenth of its size for the console.
func measureGrowth(ctx context.Context, b *bench) error {
	adapter := httptest.NewServer(&instantRail{})
	defer adapter.Close()
	with := withPayoutRail(adapter.URL)
	with.serverSettings = unloggedLoads
	var sides [2]*mixer
	for i := range sides {
		s, err := install(ctx, b, with)
		if err != nil {
			return err
		}
		defer s.end()
		if sides[i], err = newMixer(ctx, s); err != nil {
			return err
		}
		if _, err := sides[i].round(ctx, seedPayments); err != nil {
			return err
		}
	}
	large, small, size := sides[0], sides[1], b.size(b.stored)
	if err := large.addHistory(ctx, size); err != nil {
		return err
	}
	if err := small.addHistory(ctx, 0); err != nil { // Its nodes restart too.
		return err
	}
	if err := comparePayments(ctx, b, large, small); err != nil {
		return err
	}
	if err := small.addHistory(ctx, size/10); err != nil {
		return err
	}
	return compareConsoles(ctx, b, large.hub, small.hub)
}

func comparePayments(ctx context.Context, b *bench, large, small *mixer) error {
	var rounds []variant
	var walBytes [2]float64
	for i, m := range []*mixer{large, small} {
		rounds = append(rounds, func() (result, error) {
			before, err := m.hub.walPosition(ctx)
			if err != nil {
				return result{}, err
			}
			r, err := m.round(ctx, b.size(mixRound/2))
			if err != nil {
				return r, err
			}
			after, err := m.hub.walPosition(ctx)
			walBytes[i] += (after - before) / float64(b.size(mixRound/2)*max(2*b.runs, 1))
			return r, err
		})
	}
	r, err := b.inTurns(rounds...)
	if err != nil {
		return err
	}
	add := func(name, unit string, value, baseline float64, t target) {
		b.table.add(figure{name: name, unit: unit, value: value, baseline: baseline, against: "new store", target: t})
	}
	add("a payment's CPU", "ms", r[0].cpu+r[0].databaseCPU, r[1].cpu+r[1].databaseCPU, ratioAtMost(1.1))
	add("of that, PostgreSQL's", "ms", r[0].databaseCPU, r[1].databaseCPU, target{})
	add("PostgreSQL's WAL", "B", walBytes[0], walBytes[1], target{})
	add("payments", "/s", r[0].perSecond, r[1].perSecond, target{})
	return nil
}

// consoleReads are the console's lists, each of their filters with a frequent and a rare value, and each kind of search. The words in
// braces stand for the values of one payment.
var consoleReads = strings.Fields(`
	overview?period=24h money?period=24h work work/items suspense batches incidents inbox actions breaks reconciliations definitions job-types
	instances instances?processDefinitionId=payment-payout&state=ACTIVE
	transfers transfers?requests=true transfers?state=COMMITTED transfers?state=IN_DOUBT transfers?state=ABORTED,IN_DOUBT
	transfers?party={phone} transfers?party=mensah transfers?party=ada transfers?party=grace+moyo transfers?party=nobody
	transfers?amount={amount} transfers?amount=0.01 transfers?currency=USD transfers?currency=KES
	transfers?anyTenant=bluebank transfers?reference={id} transfers?batchId={batch} transfers?error=funds
	transfers?flow=payment-payout transfers?flow=payment-payout&version=1 transfers?flow=other
	transfers?createdBy=key:bluebank transfers?createdBy=key:other transfers?from={weekAgo}&to={dayAgo}
	transfers?party={phone}&from={weekAgo} transfers?party=mensah&anyTenant=greenbank&state=COMMITTED
	search?q={id} search?q={idStart} search?q={phone} search?q={receipt} search?q={amount} search?q=0.01 search?q=mensah search?q=ada
	search?q=nothing`)

func compareConsoles(ctx context.Context, b *bench, large, small *installation) error {
	const repeats = 15
	var consoles [2]console
	for i, s := range []*installation{large, small} {
		var err error
		if consoles[i], err = s.console(ctx); err != nil {
			return err
		}
	}
	for _, read := range consoleReads {
		var times [2][]float64
		for n := range 2 * repeats {
			took, err := consoles[n%2].time(ctx, read)
			if err != nil {
				return err
			}
			times[n%2] = append(times[n%2], milliseconds(took))
		}
		median := func(i int) float64 { return slices.Sorted(slices.Values(times[i]))[repeats/2] }
		b.table.add(figure{name: read, unit: "ms", value: median(0), baseline: median(1), against: "a tenth", target: ratioAtMost(2)})
	}
	return nil
}

// console reads the operations API as an operator, who may search for names.
type console struct {
	base   string
	client *http.Client
	values *strings.Replacer
}

func (s *installation) console(ctx context.Context) (c console, err error) {
	c.base = s.paymentAPIs()[0] + "/api/v1/"
	if c.client, err = s.clientOf("operator", s.nodes[0].roots); err == nil {
		c.values, err = s.valuesOfAPayment(ctx)
	}
	return c, err
}

// time makes one of consoleReads.
func (c console) time(ctx context.Context, read string) (time.Duration, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, c.base+c.values.Replace(read), nil)
	if err != nil {
		return 0, err
	}
	began := time.Now()
	response, err := c.client.Do(request)
	if err != nil {
		return 0, err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode != http.StatusOK {
		err = fmt.Errorf("GET %s: %s: %s", read, response.Status, body)
	}
	return time.Since(began), err
}
