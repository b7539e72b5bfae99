package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"github.com/payhub/payhub/internal/chaos/bank"
)

// measureBatch compares a large batch with small ones before and after it, each on a new hub.
func measureBatch(ctx context.Context, b *bench) error {
	const small = 1000
	large := b.size(100_000)
	var r []result
	for _, rows := range []int{small, large, small} {
		one, err := b.payBatch(ctx, rows)
		if err != nil {
			return fmt.Errorf("a batch of %d: %w", rows, err)
		}
		r = append(r, one)
	}
	name, against, baseline := "batch of "+thousands(large), "batch of "+thousands(small), mean([]result{r[0], r[2]})
	b.table.add(
		figure{name: name + ": rows", unit: "/s", value: r[1].perSecond, baseline: baseline.perSecond, against: against},
		figure{name: name + ": CPU per row", unit: "ms", value: r[1].cpu, baseline: baseline.cpu, against: against, target: ratioAtMost(1.1)},
	)
	return nil
}

// payBatch uploads a batch and waits until all its rows are paid and exported.
func (b *bench) payBatch(ctx context.Context, rows int) (result, error) {
	s, err := b.startPayhub(ctx, "dev")
	if err != nil {
		return result{}, err
	}
	defer s.end()
	body, err := batchOf(rows)
	if err != nil {
		return result{}, err
	}
	c := nodes{s}.newPayer(to(bank.PayeePhone))
	return nodes{s}.exported(ctx, func() (result, error) {
		began, cpu := time.Now(), s.cpu()
		var created struct{ PollingPath string }
		if err := c.call(ctx, http.MethodPost, c.bases[0]+"/batchtransactions", "batch", string(body), &created); err != nil {
			return result{}, err
		}
		for {
			var summary struct{ Successful, Ongoing int }
			if err := c.call(ctx, http.MethodGet, c.bases[0]+created.PollingPath, "batch", "", &summary); err != nil {
				return result{}, err
			}
			if summary.Successful == rows {
				b.say("a batch of %d took %v, in at most %.0f MB", rows, time.Since(began).Round(time.Second), s.status("VmHWM"))
				return result{perSecond: float64(rows) / time.Since(began).Seconds(), cpu: milliseconds(s.cpu()-cpu) / float64(rows)}, nil
			}
			if summary.Ongoing == 0 {
				return result{}, fmt.Errorf("only %d rows were paid", summary.Successful)
			}
			if err := pause(ctx, 500*time.Millisecond); err != nil {
				return result{}, err
			}
		}
	})
}

// batchOf returns a batch of payments of a cent, as JSON.
func batchOf(rows int) ([]byte, error) {
	party := func(phone string) []map[string]string { return []map[string]string{{"key": "msisdn", "value": phone}} }
	all := make([]map[string]any, rows)
	for i := range all {
		all[i] = map[string]any{
			"requestId": fmt.Sprint("row-", i), "debitParty": party(bank.PayerPhone), "creditParty": party(bank.PayeePhone), "amount": "0.01", "currency": "USD",
		}
	}
	return json.Marshal(all)
}
