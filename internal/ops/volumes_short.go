package ops

import (
	"context"
	"fmt"
	"time"

	"github.com/payhub/payhub/flows/contract"
)

// The period of the last minutes has shorter steps than the stored sums, so it is counted from the payments. It is for a new hub, all of
// whose payments would be one step of the next period.
const (
	shortPeriod = "5m"
	shortStep   = 5_000
	shortSteps  = 60
)

// shortCounts returns the start of that period, and what count has added for the payments that ended in each of its steps.
func (s *Store) shortCounts(ctx context.Context, now time.Time, count func(counts, *facts, *storedPayment)) (int64, []counts, error) {
	const query = `SELECT ended_at, state, facts FROM payments WHERE changed_at >= ? AND ended_at >= ? AND ended_at < ?
		AND kind || state IN ('` + kindTransfer + `COMMITTED', '` + kindTransfer + `ABORTED') LIMIT ?`
	from, steps, read := (now.UnixMilli()/shortStep-shortSteps+1)*shortStep, make([]counts, shortSteps), 0
	for i := range steps {
		steps[i] = counts{}
	}
	err := s.each(ctx, query, []any{from, from, from + shortStep*shortSteps, mostRecounted + 1}, func(r row) error {
		var stored storedPayment
		if err := r.Scan(&stored.endedAt, &stored.state, &stored.facts); err != nil {
			return err
		}
		if read++; read > mostRecounted {
			return fmt.Errorf("%w: the period %s has more than %d payments; use 1h", ErrFilter, shortPeriod, mostRecounted)
		}
		f := readFacts([]byte(stored.facts))
		count(steps[(stored.endedAt-from)/shortStep], &f, &stored)
		return nil
	})
	return from, steps, err
}

func (s *Store) shortVolumes(ctx context.Context, now time.Time) (Volumes, error) {
	from, steps, err := s.shortCounts(ctx, now, func(c counts, f *facts, p *storedPayment) { c.volume(p.endedAt, f.Amount, p.state, 1) })
	v, total := Volumes{Period: shortPeriod, Step: shortStep}, volumeSums{}
	for i, parts := range steps {
		sums := volumeSums{}
		for k, value := range parts {
			part := volumePart{contract.State(k.measure), k.part}
			total.add(k.currency, part, value)
			sums.add(k.currency, part, value)
		}
		v.Points = append(v.Points, sums.volume(from+int64(i)*shortStep))
	}
	v.Total = total.volume(from)
	return v, err
}

func (s *Store) shortMoneySteps(ctx context.Context, now time.Time) (MoneyFlow, []moneyStep, error) {
	from, parts, err := s.shortCounts(ctx, now, func(c counts, f *facts, p *storedPayment) { c.money(f, p, 1) })
	steps := make([]moneyStep, len(parts))
	for i := range steps {
		steps[i].parts = parts[i]
	}
	return MoneyFlow{From: from, Step: shortStep}, steps, err
}
