package gate

import (
	"testing"
	"time"
)

func TestTheTransitionsOfABreaker(t *testing.T) {
	type event func(b *breaker, now *time.Time)
	var (
		failure    event = func(b *breaker, now *time.Time) { b.fail(*now) }
		success    event = func(b *breaker, _ *time.Time) { b.close() }
		read       event = func(b *breaker, now *time.Time) { b.halfClose(*now) }
		othersWork event = func(b *breaker, _ *time.Time) { b.othersWork = true }
	)
	after := func(d time.Duration) event { return func(_ *breaker, now *time.Time) { *now = now.Add(d) } }
	second := after(time.Second)
	reach := map[state][]event{
		open:     {failure, othersWork, failure, failure},
		halfOpen: {failure, failure, failure, second, read},
	}
	for _, c := range []struct {
		name   string
		level  level
		from   state
		events []event
		want   state
	}{
		{"two failures", wholePlace, closed, []event{failure, failure}, closed},
		{"three failures", wholePlace, closed, []event{failure, failure, failure}, open},
		{"three failures at a quiet place", wholePlace, closed, []event{failure, after(time.Hour), failure, failure}, open},
		{"a success ends the streak", wholePlace, closed, []event{failure, failure, success, failure}, closed},
		{"a read does not end the streak", wholePlace, closed, []event{failure, failure, read, failure}, open},
		{"a trial fails", wholePlace, open, []event{failure}, open},
		{"a trial succeeds", wholePlace, open, []event{success}, closed},
		{"a read during the rest", wholePlace, open, []event{read}, open},
		{"a read after the rest", wholePlace, open, []event{second, read}, halfOpen},
		{"time alone does not bring a place up", wholePlace, open, []event{after(time.Hour)}, open},
		{"a send succeeds", wholePlace, halfOpen, []event{success}, closed},
		{"another read", wholePlace, halfOpen, []event{read}, halfOpen},
		{"one failure", wholePlace, halfOpen, []event{failure}, open},
		{"the second rest is longer", wholePlace, halfOpen, []event{failure, second, read}, open},
		{"the second rest ends", wholePlace, halfOpen, []event{failure, second, second, read}, halfOpen},
		{"four minutes without a failure", wholePlace, halfOpen, []event{after(4 * time.Minute)}, halfOpen},
		{"five minutes without a failure", wholePlace, halfOpen, []event{after(5 * time.Minute)}, closed},

		{"a kind fails, and nothing else is known to work", oneKind, closed, []event{failure, failure, failure}, closed},
		{"a kind fails while others work", oneKind, closed, []event{failure, othersWork, failure, failure}, open},
		{"old failures of a kind lapse", oneKind, closed, []event{failure, othersWork, failure, after(5 * time.Minute), failure}, closed},
		{"a kind succeeds", oneKind, open, []event{success}, closed},
		{"a failure renews a kind's outage", oneKind, open, []event{after(4 * time.Minute), failure, after(4 * time.Minute)}, open},
		{"a kind's outage lapses", oneKind, open, []event{after(5 * time.Minute)}, closed},

		{"one rejection", shortage, closed, []event{failure}, open},
		{"a shortage lasts", shortage, open, []event{after(time.Minute)}, open},
		{"a shortage lapses", shortage, open, []event{after(2 * time.Minute)}, closed},
		{"a shortage is lifted", shortage, open, []event{success}, closed},
	} {
		t.Run(c.name, func(t *testing.T) {
			b, now := &breaker{level: c.level}, time.Unix(1, 0)
			play := func(events []event, want state) {
				for _, e := range events {
					e(b, &now)
				}
				if got := b.stateAt(now); got != want {
					t.Fatalf("the state is %d, want %d: %+v", got, want, b)
				}
			}
			play(reach[c.from], c.from)
			play(c.events, c.want)
		})
	}
}
