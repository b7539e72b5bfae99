package webhook

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/hub/internal/clients/feed"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment/public"
	"github.com/payhub/payhub/internal/testkit/opstest"
)

// keyedWebhook is the sender of a webhook that a key has created. A test sets what the key reaches.
type keyedWebhook struct {
	*sender
	t        *testing.T
	engine   *journals
	reach    auth.Reach
	outage   error
	received atomic.Int32
}

func newKeyedWebhook(t *testing.T, reach auth.Reach) *keyedWebhook {
	store, err := ops.Open(t.Context(), opstest.NewFile(t))
	must(t, err)
	t.Cleanup(func() { _ = store.Close() })
	k := &keyedWebhook{t: t, reach: reach}
	k.engine = &journals{store: store, now: time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC), entries: map[int64][]sdk.JournalEntry{}}
	receiver := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { k.received.Add(1) }))
	t.Cleanup(receiver.Close)
	tenants, err := tenant.New(tenant.Tenant{ID: "green", Callbacks: tenant.Callbacks{Private: true}})
	must(t, err)
	service := New(Config{
		Engine: k.engine, Store: store, Tenants: tenants, Key: Key("key"), Log: slog.New(slog.DiscardHandler),
		Feed:  feed.Feed{Log: ops.NewEventLog(store), RestoredAt: func(context.Context) (time.Time, error) { return time.Time{}, nil }},
		Now:   func() time.Time { return k.engine.now },
		Reach: func(string, string) (auth.Reach, error) { return k.reach, k.outage },
	})
	w := webhook{ID: "hook", Tenant: "green", URL: receiver.URL, CreatedBy: auth.KeyOrigin("shop")}
	if !reach.WholeTenant {
		w.Owner = w.CreatedBy
	}
	w.Seal = service.Key.seal(w)
	must(t, k.registry().Append(t.Context(), sdk.Append{Name: record.JournalPin}))
	must(t, k.registry().append(t.Context(), w))
	k.sender = newSender(service, w, nil)
	k.hasBacklog = true // so that a round needs no feed
	delivery := ops.WebhookDelivery{EventID: "e", Event: []byte("{}"), Scope: scopeOf(public.Viewer{Accounts: reach.Accounts})}
	_, err = k.queue.Claim(t.Context(), ops.WebhookClaim{New: []ops.WebhookDelivery{delivery}, Now: k.engine.now})
	must(t, err)
	return k
}

func (k *keyedWebhook) registry() *registry {
	r, err := readRegistry(k.t.Context(), k.engine, "green")
	must(k.t, err)
	return r
}

// expect does one round. A round that finds the webhook paused lasts until its timeout.
func (k *keyedWebhook) expect(when string, timeout time.Duration, requests int32, disabled bool) {
	k.t.Helper()
	ctx, cancel := context.WithTimeout(k.t.Context(), timeout)
	defer cancel()
	_, err := k.round(ctx, *k.webhook.Load())
	must(k.t, err)
	k.requests.Wait()
	if why := k.registry().find("hook").Disabled; k.received.Load() != requests || (why != "") != disabled {
		k.t.Errorf("%s: the receiver got %d requests, and the webhook is disabled for %q", when, k.received.Load(), why)
	}
}

func TestAWebhookNeedsAValidKeyOfItsCreator(t *testing.T) {
	const paused = 10 * time.Millisecond
	whole, limited := auth.Reach{WholeTenant: true}, auth.Reach{Accounts: []string{"MSISDN/1"}}
	for name, c := range map[string]struct{ own, other auth.Reach }{"all accounts": {whole, limited}, "some accounts": {limited, whole}} {
		t.Run(name, func(t *testing.T) {
			k := newKeyedWebhook(t, c.own)
			k.reach = auth.Reach{}
			k.expect("the key has expired", paused, 0, false)
			k.reach = c.other
			k.expect("the successor is of the other kind", paused, 0, false)
			k.reach = auth.Reach{Revoked: true}
			k.expect("the node's key file is older than the webhook", paused, 0, false)

			k.reach, k.outage = auth.Reach{}, errors.New("no leader")
			k.engine.now = k.engine.now.Add(2 * logRetention)
			must(t, k.pruneQueues(t.Context(), "green", []ops.WebhookQueue{k.queue}))
			k.expect("the keys cannot be read", paused, 0, false)

			k.reach, k.outage = c.own, nil
			k.expect("the key has a successor", time.Minute, 1, false)
			k.reach = auth.Reach{Revoked: true}
			k.expect("the key is revoked", time.Minute, 1, true)
		})
	}
}
