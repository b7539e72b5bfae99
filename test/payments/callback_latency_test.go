//go:build integration || slow

package payments_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/test/payments/dev"
)

// BenchmarkCallbackLatency measures the time from a payment's change to its callback's arrival. It first finds how many payments with
// callbacks the binary completes in a second, and then sends half as many.
func BenchmarkCallbackLatency(b *testing.B) {
	const payments, clients = 1500, 16
	p, latencies := dev.Start(b, ""), make(chan time.Duration, payments)
	receiver := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var status struct{ CompletedTimestamp time.Time }
		if err := json.NewDecoder(r.Body).Decode(&status); err != nil {
			b.Error(err)
		}
		latencies <- time.Since(status.CompletedTimestamp)
	}))
	defer receiver.Close()
	var ids atomic.Int64
	run := func(interval time.Duration) (sorted []time.Duration, took time.Duration) {
		began := time.Now()
		var sending sync.WaitGroup
		for client := range clients {
			sending.Go(func() {
				for n := client; n < payments; n += clients {
					time.Sleep(time.Until(began.Add(time.Duration(n) * interval)))
					p.Insist(fmt.Sprint("payment-", ids.Add(1)), dev.TransferBody("0.01", "USD"), "X-CallbackURL: "+receiver.URL)
				}
			})
		}
		sending.Wait()
		for range payments {
			sorted = append(sorted, testkit.Receive(b, "a callback", latencies))
		}
		slices.Sort(sorted)
		return sorted, time.Since(began)
	}
	_, atCapacity := run(0)
	for b.Loop() {
		sorted, took := run(2 * atCapacity / payments)
		b.ReportMetric(payments/took.Seconds(), "payments/s")
		b.ReportMetric(float64(sorted[payments/2].Milliseconds()), "p50-ms")
		b.ReportMetric(float64(sorted[payments*99/100].Milliseconds()), "p99-ms")
	}
}
