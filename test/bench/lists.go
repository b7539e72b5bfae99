package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/payhub/payhub/internal/sim/chaos/bank"
	"github.com/payhub/payhub/test/kafka"
)

// listPoll is how often lists are asked for a payment.
const listPoll = 20 * time.Millisecond

// measureLists pays at a steady rate, and looks how far lists are behind: filled by the engine, and through a real Kafka on the same machine.
func measureLists(ctx context.Context, b *bench) error {
	broker, err := kafka.Start(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = broker.Stop() }() // a folder that stays is a temporary one
	exporter := fmt.Sprintf(`[{kind: kafka, brokers: ["%s"], mask: true, filter: {include: [usual, job_batch, journal]}}]`, broker.Address)
	for _, source := range []struct {
		name     string
		settings []string
	}{
		{"the engine", nil},
		{"Kafka", []string{"--operations.source", "kafka", "--exporters", exporter}},
	} {
		s, err := b.startPayhub(ctx, append([]string{"dev"}, source.settings...)...)
		if err != nil {
			return err
		}
		behind, err := b.listsBehind(ctx, s)
		s.end()
		if err != nil {
			return fmt.Errorf("lists filled by %s: %w", source.name, err)
		}
		name := fmt.Sprintf("a COMMITTED payment until lists show it at %d/s, filled by %s", steadyRate, source.name)
		b.table.add(
			figure{name: name + ", p50", unit: "ms", value: milliseconds(behind[len(behind)/2])},
			figure{name: name + ", longest", unit: "ms", value: milliseconds(behind[len(behind)-1]), target: atMost(lagLimit * 1000)},
		)
	}
	return nil
}

// listsBehind makes payments at the steady rate and, one after the other, a few more: it gives how long those were COMMITTED before a list
// had them so, the shortest time first.
func (b *bench) listsBehind(ctx context.Context, s *payhub) (behind []time.Duration, err error) {
	if b.profile {
		go s.keepProfile("lists", b.window(20*time.Second))
	}
	c, paid := nodes{s}.newPayer(to(bank.PayeePhone)), make(chan error, 1)
	w := work{rate: steadyRate, warm: 2 * time.Second, window: b.window(20 * time.Second)}
	from := time.Now().Add(w.warm)
	go func() {
		_, err := callAtARate(ctx, w, c.next(ctx))
		paid <- err
	}()
	for i := 0; ; i++ {
		select {
		case err := <-paid:
			if err == nil && len(behind) == 0 {
				err = errors.New("no payment was listed")
			}
			slices.Sort(behind)
			b.say("%d payments were looked up in lists; %s", len(behind), machine())
			return behind, err
		default:
		}
		id := fmt.Sprintf("listed-%d", i)
		if err := c.one(ctx, 0, id); err != nil {
			return nil, errors.Join(err, <-paid)
		}
		committed := time.Now()
		if err := c.listed(ctx, id); err != nil {
			return nil, errors.Join(err, <-paid)
		}
		if committed.After(from) {
			behind = append(behind, time.Since(committed))
		}
	}
}

// listed waits until a list has a payment as COMMITTED.
func (c *payer) listed(ctx context.Context, id string) error {
	for {
		var list struct{ Items []struct{} }
		if err := c.call(ctx, http.MethodGet, c.bases[0]+"/api/v1/transfers?state=COMMITTED&clientCorrelationId="+id, id, "", &list); err != nil || len(list.Items) > 0 {
			return err
		}
		if err := pause(ctx, listPoll); err != nil {
			return err
		}
	}
}
