//go:build integration || slow

package payments_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// merchant is the payee's back end, with a webhook for committed payments.
type merchant struct {
	*dev.Process
	t        *testing.T
	webhook  struct{ ID, Secret string }
	request  string // that created it
	broken   atomic.Bool
	received chan posted
}

type posted struct {
	feedEvent
	header http.Header
	body   []byte
}

func (p posted) signedWith(secret string) bool {
	verifier, err := standardwebhooks.NewWebhook(secret)
	return err == nil && verifier.Verify(p.body, p.header) == nil
}

func (m *merchant) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	got := posted{header: r.Header}
	got.body, _ = io.ReadAll(r.Body) // a partial body is no JSON
	if json.Unmarshal(got.body, &got.feedEvent) != nil || m.broken.Load() {
		w.WriteHeader(http.StatusInternalServerError)
		return
	}
	m.received <- got
}

func startMerchant(t *testing.T, flags ...string) *merchant {
	m := &merchant{Process: dev.Start(t, "", flags...), t: t, received: make(chan posted, 100)}
	m.AwaitEnd(m.pay("before the webhook"))
	time.Sleep(time.Millisecond)
	m.request = fmt.Sprintf(`{"url":%q,"types":["payment.committed"]}`, hubtest.NewServer(t, m).URL)
	m.call("POST /v1/webhooks", "first", m.request, http.StatusCreated, &m.webhook)
	return m
}

// call sends a request, in whose route {id} stands for the webhook.
func (m *merchant) call(route, key, body string, status int, into any) {
	m.t.Helper()
	method, path, _ := strings.Cut(strings.Replace(route, "{id}", m.webhook.ID, 1), " ")
	a := m.Ask(method, path, body, "Platform-TenantId: "+dev.PayeeBank, "Idempotency-Key: "+key, "Content-Type: application/json")
	if a.Status != status || into != nil && json.Unmarshal([]byte(a.Body), into) != nil {
		m.t.Fatalf("%s %s: got %d %s, want %d", route, body, a.Status, a.Body, status)
	}
}

func (m *merchant) pay(key string) string { return m.Begin(key, dev.TransferBody("1.00", "USD")) }

func (m *merchant) expect(payment string) posted {
	m.t.Helper()
	got := testkit.Receive(m.t, "a webhook", m.received)
	signed := got.header.Get("Webhook-Id") == got.ID && got.signedWith(m.webhook.Secret)
	if got.Data.ID != payment || got.Type != "payment.committed" || !signed {
		m.t.Fatalf("for %s, got %v %s", payment, got.header, got.body)
	}
	return got
}

// awaitLog waits until the statuses of the attempts on a page of the delivery log print as want.
func (m *merchant) awaitLog(query, want string) (next string) {
	m.t.Helper()
	testkit.Contains(m.t, want, func() string {
		var page struct {
			Items []struct{ Attempts []struct{ Status int } }
			Next  string
		}
		m.call("GET /v1/webhooks/{id}/deliveries?"+query, "", "", http.StatusOK, &page)
		next = page.Next
		return fmt.Sprint(page.Items)
	})
	return next
}

func TestAWebhookIsRetriedThroughACrashAndResent(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		m := startMerchant(t)
		m.broken.Store(true)
		first := m.pay("first")
		m.awaitLog("state=pending", "[{[{500}]}]")
		m.broken.Store(false)
		m.Process = m.Again(syscall.SIGKILL)
		event := m.expect(first)
		m.awaitLog("state=succeeded", "[{[{500} {200}]}]")
		m.call("POST /v1/webhooks/{id}/deliveries/"+event.ID+"/resend", "", "", http.StatusAccepted, nil)
		if again := m.expect(first); string(again.body) != string(event.body) {
			t.Errorf("resent %s, want %s", again.body, event.body)
		}
		m.expect(m.pay("second"))
		next := m.awaitLog("limit=1", "[{[{200}]}]")
		m.awaitLog("limit=1&after="+next, "[{[{500} {200} {200}]}]")
	})
}

func TestAWebhookIsRotatedAndDeleted(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		m := startMerchant(t)
		old := m.webhook
		if m.call("POST /v1/webhooks", "first", m.request, http.StatusCreated, &m.webhook); m.webhook != old {
			t.Error("a repeated request has made another webhook")
		}
		for range 2 {
			m.call("POST /v1/webhooks/{id}/rotate", "rotation", `{"overlapSeconds":5}`, http.StatusOK, &m.webhook)
		}
		if m.webhook == old || !m.expect(m.pay("during")).signedWith(old.Secret) {
			t.Error("two secrets do not sign during the overlap")
		}
		time.Sleep(5 * time.Second)
		if m.expect(m.pay("after")).signedWith(old.Secret) {
			t.Error("the old secret signs after the overlap")
		}
		m.call("POST /v1/webhooks/{id}/rotate", "next-rotation", "", http.StatusOK, &m.webhook)
		latest := m.webhook
		m.call("POST /v1/webhooks/{id}/rotate", "rotation", `{"overlapSeconds":5}`, http.StatusOK, &m.webhook)
		if m.webhook != latest {
			t.Error("the repeat of an earlier rotation has replaced the secret")
		}
		for _, c := range []struct {
			route, key, body string
			status           int
		}{
			{"POST /v1/webhooks", "first", strings.Replace(m.request, "committed", "aborted", 1), http.StatusConflict},
			{"POST /v1/webhooks", "second", strings.Replace(m.request, "committed", "paid", 1), http.StatusBadRequest},
			{"POST /v1/webhooks", "second", strings.Replace(m.request, "://", "://user@", 1), http.StatusBadRequest},
			{"POST /v1/webhooks", "", m.request, http.StatusBadRequest},
			{"POST /v1/webhooks/{id}/deliveries/unknown/resend", "", "", http.StatusNotFound},
			{"GET /v1/webhooks/{id}/deliveries?after=x", "", "", http.StatusBadRequest},
			{"GET /v1/events?after=x", "", "", http.StatusBadRequest},
			{"GET /v1/events?since=yesterday", "", "", http.StatusBadRequest},
			{"DELETE /v1/webhooks/{id}", "", "", http.StatusNoContent},
			{"GET /v1/webhooks/{id}/deliveries", "", "", http.StatusNotFound},
		} {
			m.call(c.route, c.key, c.body, c.status, nil)
		}
		m.AwaitEnd(m.pay("deleted"))
		time.Sleep(2 * time.Second)
		if len(m.received) > 0 || strings.Contains(m.Log(), "whsec_") {
			t.Error("a deleted webhook was called, or a secret was logged")
		}
	})
}

