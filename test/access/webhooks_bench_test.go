//go:build integration || slow

package access

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/auth/guard"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// BenchmarkIdleWebhooks reports the CPU time of a payment without webhooks, and with those of 2,000 sellers that the payments do not
// concern. The payments come at a fixed rate, so the webhooks' periodic work counts too. Run it with -benchtime 1x.
func BenchmarkIdleWebhooks(b *testing.B) {
	const sellers, payments, interval = 2000, 1000, 10 * time.Millisecond
	h := start(b, newProvider(b), "--log.level", "warn")
	var keys []guard.Key
	newKey := func(name string, accounts ...string) string {
		limits := auth.Assignment{Role: auth.PaymentClient, Tenants: []string{"greenbank"}, Accounts: accounts}
		secret, key, err := guard.NewKey(name, limits, time.Now().Add(time.Hour))
		h.must(err)
		keys = append(keys, key)
		return "Bearer " + secret
	}
	platform, secrets := newKey("platform"), make([]string, sellers)
	for n := range secrets {
		secrets[n] = newKey(fmt.Sprint("seller-", n), fmt.Sprint("ACCOUNT_ID/seller-", n))
	}
	content, err := json.Marshal(keys)
	h.must(err)
	h.must(os.WriteFile(h.keyFile(), content, 0o600))
	sent := 0
	post := func(key, path, body string) response {
		sent++
		return h.send(http.DefaultClient, h.HTTP, "POST "+path, body, "Authorization", key, "Idempotency-Key", fmt.Sprint(sent))
	}
	testkit.Eventually(b, "the keys are loaded", func() bool { return post(platform, "/v1/payments", "{}").status == http.StatusBadRequest })
	cpuPerPayment := func(count int) float64 {
		before, pace := cpuTime(h), time.Tick(interval)
		var last response
		for range count {
			<-pace
			last = h.want(http.StatusCreated, post(platform, "/v1/payments", orderToBlue("0.01")))
		}
		var payment struct{ ID string }
		h.must(json.Unmarshal([]byte(last.body), &payment))
		testkit.Contains(b, payment.ID, func() string { // the list comes from the store, which the webhooks read
			return h.send(http.DefaultClient, h.HTTP, "GET /v1/payments?state=COMMITTED&limit=20", "", "Authorization", platform).body
		})
		return (cpuTime(h) - before).Seconds() * 1000 / float64(count)
	}
	cpuPerPayment(payments / 5)
	without := cpuPerPayment(payments)

	var calls atomic.Int32
	receiver := hubtest.NewServer(b, http.HandlerFunc(func(http.ResponseWriter, *http.Request) { calls.Add(1) }))
	for _, key := range secrets {
		h.want(http.StatusCreated, post(key, "/v1/webhooks", `{"url":"`+receiver.URL+`"}`))
	}
	cpuPerPayment(payments / 5)
	var with float64
	for b.Loop() {
		with = cpuPerPayment(payments)
	}
	if calls.Load() > 0 {
		b.Errorf("idle webhooks got %d events", calls.Load())
	}
	if with > 1.1*without {
		b.Errorf("idle webhooks raise a payment's CPU time from %.1f ms to %.1f ms, which is over 10 %%", without, with)
	}
	b.ReportMetric(without, "cpu-ms/payment-without")
	b.ReportMetric(with, "cpu-ms/payment-with")
	b.ReportMetric(with/without, "ratio")
}

func cpuTime(h *hub) time.Duration {
	var usage syscall.Rusage
	h.must(syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
