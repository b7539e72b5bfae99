package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"sync"
	"time"
)

// payers is how many callers make payments at a time.
const payers = 64

// lookAgain is how long a caller waits before it calls again: it prefers to wait for the end, which not every server and moment allows.
const lookAgain = 50 * time.Millisecond

// measurePayments makes payments between two tenants of one hub.
func measurePayments(ctx context.Context, b *bench) error {
	s, err := b.startPayhub(ctx, "dev")
	if err != nil {
		return err
	}
	defer s.end()
	p, err := b.payInALoop(ctx, nodes{s}, "payments", "27713803912")
	if err != nil {
		return err
	}
	b.table.add(
		figure{name: "payments/s over HTTP, both ledgers", unit: "/s", value: p.rate, higher: true, now: 300, aim: 300},
		figure{name: "a payment until COMMITTED is seen, p50", unit: "ms", value: p.p50},
		figure{name: "a payment until COMMITTED is seen, p99", unit: "ms", value: p.p99},
		figure{name: "CPU of payhub dev per payment", unit: "ms", value: p.cpu},
		figure{name: "log per payment", unit: "KB", value: p.logKB},
		figure{name: "commands per payment", value: p.commands},
	)
	return b.payAtARate(ctx, s)
}

// steadyRate is how many payments a second are made when the time of one is measured.
const steadyRate = 50

// payAtARate makes payments at a steady rate, to see how long one takes.
func (b *bench) payAtARate(ctx context.Context, s *payhub) error {
	c, err := b.paySteadily(ctx, s)
	if err != nil {
		return err
	}
	b.table.add(
		figure{name: fmt.Sprintf("a payment until COMMITTED is seen at %d/s, p50", steadyRate), unit: "ms", value: milliseconds(c.took[len(c.took)/2]), now: 60, aim: 60},
		figure{name: fmt.Sprintf("a payment until COMMITTED is seen at %d/s, p99", steadyRate), unit: "ms", value: milliseconds(c.took[len(c.took)*99/100])},
	)
	return nil
}

// paySteadily makes payments at the steady rate for a window. What they took is sorted, and never empty.
func (b *bench) paySteadily(ctx context.Context, s *payhub) (*payer, error) {
	c := s.newPayer()
	running, stop := context.WithDeadline(ctx, c.from.Add(b.window(20*time.Second)))
	defer stop()
	tick := time.NewTicker(time.Second / steadyRate)
	defer tick.Stop()
	var all sync.WaitGroup
	for i := 0; running.Err() == nil; i++ {
		select {
		case <-tick.C:
			all.Go(func() { c.payOnce(running, i, fmt.Sprintf("steady-%d", i)) })
		case <-running.Done():
		}
	}
	all.Wait()
	if c.err != nil {
		return nil, c.err
	}
	if len(c.took) == 0 {
		return nil, fmt.Errorf("no payment was COMMITTED at %d/s", steadyRate)
	}
	slices.Sort(c.took)
	return c, nil
}

// newPayer pays from one tenant of a hub to the other, and remembers payments after a warm-up.
func (s *payhub) newPayer() *payer {
	return &payer{
		bases: nodes{s}.paymentAPIs(), payee: "27713803912",
		http: &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: payers}},
		from: time.Now().Add(2 * time.Second),
	}
}

// paid is what a closed loop of payments came to.
type paid struct {
	rate     float64 // COMMITTED per second
	p50, p99 float64 // ms until COMMITTED was seen
	cpu      float64 // ms of the server per payment
	logKB    float64 // per payment
	commands float64 // per payment
	made     int     // in all, those of the warm-up too
}

