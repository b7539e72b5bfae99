package ops

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// The measures of money share the table tenant_volumes with the states. moneyCounted counts the payments that the other two include.
// It falls short of the COMMITTED volume where an earlier release has written the store.
const (
	moneyIn      = "IN"
	moneyOut     = "OUT"
	moneyCounted = "COUNTED"
	// noTenant keeps a row out of every tenant's view. No id has a control character.
	noTenant = "\x1f"
)

// mostRecounted bounds the payments that one request decodes for the steps that an earlier release has written.
const mostRecounted = 5_000

// MoneyFlow is what has entered and left the tenants' account systems in a period. Each COMMITTED payment counts, for each tenant and
// currency, with the net of its postings there. In less Out is therefore the change of the sum of the accounts' balances.
type MoneyFlow struct {
	// From is the start of the first step, and Step the length of each in ms.
	From int64 `json:"from"`
	Step int64 `json:"step"`
	// Unknown lists the steps, counted from 0, whose figures the store cannot establish.
	Unknown    []int64        `json:"unknownSteps"`
	Currencies []CurrencyFlow `json:"currencies"`
}

// CurrencyFlow is the part of a MoneyFlow in one currency.
type CurrencyFlow struct {
	Currency string      `json:"currency"`
	In       MoneySeries `json:"in"`
	Out      MoneySeries `json:"out"`
}

// MoneySeries has a decimal amount for each step, oldest first. That of an unknown step is empty, and so is Total if there is one.
type MoneySeries struct {
	Total string   `json:"total,omitempty"`
	Steps []string `json:"steps"`
}

// money adds a COMMITTED payment to the money of its tenants, or with the sign -1 takes it out.
func (c counts) money(f *facts, row *storedPayment, sign int64) {
	if row.state != string(contract.Committed) {
		return
	}
	p := f.committedPayment(row.facts)
	minute := minuteOf(row.endedAt) / volumeMinutes * volumeMinutes
	c[counted{minute: minute, measure: moneyCounted, part: partCount, viewers: viewers{tenant: noTenant}}] += sign
	net := map[counted]int64{}
	for _, l := range p.Legs {
		if l.OnRail() || l.Tenant == "" {
			continue
		}
		key := counted{minute: minute, currency: string(l.Amount.Currency), viewers: viewers{tenant: l.Tenant}}
		if l.Side == payment.Credit {
			net[key] += l.Amount.Minor
		} else {
			net[key] -= l.Amount.Minor
		}
	}
	for key, minor := range net {
		key.measure = moneyIn
		if minor < 0 {
			key.measure, minor = moneyOut, -minor
		}
		key.part = partLow
		c[key] += sign * (minor % highUnit)
		key.part = partHigh
		c[key] += sign * (minor / highUnit)
	}
}

// moneyStep is one step of a MoneyFlow, for all tenants.
type moneyStep struct {
	parts              counts
	committed, counted int64
}

// ReadMoney returns the money of the context's tenants up to now. Its periods and steps are those of the volumes.
func (s *Store) ReadMoney(ctx context.Context, period string, now time.Time) (MoneyFlow, error) {
	// Whether a step is complete is known only for all tenants together, and a tenant's view lacks the payments that pay it only a fee.
	unlimited := context.WithValue(ctx, tenantsKey{}, nil)
	flow, steps, err := s.moneyStepsOf(unlimited, period, now)
	if err != nil {
		return MoneyFlow{}, err
	}
	flow.Unknown, flow.Currencies = []int64{}, []CurrencyFlow{}
	n := int64(len(steps))
	total, sums, budget := volumeSums{}, make([]volumeSums, n), int64(mostRecounted)
	for i := n - 1; i >= 0; i-- {
		at := &steps[i]
		if at.counted != at.committed && at.committed <= budget {
			budget -= at.committed
			if err := at.recount(unlimited, s, Period{flow.From + i*flow.Step, flow.From + (i+1)*flow.Step}); err != nil {
				return MoneyFlow{}, err
			}
		}
		if at.counted != at.committed {
			flow.Unknown = slices.Insert(flow.Unknown, 0, i)
			continue
		}
		sums[i] = volumeSums{}
		for k, value := range at.parts {
			if k.measure != moneyCounted && value != 0 && inScope(ctx, k.tenant) {
				part := volumePart{contract.State(k.measure), k.part}
				total.add(k.currency, part, value)
				sums[i].add(k.currency, part, value)
			}
		}
	}
	for _, currency := range slices.Sorted(maps.Keys(total)) {
		in, out := seriesOf(total, sums, currency, moneyIn), seriesOf(total, sums, currency, moneyOut)
		flow.Currencies = append(flow.Currencies, CurrencyFlow{currency, in, out})
	}
	return flow, nil
}

