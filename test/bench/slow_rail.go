package main

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"time"
)

const (
	railLatency  = 200 * time.Millisecond
	slowRailRows = 2000
	// singlePayee gets the single payments. No row of a batch has that number.
	singlePayee = "254799999999"
)

// measureSlowRail compares a payroll to a slow rail on the three nodes of `payhub init`, while one caller pays through the same rail.
func measureSlowRail(ctx context.Context, b *bench) error {
	rail := &slowRail{}
	adapter := httptest.NewServer(rail)
	defer adapter.Close()
	now, released, err := installBoth(ctx, b, withPayoutRail(adapter.URL))
	if err != nil {
		return err
	}
	defer now.end()
	defer released.end()
	r, err := b.inTurns(
		func() (result, error) { return rail.payroll(ctx, now) },
		func() (result, error) { return rail.payroll(ctx, released) },
	)
	if err != nil {
		return err
	}
	b.table.add(
		figure{name: "slow rail: rows", unit: "/s", value: r[0].perSecond, baseline: r[1].perSecond, against: "release", target: ratioAtLeast(3)},
	)
	b.table.add(latencies("slow rail: a single payment beside the batch", r[0], r[1], "release", target{})...)
	return nil
}

// withPayoutRail routes Kenyan numbers to an adapter.
func withPayoutRail(url string) setup {
	rails := fmt.Sprintf("rails: [{id: bank, kind: http, url: %q}]", url)
	return setup{edit: withTenantSettings(rails, `routes: [{prefix: "2547", rails: [bank]}]`)}
}

const payoutCapabilities = `{"operations":["payout"],"idempotent":true}`

// slowRail is an adapter that pays every payout after railLatency.
type slowRail struct {
	rows     arrivals
	payrolls int
}

func (s *slowRail) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.URL.Path == "/capabilities" {
		fmt.Fprint(w, payoutCapabilities)
		return
	}
	body, err := io.ReadAll(r.Body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	if r.Method == http.MethodPut && !bytes.Contains(body, []byte(singlePayee)) {
		s.rows.add(r.URL.Path)
	}
	time.Sleep(railLatency)
	fmt.Fprint(w, `{"state":"done"}`)
}

// payroll returns the rate at which a batch's rows reach the rail, and the latency of the single payments that are made meanwhile.
func (s *slowRail) payroll(ctx context.Context, hub *installation) (result, error) {
	s.rows.reset()
	s.payrolls++
	id, rows := fmt.Sprint("payroll-", s.payrolls), hub.bench.size(slowRailRows)
	// Each payroll has other payees, because the hub holds a batch that repeats an earlier one.
	body, err := batchOf(id, rows, func(row int) (string, string) { return phone(0, 0), fmt.Sprintf("2547%02d%06d", s.payrolls, row) })
	if err != nil {
		return result{}, err
	}
	c := hub.newPayer(func(int) (string, string) { return phone(0, 1), singlePayee })
	if err := c.call(ctx, http.MethodPost, c.bases[0]+batchFiles, id, string(body), &struct{}{}); err != nil {
		return result{}, err
	}
	defer hub.nodes[0].profile(ctx, "slow-rail", work{warm: 2 * time.Second, window: 8 * time.Second})()
	var singles []time.Duration
	for deadline := time.Now().Add(5 * time.Minute); len(s.rows.soFar()) < rows && time.Now().Before(deadline); {
		began := time.Now()
		if err := c.next(ctx)(0, 0); err != nil {
			return result{}, err
		}
		singles = append(singles, time.Since(began))
	}
	if len(singles) == 0 {
		return result{}, fmt.Errorf("the %d rows were paid before the first single payment", rows)
	}
	r := resultOf(singles, 0, time.Second)
	// A batch widens on each node by itself, which takes its first thousand rows.
	if r.perSecond, err = s.rows.await(ctx, rows/2, rows); err != nil {
		return result{}, err
	}
	hub.bench.say("slow rail: %d rows, %.0f/s; %d single payments, p50 %.0f ms; %s", rows, r.perSecond, len(singles), r.p50, machine())
	return r, pause(ctx, 2*time.Second) // The last rows end before the other hub's turn.
}
