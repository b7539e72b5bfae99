package main

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"time"
)

// measurePendingRail compares how fast a payroll reaches a rail that responds pending with one that responds done. It then measures
// what the pending rows cost while they wait.
func measurePendingRail(ctx context.Context, b *bench) error {
	rows := b.size(b.rows)
	pending := fmt.Sprintf(`{"state":"pending","expectedBy":%q}`, time.Now().Add(12*time.Hour).Format(time.RFC3339))
	var idle result
	r, err := b.inTurns(
		func() (result, error) {
			return b.feedRail(ctx, rows, pending, func(s *payhub) (err error) {
				idle, err = s.costPerSecond(ctx, b.window(2*time.Minute))
				return err
			})
		},
		func() (result, error) {
			return b.feedRail(ctx, rows, `{"state":"done"}`, func(*payhub) error { return nil })
		},
	)
	if err != nil {
		return err
	}
	name, against := thousands(rows)+" pending rows", "instant"
	b.table.add(
		figure{name: name + ": sent", unit: "/s", value: r[0].perSecond, baseline: r[1].perSecond, against: against, target: ratioAtLeast(1)},
		figure{name: name + ": CPU per row", unit: "ms", value: r[0].cpu, baseline: r[1].cpu, against: against},
		figure{name: name + ": CPU while they wait", unit: "ms/s", value: idle.cpu},
		figure{name: name + ": log while they wait", unit: "KB/s", value: idle.logKB},
	)
	return nil
}

// feedRail uploads a payroll to a new hub, and measures it until an adapter that always gives one response has every row.
func (b *bench) feedRail(ctx context.Context, rows int, response string, afterwards func(*payhub) error) (result, error) {
	var sent atomic.Int64
	adapter := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/capabilities" {
			fmt.Fprint(w, `{"operations":["payout"],"idempotent":true}`)
			return
		}
		if r.Method == http.MethodPut {
			sent.Add(1)
		}
		fmt.Fprint(w, response)
	}))
	defer adapter.Close()
	const tenants = `[{id: greenbank, rails: [{id: bank, kind: http, url: %q}], routes: [{prefix: "2547", rails: [bank]}]}, bluebank]`
	s, err := b.startPayhub(ctx, "dev", "--hub.tenants", fmt.Sprintf(tenants, adapter.URL))
	if err != nil {
		return result{}, err
	}
	defer s.end()
	c := nodes{s}.newPayer(to("254708374149"))
	body, err := batchOf("payroll", rows, c.parties)
	if err != nil {
		return result{}, err
	}
	began, cpu := time.Now(), s.cpu()
	var created struct{ PollingPath string }
	if err := c.call(ctx, http.MethodPost, c.bases[0]+batchFiles, "payroll", string(body), &created); err != nil {
		return result{}, err
	}
	for seen, movedAt := int64(0), began; seen < int64(rows); {
		if err := pause(ctx, lookAgain); err != nil {
			return result{}, err
		}
		if now := sent.Load(); now > seen {
			seen, movedAt = now, time.Now()
		}
		if time.Since(movedAt) > time.Minute {
			return result{}, fmt.Errorf("only %d rows have reached the rail", seen)
		}
	}
	fed := result{perSecond: float64(rows) / time.Since(began).Seconds(), cpu: milliseconds(s.cpu()-cpu) / float64(rows)}
	return fed, afterwards(s)
}

// costPerSecond measures the CPU time and the log of a server for a window, once its exporters have had time to catch up.
func (s *payhub) costPerSecond(ctx context.Context, window time.Duration) (result, error) {
	const logBytes = "payhub_partition_batch_bytes_total"
	if err := pause(ctx, window/4); err != nil {
		return result{}, err
	}
	before, err := s.metrics(ctx)
	if err != nil {
		return result{}, err
	}
	cpu := s.cpu()
	if err := pause(ctx, window); err != nil {
		return result{}, err
	}
	cpu = s.cpu() - cpu
	after, err := s.metrics(ctx)
	return result{cpu: milliseconds(cpu) / window.Seconds(), logKB: (after[logBytes] - before[logBytes]) / 1024 / window.Seconds()}, err
}
