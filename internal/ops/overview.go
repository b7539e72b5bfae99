package ops

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/payhub/payhub/flows/contract"
)

// Overview is how things are at a glance.
type Overview struct {
	// Payments counts payments by state: those that are not settled as they are now, COMMITTED and ABORTED of the last 24 hours.
	Payments map[string]int64 `json:"payments"`
	// Minutes are the last 60 minutes, oldest first; the last one has not ended.
	Minutes []Minute `json:"minutes"`
	// Latency is that of payments that ended within these minutes.
	Latency Latency `json:"latency"`
	// OldestWaiting is the payment that has been running for longest; nil without any.
	OldestWaiting *Transfer `json:"oldestWaiting,omitempty"`
	OpenIncidents int64     `json:"openIncidents"`
	// OpenOrphans counts messages from outside that wait for a person.
	OpenOrphans int64 `json:"openOrphans"`
	// OpenMessages counts those of them that are no reconciliation breaks, and OpenBreaks all open breaks.
	OpenMessages int64               `json:"openMessages"`
	OpenBreaks   int64               `json:"openBreaks"`
	Partitions   []PartitionProgress `json:"partitions"`
}

// Minute counts payments that started and ended in a minute.
type Minute struct {
	At      int64 `json:"at"` // its start, ms since the epoch
	Started int64 `json:"started"`
	Ended   int64 `json:"ended"`
}

// PartitionProgress tells how far the store is in a partition.
type PartitionProgress struct {
	Partition int32 `json:"partition"`
	Progress
	// WrittenAt is when the last records were written here; Lag is how old the last of them was then, in ms.
	WrittenAt int64 `json:"writtenAt"`
	Lag       int64 `json:"lag"`
}

// overviewMinutes is how many minutes an overview shows.
const overviewMinutes = 60

// Overview reads how things are.
func (s *Store) Overview(ctx context.Context, now time.Time) (Overview, error) {
	partitions, err := s.Partitions(ctx)
	o := Overview{Payments: map[string]int64{}, Partitions: partitions}
	for _, state := range transferStates {
		o.Payments[string(state)] = 0
	}
	return o, errors.Join(
		err, s.unsettled(ctx, &o), s.rates(ctx, now.UnixMilli(), &o),
		s.one(ctx, `SELECT (SELECT count(*) FROM incidents WHERE resolved_at = 0), (SELECT count(*) FROM inbound WHERE open = 1),
			(SELECT count(*) FROM inbound WHERE open = 1 AND source <> ?), (SELECT count(*) FROM break_cases WHERE state = 'OPEN')`,
			[]any{BreakSource}, func(r row) error { return r.Scan(&o.OpenIncidents, &o.OpenOrphans, &o.OpenMessages, &o.OpenBreaks) }),
	)
}

// unsettled counts payments that are not over, and finds the oldest.
func (s *Store) unsettled(ctx context.Context, o *Overview) error {
	// With parameters, PostgreSQL's cached plan would not know that these states are rare. "+ 0" rules out a walk in the order of time.
	const open = " FROM payments WHERE kind = 'TRANSFER' AND state IN ('RECEIVED', 'RESERVED', 'IN_DOUBT')"
	err := s.each(ctx, "SELECT state, count(*)"+open+" GROUP BY state", nil, func(r row) error {
		var state string
		var n int64
		err := r.Scan(&state, &n)
		o.Payments[state] = n
		return err
	})
	const first = " FROM payments WHERE instance_key = (SELECT instance_key" + open + " ORDER BY started_at + 0, instance_key LIMIT 1)"
	oldest := s.one(ctx, "SELECT "+transferList.columns+first, nil, func(r row) error {
		o.OldestWaiting = &Transfer{}
		err := transferList.scan(r, o.OldestWaiting)
		o.OldestWaiting.narrow(ctx)
		return err
	})
	if errors.Is(oldest, ErrNotFound) {
		oldest = nil
	}
	return errors.Join(err, oldest)
}

// rates reads what was counted per minute.
func (s *Store) rates(ctx context.Context, now int64, o *Overview) error {
	first := minuteOf(now) - overviewMinutes + 1
	o.Minutes = make([]Minute, overviewMinutes)
	for i := range o.Minutes {
		o.Minutes[i].At = (first + int64(i)) * 60_000
	}
	if _, limited := tenantsOf(ctx); limited {
		return s.tenantRates(ctx, now, o)
	}
	classes := map[int64]int64{}
	err := s.each(ctx, "SELECT minute, measure, CAST(sum(count) AS BIGINT) FROM rates WHERE minute >= ? AND minute <= ? GROUP BY minute, measure", []any{first, minuteOf(now)}, func(r row) error {
		var minute, n int64
		var measure string
		if err := r.Scan(&minute, &measure, &n); err != nil {
			return err
		}
		at := &o.Minutes[minute-first]
		if ms, ok := latencyOf(measure); ok {
			classes[ms] += n
		} else if measure == measureStarted {
			at.Started += n
		} else {
			at.Ended += n
		}
		return nil
	})
	o.Latency = latencyFrom(classes)
	settled := s.each(ctx, "SELECT measure, CAST(sum(count) AS BIGINT) FROM rates WHERE minute > ? AND measure IN (?, ?) GROUP BY measure",
		[]any{minuteOf(now) - 24*60, measureEnded + string(contract.Committed), measureEnded + string(contract.Aborted)}, func(r row) error {
			var measure string
			var n int64
			err := r.Scan(&measure, &n)
			o.Payments[strings.TrimPrefix(measure, measureEnded)] = n
			return err
		})
	return errors.Join(err, settled)
}

// Partitions tells how far the store is in each partition.
func (s *Store) Partitions(ctx context.Context) ([]PartitionProgress, error) {
	partitions := []PartitionProgress{}
	err := s.each(ctx, "SELECT partition, position, timestamp, written_at FROM positions ORDER BY partition", nil, func(r row) error {
		var p PartitionProgress
		err := r.Scan(&p.Partition, &p.Position, &p.Timestamp, &p.WrittenAt)
		if p.WrittenAt > 0 {
			p.Lag = max(0, p.WrittenAt-p.Timestamp)
		}
		partitions = append(partitions, p)
		return err
	})
	return partitions, err
}
