package badday

import (
	"context"
	"sync"
	"time"
)

// schedule runs functions at their times.
type schedule struct {
	client
	began   time.Time
	running sync.WaitGroup
	// minutes has a context for each minute of the day, which ends when that minute begins. A timer and a goroutine for each payment of a
	// large day would slow the runtime down.
	minutes map[time.Duration]context.Context
}

func (s *schedule) at(offset time.Duration, do func()) {
	minute := offset.Truncate(time.Minute)
	if s.minutes[minute] == nil {
		ctx, cancel := context.WithDeadline(s.t.Context(), s.began.Add(minute))
		s.t.Cleanup(cancel)
		s.minutes[minute] = ctx
	}
	s.running.Add(1)
	context.AfterFunc(s.minutes[minute], func() {
		defer s.running.Done()
		if s.sleep(time.Until(s.began.Add(offset))) {
			do()
		}
	})
}

// sleep reports whether the test is still running.
func (s *schedule) sleep(d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-s.t.Context().Done():
		return false
	}
}
