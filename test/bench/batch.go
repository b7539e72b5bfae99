package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"github.com/payhub/payhub/internal/sim/chaos/bank"
)

// batchFiles is the route for files, which may have more rows than a batch of /v1.
const batchFiles = "/batchtransactions"

// measureBatch compares a payroll with the same one on the last release, each on a new hub.
func measureBatch(ctx context.Context, b *bench) error {
	rows := b.size(b.rows)
	now, released, err := b.againstRelease(ctx, func(b *bench) (result, error) {
		s, err := b.startPayhub(ctx, "dev")
		if err != nil {
			return result{}, err
		}
		defer s.end()
		defer s.profile(ctx, "batch", work{window: b.window(10 * time.Second)})()
		return b.payBatch(ctx, s, nodes{s}.newPayer(to(bank.PayeePhone)), "payroll", rows)
	})
	if err != nil {
		return err
	}
	name, against := "payroll of "+thousands(rows), "release"
	b.table.add(
		figure{name: name + ": rows", unit: "/s", value: now.perSecond, baseline: released.perSecond, against: against, target: ratioAtLeast(1)},
		figure{name: name + ": CPU per row", unit: "ms", value: now.cpu, baseline: released.cpu, against: against},
	)
	return nil
}

// payBatch uploads a batch and waits until all its rows are paid and exported.
func (b *bench) payBatch(ctx context.Context, s *payhub, c *payer, id string, rows int) (result, error) {
	body, err := batchOf(id, rows, c.parties)
	if err != nil {
		return result{}, err
	}
	return nodes{s}.exported(ctx, func() (result, error) {
		began, cpu := time.Now(), s.cpu()
		if err := c.payBatch(ctx, id, body, rows); err != nil {
			return result{}, err
		}
		b.say("a batch of %d took %v, in at most %.0f MB", rows, time.Since(began).Round(time.Second), s.status("VmHWM"))
		return result{perSecond: float64(rows) / time.Since(began).Seconds(), cpu: milliseconds(s.cpu()-cpu) / float64(rows)}, nil
	})
}

// payBatch uploads a file and waits until all its rows are paid.
func (c *payer) payBatch(ctx context.Context, id string, body []byte, rows int) error {
	var created struct{ PollingPath string }
	if err := c.call(ctx, http.MethodPost, c.bases[0]+batchFiles, id, string(body), &created); err != nil {
		return err
	}
	for {
		var summary struct {
			Status              string
			Successful, Ongoing int
		}
		if err := c.call(ctx, http.MethodGet, c.bases[0]+created.PollingPath, id, "", &summary); err != nil || summary.Successful == rows {
			return err
		}
		if summary.Ongoing == 0 || summary.Status == "HELD" {
			return fmt.Errorf("only %d rows were paid, and the batch is %s", summary.Successful, summary.Status)
		}
		if err := pause(ctx, 500*time.Millisecond); err != nil {
			return err
		}
	}
}

// batchOf returns a batch of payments of a cent, as JSON. Each row counts as a caller of its own.
func batchOf(id string, rows int, between parties) ([]byte, error) {
	party := func(phone string) []map[string]string { return []map[string]string{{"key": "msisdn", "value": phone}} }
	all := make([]map[string]any, rows)
	for i := range all {
		payer, payee := between(i)
		all[i] = map[string]any{
			"requestId": fmt.Sprint(id, "-", i), "debitParty": party(payer), "creditParty": party(payee),
			"amount": "0.01", "currency": "USD",
		}
	}
	return json.Marshal(all)
}
