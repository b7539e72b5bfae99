package main

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"time"
)

// backlogPayments is about how many payments a backlog has. Each makes three events.
const backlogPayments = 1500

// withTenantSettings returns a sed script that adds lines to each tenant of `payhub init`.
func withTenantSettings(lines ...string) string {
	script := `s|^\( *\)accountSystem: .*$|&`
	for _, line := range lines {
		script += `\n\1` + line
	}
	return script + "|"
}

// measureWebhook compares how fast one webhook with an instant receiver works off a backlog.
func measureWebhook(ctx context.Context, b *bench) error {
	release, err := b.release(ctx)
	if err != nil {
		return err
	}
	three, err := startBacklog(ctx, b, installedNodes)
	if err != nil {
		return err
	}
	defer three.end()
	r, err := three.compareWith(ctx, release, installedNodes)
	if err != nil {
		return err
	}
	b.table.add(
		figure{name: "webhook: events", unit: "/s", value: r[0].perSecond, baseline: r[1].perSecond, against: "release", target: ratioAtLeast(4)},
		figure{name: "webhook: CPU of all nodes per event", unit: "ms", value: r[0].cpu, baseline: r[1].cpu, against: "release"},
	)
	if r, err = three.compareWith(ctx, b, 2*installedNodes); err != nil {
		return err
	}
	b.table.add(figure{
		name: "webhook on six nodes: events", unit: "/s", value: r[1].perSecond, baseline: r[0].perSecond, against: "three nodes",
	})
	return nil
}

// backlog is one webhook of an installation, with its receiver.
type backlog struct {
	*installation
	receiver *httptest.Server
	events   int
	received arrivals
}

func startBacklog(ctx context.Context, b *bench, size int) (*backlog, error) {
	private := withTenantSettings("callbacks: {private: true, hosts: [127.0.0.1]}")
	s, err := install(ctx, b, setup{size: size, databaseDelay: designDatabaseDelay, edit: private})
	if err != nil {
		return nil, err
	}
	h := &backlog{installation: s}
	h.receiver = httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		h.received.add(r.Header.Get("Webhook-Id"))
	}))
	if err := h.fill(ctx); err != nil {
		h.end()
		return nil, err
	}
	return h, nil
}

func (h *backlog) end() {
	h.installation.end()
	h.receiver.Close()
}

// compareWith drains this backlog and a new one in turns. Only those two installations run, because idle nodes use CPU too.
func (h *backlog) compareWith(ctx context.Context, b *bench, size int) ([]result, error) {
	other, err := startBacklog(ctx, b, size)
	if err != nil {
		return nil, err
	}
	defer other.end()
	return b.inTurns(func() (result, error) { return h.drain(ctx) }, func() (result, error) { return other.drain(ctx) })
}

// fill creates the webhook, and makes the payments whose events each drain delivers again.
func (h *backlog) fill(ctx context.Context) error {
	c := h.newPayer(nil)
	body := fmt.Sprintf(`{"url":%q}`, h.receiver.URL)
	if err := c.call(ctx, http.MethodPost, c.bases[0]+"/v1/webhooks", "backlog", body, &struct{}{}); err != nil {
		return err
	}
	if err := h.age(ctx, h.bench.size(backlogPayments)+int(h.made), payers); err != nil {
		return err
	}
	var err error
	h.events, err = h.received.awaitSilence(ctx, 3*time.Second)
	if err == nil && h.events < h.bench.size(backlogPayments) {
		return fmt.Errorf("the payments gave only %d events", h.events)
	}
	return err
}

// drain empties the webhook's queue and resets its cursor, as a rebuild of the store does. A payment then wakes the senders.
func (h *backlog) drain(ctx context.Context) (result, error) {
	h.received.reset()
	const forget = "TRUNCATE " + storeSchema + ".webhook_deliveries; UPDATE " + storeSchema + ".webhook_cursors SET next = ''"
	if err := h.database.Exec(ctx, forget); err != nil {
		return result{}, err
	}
	cpu := cpuOf(h.processes())
	c := h.newPayer(func(int) (string, string) { return phone(0, 0), phone(1, 0) })
	if err := c.next(ctx)(0, 0); err != nil {
		return result{}, err
	}
	perSecond, err := h.received.await(ctx, 0, h.events)
	if err != nil {
		return result{}, err
	}
	r := result{perSecond: perSecond, cpu: milliseconds(cpuOf(h.processes())-cpu) / float64(h.events)}
	h.bench.say("webhook: %d events, %.0f/s, %.2f ms CPU each; %s", h.events, r.perSecond, r.cpu, machine())
	_, err = h.received.awaitSilence(ctx, time.Second)
	return r, err
}
