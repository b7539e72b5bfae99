package ops

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/cockroachdb/apd/v3"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// volumeMinutes is the resolution at which volumes are stored.
const volumeMinutes = 5

// The parts of a volume. Minor units are split at highUnit, so that no sum overflows a column and stops the exporter.
const (
	partCount = iota + 1
	partLow
	partHigh

	highUnit = 1_000_000_000
)

// volume adds a payment that ended in a final state to the volumes, or with the sign -1 takes it out. An unreadable amount counts as none.
func (c counts) volume(endedAt int64, amount contract.Amount, state string, sign int64) {
	if !contract.State(state).Final() {
		return
	}
	a, _ := money.Parse(plainAmount(amount.Value), amount.Currency)
	key := counted{minute: minuteOf(endedAt) / volumeMinutes * volumeMinutes, measure: state, currency: string(a.Currency)}
	for i, value := range []int64{1, a.Minor % highUnit, a.Minor / highUnit} {
		if key.part = partCount + i; value != 0 {
			c[key] += sign * value
		}
	}
}

func (t *transaction) addVolume(partition int32, k counted, value int64) {
	key := []any{k.minute, partition, k.currency, k.measure, k.part}
	t.execRow(`INSERT INTO volumes (minute, partition, currency, state, part, value) VALUES (?, ?, ?, ?, ?, ?)
		ON CONFLICT (minute, partition, currency, state, part) DO UPDATE SET value = volumes.value + excluded.value`,
		len(key), append(slices.Clone(key), value)...)
	if value <= 0 { // less than nothing is left of a payment that ended before the table existed
		t.exec("DELETE FROM volumes WHERE minute = ? AND partition = ? AND currency = ? AND state = ? AND part = ? AND value <= 0", key...)
	}
}

// Volumes are the payments that ended in a period, in total and step by step.
type Volumes struct {
	// Period is its name, and Step the length of each point in ms.
	Period string `json:"period"`
	Step   int64  `json:"step"`
	Total  Volume `json:"total"`
	// Points are oldest first. The last one has not ended.
	Points []Volume `json:"points"`
}

// Volume sums up the payments that ended from a time on.
type Volume struct {
	At        int64 `json:"at"`
	Committed int64 `json:"committed"`
	Aborted   int64 `json:"aborted"`
	// SuccessRate is Committed / (Committed + Aborted), rounded down to four decimals. It is absent without payments.
	SuccessRate json.Number      `json:"successRate,omitempty"`
	Currencies  []CurrencyVolume `json:"currencies"`
}

// CurrencyVolume is the part of a Volume in one currency.
type CurrencyVolume struct {
	Currency  string `json:"currency"`
	Committed Sum    `json:"committed"`
	Aborted   Sum    `json:"aborted"`
}

// volumePeriods are the periods that can be selected: the minutes of a step, and the number of steps.
var volumePeriods = map[string]struct{ step, points int64 }{"1h": {5, 12}, "24h": {60, 24}, "7d": {6 * 60, 28}, "30d": {24 * 60, 30}}

// longestVolumePeriod is how long volumes are kept at least.
const longestVolumePeriod = 30 * 24 * time.Hour

// Volumes returns the volumes of the period 5m, 1h, 24h, 7d or 30d up to now. Steps begin at multiples of their length in UTC.
func (s *Store) Volumes(ctx context.Context, period string, now time.Time) (Volumes, error) {
	if period == shortPeriod {
		return s.shortVolumes(ctx, now)
	}
	first, step, n, err := stepsOfPeriod(period, now)
	if err != nil {
		return Volumes{}, err
	}
	total, points := volumeSums{}, make([]volumeSums, n)
	for i := range points {
		points[i] = volumeSums{}
	}
	err = s.eachVolume(ctx, first, step, first+step*n, func(point int64, currency string, k volumePart, value int64) {
		total.add(currency, k, value)
		points[point].add(currency, k, value)
	})
	v := Volumes{Period: period, Step: step * 60_000, Total: total.volume(first * 60_000)}
	for i, sums := range points {
		v.Points = append(v.Points, sums.volume(v.Total.At+int64(i)*v.Step))
	}
	return v, err
}

// stepsOfPeriod returns the first minute of a period, the minutes of each of its steps, and their number.
func stepsOfPeriod(period string, now time.Time) (first, step, n int64, err error) {
	p, ok := volumePeriods[period]
	if !ok {
		return 0, 0, 0, fmt.Errorf("%w: the period is 5m, 1h, 24h, 7d or 30d, not %q", ErrFilter, period)
	}
	return (minuteOf(now.UnixMilli())/p.step - p.points + 1) * p.step, p.step, p.points, nil
}

// eachVolume visits the parts of the volumes from one minute to before another, with the number of their step.
func (s *Store) eachVolume(ctx context.Context, from, step, to int64, visit func(point int64, currency string, k volumePart, value int64)) error {
	table, start := "volumes", from
	if _, limited := tenantsOf(ctx); limited {
		earlier, counted, err := s.uncountedVolumes(ctx, from, to)
		if err != nil {
			return err
		}
		for k, value := range earlier {
			visit((k.minute-from)/step, k.currency, volumePart{contract.State(k.measure), k.part}, value)
		}
		table, start = "tenant_volumes", counted
	}
	return s.each(ctx, "SELECT (minute - ?) / ?, currency, state, part, CAST(sum(value) AS BIGINT) FROM "+table+
		" WHERE minute >= ? AND minute < ? AND state IN ('COMMITTED', 'ABORTED') GROUP BY 1, 2, 3, 4",
		[]any{from, step, start, to}, func(r row) error {
			var point, value int64
			var currency string
			var k volumePart
			if err := r.Scan(&point, &currency, &k.state, &k.part, &value); err != nil {
				return err
			}
			visit(point, currency, k, value)
			return nil
		})
}

type volumePart struct {
	state contract.State
	part  int
}

// volumeSums are the parts of a volume by currency.
type volumeSums map[string]map[volumePart]int64

func (s volumeSums) add(currency string, k volumePart, value int64) {
	if s[currency] == nil {
		s[currency] = map[volumePart]int64{}
	}
	s[currency][k] += value
}

func (s volumeSums) sum(currency string, state contract.State) Sum {
	parts := s[currency]
	minor := apd.NewBigInt(parts[volumePart{state, partHigh}])
	minor.Add(minor.Mul(minor, apd.NewBigInt(highUnit)), apd.NewBigInt(parts[volumePart{state, partLow}]))
	scale, _ := money.Currency(currency).Scale()
	return Sum{Count: parts[volumePart{state, partCount}], Amount: apd.NewWithBigInt(minor, int32(-scale)).Text('f')}
}

func (s volumeSums) volume(at int64) Volume {
	v := Volume{At: at, Currencies: []CurrencyVolume{}}
	for _, currency := range slices.Sorted(maps.Keys(s)) {
		c := CurrencyVolume{currency, s.sum(currency, contract.Committed), s.sum(currency, contract.Aborted)}
		v.Committed, v.Aborted = v.Committed+c.Committed.Count, v.Aborted+c.Aborted.Count
		if currency != "" {
			v.Currencies = append(v.Currencies, c)
		}
	}
	if ended := v.Committed + v.Aborted; ended > 0 {
		v.SuccessRate = json.Number(apd.New(v.Committed*10_000/ended, -4).Text('f'))
	}
	return v
}
