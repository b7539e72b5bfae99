package main

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/payhub/payhub/internal/sim/chaos/bank"
)

const (
	// overloadPayers are enough callers to make the hub shed load.
	overloadPayers = 1500
	// neighbourRate is how many payments a second another tenant makes meanwhile.
	neighbourRate = 5
)

// measureOverload compares the rate under overload with the capacity, and counts what the overload costs another tenant.
func measureOverload(ctx context.Context, b *bench) error {
	var made, shed int64
	run := func(name string, callers int) (result, error) {
		s, err := b.startPayhub(ctx, "dev", "--hub.tenants", "[{id: greenbank, defaultPayee: bluebank}, {id: bluebank, defaultPayee: greenbank}]")
		if err != nil {
			return result{}, err
		}
		defer s.end()
		w := b.paymentLoop(nodes{s})
		w.inFlight = callers
		neighbour := nodes{s}.newPayer(func(int) (string, string) { return bank.PayeePhone, bank.PayerPhone })
		neighbour.tenant = bank.PayeeTenant
		var paying sync.WaitGroup
		var neighbourErr error
		paying.Go(func() {
			_ = pause(ctx, w.warm) // until its account has received money; the loop checks the context
			_, neighbourErr = callAtARate(ctx, work{rate: neighbourRate, window: max(w.window, time.Second)}, neighbour.next(ctx))
		})
		r, err := nodes{s}.pay(ctx, name, w, to(bank.PayeePhone))
		paying.Wait()
		if callers == overloadPayers {
			made, shed = made+neighbour.made.Load(), shed+neighbour.shed.Load()
		}
		return r, errors.Join(err, neighbourErr)
	}
	r, err := b.inTurns(
		func() (result, error) { return run("overload", overloadPayers) },
		func() (result, error) { return run("capacity", payers) },
	)
	if err != nil {
		return err
	}
	b.table.add(keptFigures("local payment, 1,500 callers", r[0], r[1], "64 callers", 0.85)...)
	b.table.add(figure{
		name: "another tenant's requests: accepted", unit: "%", value: 100 * float64(made) / float64(made+shed), target: atLeast(100),
	})
	return nil
}