// payInALoop makes payments over HTTP in a closed loop: POST /channel/transfer, then GET that waits until it is COMMITTED, which the ledgers
// of both sides have then in their durable books. Each caller keeps to one of the nodes.
func (b *bench) payInALoop(ctx context.Context, servers nodes, name, payee string) (p paid, err error) {
	before, err := servers.spent(ctx) // with the flows that are deployed at the start
	if err != nil {
		return p, err
	}
	warm, window := 3*time.Second, b.window(20*time.Second)
	c := &payer{
		bases: servers.paymentAPIs(), payee: payee,
		http: &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: payers}},
		from: time.Now().Add(warm),
	}
	running, stop := context.WithDeadline(ctx, c.from.Add(window))
	defer stop()
	var all sync.WaitGroup
	for i := range payers {
		all.Go(func() { c.pay(running, i) })
	}
	if err := pause(ctx, warm); err != nil {
		return p, err
	}
	cpu := cpuOf(servers.processes())
	if b.profile {
		servers[0].keepProfile(name, window)
	}
	all.Wait()
	cpu = cpuOf(servers.processes()) - cpu
	if c.err != nil {
		return p, c.err
	}
	if len(c.took) == 0 {
		return p, fmt.Errorf("no payment was COMMITTED within %v", window)
	}
	slices.Sort(c.took)
	after, err := servers.spent(ctx)
	if err != nil {
		return p, err
	}
	b.say("%d payments; %s", len(c.took), machine())
	return paid{
		made: c.made, rate: float64(len(c.took)) / window.Seconds(), cpu: milliseconds(cpu) / float64(len(c.took)),
		p50: milliseconds(c.took[len(c.took)/2]), p99: milliseconds(c.took[len(c.took)*99/100]),
		logKB: (after.logged - before.logged) / 1024 / float64(c.made), commands: (after.commands - before.commands) / float64(c.made),
	}, nil
}

// spent is what nodes have written to their logs and been told to do so far.
type spent struct{ logged, commands float64 }

func (n nodes) spent(ctx context.Context) (s spent, err error) {
	if s.logged, err = n.sum(ctx, "payhub_log_bytes_total"); err == nil {
		s.commands, err = n.sum(ctx, "payhub_partition_commands_total")
	}
	return s, err
}

// paymentAPIs are where the nodes take payments.
func (n nodes) paymentAPIs() (bases []string) {
	for _, s := range n {
		bases = append(bases, "http://"+s.addresses["http"])
	}
	return bases
}

// payer makes payments and remembers those that ended after from.
type payer struct {
	bases []string
	payee string
	http  *http.Client
	from  time.Time

	mu   sync.Mutex
	made int // in all, those of the warm-up too
	took []time.Duration
	err  error
}

// pay makes one payment after the other until the context ends.
func (c *payer) pay(ctx context.Context, caller int) {
	for i := 0; ctx.Err() == nil; i++ {
		if !c.payOnce(ctx, caller, fmt.Sprintf("bench-%d-%d", caller, i)) {
			return
		}
	}
}

// payOnce makes one payment and notes how long it took; false after an error.
func (c *payer) payOnce(ctx context.Context, caller int, id string) bool {
	began := time.Now()
	err := c.one(ctx, c.bases[caller%len(c.bases)], id)
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case ctx.Err() != nil: // cut off by the end of the window
	case err != nil:
		c.err = err
	case time.Now().After(c.from): // those that reach into the window make up for those that its end cuts off
		c.took = append(c.took, time.Since(began))
	}
	c.made++ // one that was cut off counts as one: it is in the log for the most part
	return err == nil
}

// one makes one payment of a cent and waits for it.
func (c *payer) one(ctx context.Context, base, id string) error {
	body := `{"payer":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"27710101999"}},` +
		`"payee":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"` + c.payee + `"}},` +
		`"amount":{"amount":"0.01","currency":"USD"}}`
	var created struct{ TransactionID string }
	if err := c.call(ctx, http.MethodPost, base+"/channel/transfer", id, body, &created); err != nil {
		return err
	}
	for {
		var shown struct{ TransferState string }
		if err := c.call(ctx, http.MethodGet, base+"/channel/transfer/"+created.TransactionID, id, "", &shown); err != nil {
			return err
		}
		switch shown.TransferState {
		case "COMMITTED":
			return nil
		case "RECEIVED", "RESERVED", "": // on its way
		default:
			return fmt.Errorf("payment %s is %s", created.TransactionID, shown.TransferState)
		}
		if err := pause(ctx, lookAgain); err != nil {
			return err
		}
	}
}

func (c *payer) call(ctx context.Context, method, url, id, body string, into any) error {
	request, err := http.NewRequestWithContext(ctx, method, url, bytes.NewReader([]byte(body)))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("Platform-TenantId", "greenbank")
	request.Header.Set("X-CorrelationID", id)
	request.Header.Set("Prefer", "wait=8")
	answer, err := c.http.Do(request)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	if err != nil {
		return err
	}
	if answer.StatusCode == http.StatusTooManyRequests { // as a caller should: the same again, later
		if err := pause(ctx, lookAgain); err != nil {
			return err
		}
		return c.call(ctx, method, url, id, body, into)
	}
	if answer.StatusCode != http.StatusOK {
		return fmt.Errorf("%s %s: %s: %s", method, url, answer.Status, text)
	}
	return json.Unmarshal(text, into)
}