// moneyStepsOf returns the steps of a period, and a MoneyFlow that has only their start and length.
func (s *Store) moneyStepsOf(ctx context.Context, period string, now time.Time) (MoneyFlow, []moneyStep, error) {
	if period == shortPeriod {
		return s.shortMoneySteps(ctx, now)
	}
	first, step, n, err := stepsOfPeriod(period, now)
	if err != nil {
		return MoneyFlow{}, nil, err
	}
	steps, err := s.readMoneySteps(ctx, first, step, n)
	return MoneyFlow{From: first * 60_000, Step: step * 60_000}, steps, err
}

// readMoneySteps reads the sums and both counts in one statement, so that they are of the same moment.
func (s *Store) readMoneySteps(ctx context.Context, first, step, n int64) ([]moneyStep, error) {
	const query = `SELECT (minute - ?) / ?, tenant, currency, state, part, CAST(sum(value) AS BIGINT) FROM tenant_volumes
		WHERE minute >= ? AND minute < ? AND state IN ('` + moneyIn + `', '` + moneyOut + `', '` + moneyCounted + `') GROUP BY 1, 2, 3, 4, 5
		UNION ALL SELECT (minute - ?) / ?, '', '', state, part, CAST(sum(value) AS BIGINT) FROM volumes
		WHERE minute >= ? AND minute < ? AND state = 'COMMITTED' AND part = ? GROUP BY 1, 4, 5`
	steps := make([]moneyStep, n)
	for i := range steps {
		steps[i].parts = counts{}
	}
	bounds := []any{first, step, first, first + step*n}
	err := s.each(ctx, query, slices.Concat(bounds, bounds, []any{partCount}), func(r row) error {
		var i, value int64
		var k counted
		if err := r.Scan(&i, &k.tenant, &k.currency, &k.measure, &k.part, &value); err != nil {
			return err
		}
		switch k.measure {
		case string(contract.Committed):
			steps[i].committed = value
		case moneyCounted:
			steps[i].counted = value
		default:
			steps[i].parts[k] = value
		}
		return nil
	})
	return steps, err
}

// recount computes a step from its payments. The step stays incomplete if the retention has deleted some of them.
func (m *moneyStep) recount(ctx context.Context, s *Store, ended Period) error {
	// No index has the time of the end. A payment has last changed within a minute of its start, or is in the index payments_slow.
	const query = `SELECT ended_at, facts FROM payments WHERE instance_key IN (
		SELECT instance_key FROM payments WHERE changed_at >= ? AND changed_at < ?
		UNION SELECT instance_key FROM payments WHERE changed_at > started_at + 60000 AND changed_at >= ?)
		AND kind || state = '` + kindTransfer + `COMMITTED' AND ended_at >= ? AND ended_at < ?`
	m.parts, m.counted = counts{}, 0
	err := s.each(ctx, query, []any{ended.From, ended.To + slowMillis, ended.From, ended.From, ended.To}, func(r row) error {
		stored := storedPayment{state: string(contract.Committed)}
		if err := r.Scan(&stored.endedAt, &stored.facts); err != nil {
			return err
		}
		f := readFacts([]byte(stored.facts))
		m.parts.money(&f, &stored, 1)
		m.counted++
		return nil
	})
	m.committed = max(m.committed, m.counted) // More may have ended meanwhile.
	return err
}

// seriesOf formats one measure. The sums of an unknown step are nil.
func seriesOf(total volumeSums, steps []volumeSums, currency string, measure contract.State) MoneySeries {
	series := MoneySeries{Total: total.sum(currency, measure).Amount, Steps: make([]string, len(steps))}
	for i, sums := range steps {
		if sums == nil {
			series.Total = ""
			continue
		}
		series.Steps[i] = sums.sum(currency, measure).Amount
	}
	return series
}
