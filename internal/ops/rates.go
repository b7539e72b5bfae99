package ops

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
)

// What is counted per minute: payments that started, payments that ended by the state they ended in, and how long they took.
const (
	measureStarted = "started"
	measureEnded   = "ended "
	measureLatency = "took " // and the upper bound of a class, in ms
)

// minuteOf is the minute of a time in ms.
func minuteOf(ms int64) int64 { return ms / 60_000 }

// counted is one number of a minute.
type counted struct {
	minute  int64
	measure string
	// currency and part are set for a volume, whose measure is a state.
	currency string
	part     int
	// viewers is set for a number of tenant_volumes or tenant_rates.
	viewers
}

// counts gathers what one Apply counts.
type counts map[counted]int64

func countedAt(at int64, measure string) counted {
	return counted{minute: minuteOf(at), measure: measure}
}

func (c counts) add(at int64, measure string) { c[countedAt(at, measure)]++ }

// move counts one thing as something else.
func (c counts) move(at int64, from, to string) {
	c[countedAt(at, from)]--
	c.add(at, to)
}

// count adds to the numbers of a partition.
func (t *transaction) count(partition int32, all counts) {
	for _, k := range slices.SortedFunc(maps.Keys(all), func(a, b counted) int {
		return cmp.Or(cmp.Compare(a.minute, b.minute), cmp.Compare(a.measure, b.measure), cmp.Compare(a.currency, b.currency),
			cmp.Compare(a.part, b.part), cmp.Compare(a.tenant, b.tenant), cmp.Compare(a.payee, b.payee))
	}) {
		if k.viewers != (viewers{}) && k.part == 0 {
			addTenantRate(t, partition, k, all[k])
			continue
		}
		if k.viewers != (viewers{}) {
			addTenantVolume(t, partition, k, all[k])
			continue
		}
		if k.part != 0 {
			t.addVolume(partition, k, all[k])
			continue
		}
		t.execRow(`INSERT INTO rates (minute, partition, measure, count) VALUES (?, ?, ?, ?)
			ON CONFLICT (minute, partition, measure) DO UPDATE SET count = rates.count + excluded.count`, 3,
			k.minute, partition, k.measure, all[k])
		if all[k] <= 0 { // what was counted as something else leaves no row
			t.exec("DELETE FROM rates WHERE minute = ? AND partition = ? AND measure = ? AND count = 0", k.minute, partition, k.measure)
		}
	}
}

// latencyMeasure is the class of a duration in ms: four classes double it, so a percentile is at most a fifth too high.
func latencyMeasure(ms int64) string {
	class := 0.0
	if ms > 1 {
		class = math.Ceil(4*math.Log2(float64(ms)) - 1e-9)
	}
	return measureLatency + strconv.FormatInt(int64(math.Ceil(math.Exp2(class/4)-1e-9)), 10)
}

// latencyOf reads the class from the name of a measure.
func latencyOf(measure string) (ms int64, ok bool) {
	text, ok := strings.CutPrefix(measure, measureLatency)
	if !ok {
		return 0, false
	}
	ms, err := strconv.ParseInt(text, 10, 64)
	return ms, err == nil
}

// Latency tells how long payments took from start to end, in ms. Percentiles are upper bounds, at most a fifth too high.
type Latency struct {
	Count int64 `json:"count"`
	P50   int64 `json:"p50"`
	P90   int64 `json:"p90"`
	P99   int64 `json:"p99"`
}

// latencyFrom finds the percentiles of counts per class.
func latencyFrom(classes map[int64]int64) (l Latency) {
	for _, n := range classes {
		l.Count += n
	}
	var sum int64
	for _, ms := range slices.Sorted(maps.Keys(classes)) {
		sum += classes[ms]
		for _, p := range []struct {
			share int64
			into  *int64
		}{{50, &l.P50}, {90, &l.P90}, {99, &l.P99}} {
			if *p.into == 0 && sum*100 >= l.Count*p.share {
				*p.into = ms
			}
		}
	}
	return l
}
