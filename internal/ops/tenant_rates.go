package ops

import (
	"context"
	"slices"
	"time"
)

// The table tenant_rates has the starts and the latencies of the table rates, by the tenants that see their payments.

// firstTenantRate is the oldest minute that the table keeps. It allows for a node whose clock is behind.
func firstTenantRate() int64 { return minuteOf(time.Now().UnixMilli()) - 2*overviewMinutes }

// tenantRate adds a payment's row to its tenants' rates, or with the sign -1 takes it out.
func (c counts) tenantRate(seenBy viewers, p *storedPayment, sign int64) {
	if seenBy == (viewers{}) {
		seenBy.tenant = noTenant
	}
	c[counted{minute: minuteOf(p.startedAt), measure: measureStarted, viewers: seenBy}] += sign
	if p.endedAt > 0 {
		c[counted{minute: minuteOf(p.endedAt), measure: latencyMeasure(p.endedAt - p.startedAt), viewers: seenBy}] += sign
	}
}

func addTenantRate(t *transaction, partition int32, k counted, n int64) {
	const columns = "minute, partition, tenant, payee_tenant, measure"
	if n == 0 || k.minute < firstTenantRate() {
		return
	}
	key := []any{k.minute, partition, indexable(k.tenant, 3), indexable(k.payee, 3), k.measure}
	t.execRow("INSERT INTO tenant_rates ("+columns+", count) VALUES (?, ?, ?, ?, ?, ?) ON CONFLICT ("+columns+
		") DO UPDATE SET count = tenant_rates.count + excluded.count", len(key), append(slices.Clone(key), n)...)
	if n < 0 {
		t.exec("DELETE FROM tenant_rates WHERE ("+columns+") = (?, ?, ?, ?, ?) AND count = 0", key...)
	}
}

func (s *Store) forgetTenantRates(ctx context.Context) error {
	return s.updateAside(ctx, func(t *transaction) { t.exec("DELETE FROM tenant_rates WHERE minute < ?", firstTenantRate()) })
}

// tenantRates is [Store.rates] for some tenants.
func (s *Store) tenantRates(ctx context.Context, now int64, o *Overview) error {
	first, last := minuteOf(o.Minutes[0].At), minuteOf(now)
	complete, err := s.hasAllTenantRates(ctx, first, last)
	if err != nil {
		return err
	}
	read := s.readTenantRates
	if !complete {
		read = s.recountTenantRates
	}
	classes := map[int64]int64{}
	err = read(ctx, first, last, func(minute int64, measure string, n int64) {
		if ms, hasEnded := latencyOf(measure); hasEnded {
			o.Minutes[minute-first].Ended += n
			classes[ms] += n
		} else {
			o.Minutes[minute-first].Started += n
		}
	})
	if err != nil {
		return err
	}
	o.Latency = latencyFrom(classes)
	const day = 24 * 60
	end := (last/volumeMinutes + 1) * volumeMinutes
	return s.eachVolume(ctx, end-day, day, end, func(_ int64, _ string, k volumePart, value int64) {
		if k.part == partCount {
			o.Payments[string(k.state)] += value
		}
	})
}

// hasAllTenantRates reports false if an earlier release has counted a payment of some minutes, which it does in rates alone.
func (s *Store) hasAllTenantRates(ctx context.Context, first, last int64) (complete bool, err error) {
	const sum = "(SELECT coalesce(sum(count), 0) FROM "
	const within = " WHERE minute >= ? AND minute <= ? AND measure NOT LIKE '" + measureEnded + "%')"
	const query = "SELECT " + sum + "rates" + within + " = " + sum + "tenant_rates" + within
	err = s.one(forAllTenants(ctx), query, []any{first, last, first, last}, func(r row) error { return r.Scan(&complete) })
	return complete, err
}

func (s *Store) readTenantRates(ctx context.Context, first, last int64, visit func(minute int64, measure string, n int64)) error {
	const query = "SELECT minute, measure, CAST(sum(count) AS BIGINT) FROM tenant_rates WHERE minute >= ? AND minute <= ? GROUP BY 1, 2"
	return s.each(ctx, query, []any{first, last}, func(r row) error {
		var minute, n int64
		var measure string
		err := r.Scan(&minute, &measure, &n)
		if err == nil {
			visit(minute, measure, n)
		}
		return err
	})
}

// recountTenantRates is readTenantRates from the payments themselves.
func (s *Store) recountTenantRates(ctx context.Context, first, last int64, visit func(minute int64, measure string, n int64)) error {
	const query = "SELECT started_at, ended_at FROM " + changedSince + " WHERE kind = ?"
	counted := counts{}
	err := s.each(ctx, query, []any{first * 60_000, kindTransfer}, func(r row) error {
		var p storedPayment
		err := r.Scan(&p.startedAt, &p.endedAt)
		counted.tenantRate(viewers{}, &p, 1)
		return err
	})
	for k, n := range counted {
		if k.minute >= first && k.minute <= last {
			visit(k.minute, k.measure, n)
		}
	}
	return err
}