func TestARecoveryBringsBackTheChangesOfWebhooks(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		d := &disaster{t: t, backups: t.TempDir()}
		m := startMerchant(t, "--backup.store", d.backups)
		d.backUp(m.Process)
		m.call("DELETE /v1/webhooks/{id}", "", "", http.StatusNoContent, nil)
		m.call("POST /v1/webhooks", "second", m.request, http.StatusCreated, &m.webhook)
		m.call("POST /v1/webhooks/{id}/rotate", "rotation", "", http.StatusOK, &m.webhook)
		lost := m.pay("lost")
		m.expect(lost)
		var page struct{ Next string }
		m.call("GET /v1/events", "", "", http.StatusOK, &page)

		m.Process = d.restore(m.Process)
		time.Sleep(time.Second)
		m.call("GET /v1/events?after="+page.Next, "", "", http.StatusGone, nil)
		d.recover(m.Process, 0)
		for missing := map[string]bool{lost: true, m.pay("after the recovery"): true}; len(missing) > 0; {
			got := testkit.Receive(t, "a webhook", m.received)
			if !missing[got.Data.ID] || !got.signedWith(m.webhook.Secret) {
				t.Fatalf("got %s", got.body)
			}
			delete(missing, got.Data.ID)
		}
		if time.Sleep(time.Second); len(m.received) > 0 {
			t.Error("the deleted webhook was called")
		}
	})
}

func TestWebhooksOutliveTheCompactionOfTheirRegister(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		d := &disaster{t: t, backups: t.TempDir()}
		m := startMerchant(t, "--backup.store", d.backups)
		var deleted, busy struct{ ID, Secret string }
		m.call("POST /v1/webhooks", "deleted", m.request, http.StatusCreated, &deleted)
		m.call("POST /v1/webhooks", "busy", strings.Replace(m.request, "committed", "aborted", 1), http.StatusCreated, &busy)
		d.backUp(m.Process)
		time.Sleep(time.Second) // the recovery orders changes by time, and the fake clock stands still between requests
		m.call("DELETE /v1/webhooks/"+deleted.ID, "", "", http.StatusNoContent, nil)
		rotate, rotations := "POST /v1/webhooks/"+busy.ID+"/rotate", testkit.Scale(250, 2100)
		for n := range rotations {
			m.call(rotate, fmt.Sprint(n), "", http.StatusOK, &busy)
		}
		expectUnchanged := func(repeated int) {
			latest := busy
			m.call(rotate, fmt.Sprint(repeated), "", http.StatusOK, &busy)
			var list struct{ Items []struct{ ID string } }
			m.call("GET /v1/webhooks", "", "", http.StatusOK, &list)
			if want := fmt.Sprintf("[{%s} {%s}]", m.webhook.ID, busy.ID); busy != latest || fmt.Sprint(list.Items) != want {
				t.Errorf("the secret has changed, or the webhooks are %v and not %s", list.Items, want)
			}
		}
		expectUnchanged(rotations - 90)
		m.expect(m.pay("after the compaction"))
		m.Process = d.restore(m.Process)
		d.recover(m.Process, 0)
		expectUnchanged(rotations - 1)
	})
}

func TestAWebhookThatReceivesNothingIsReported(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		m := startMerchant(t)
		get := func(path string) func() string {
			return func() string { return m.Ask(http.MethodGet, path, "", "Platform-TenantId: "+dev.PayeeBank).Body }
		}
		m.broken.Store(true)
		payment := m.pay("undelivered")
		m.awaitLog("state=pending", "[{[{500}]}]")
		testkit.Contains(t, `"state":"active"`, get("/api/v1/webhooks"))
		time.Sleep(5 * time.Minute)
		testkit.Contains(t, `"state":"failing"`, get("/api/v1/webhooks"))
		testkit.Contains(t, "has not accepted an event", get("/v1/webhooks"))
		testkit.Contains(t, `"disable-webhook"`, get("/api/v1/work/items?kind=webhooks"))

		m.broken.Store(false)
		var log struct{ Items []struct{ ID string } }
		m.call("GET /v1/webhooks/{id}/deliveries", "", "", http.StatusOK, &log)
		m.call("POST /v1/webhooks/{id}/deliveries/"+log.Items[0].ID+"/resend", "", "", http.StatusAccepted, nil)
		m.expect(payment)
		testkit.Contains(t, `"state":"active"`, get("/api/v1/webhooks"))
		testkit.Contains(t, `"items":[]`, get("/api/v1/work/items?kind=webhooks"))
	})
}
