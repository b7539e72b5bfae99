package partition

import (
	"testing"
	"time"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/testkit"
)

// What waits is known by the age of its oldest job; jobs that nobody has an urgent stream for do not count.
func TestHowLongJobsWait(t *testing.T) {
	w := open(t, nil)
	w.Submit(background, create(1))
	w.Query(background, func(Machine) {}) // what the decision left to note is noted then
	if wait := w.Stats().JobWait; wait != 0 {
		t.Errorf("%s without workers", wait)
	}
	s := w.stream(t, 1)
	received(t, s, 1)
	w.Submit(background, create(2))
	w.Submit(background, create(3))
	testkit.Eventually(t, "jobs that have waited for 100 ms", func() bool { return w.Stats().JobWait > 100*time.Millisecond })
	s.Grant(3)
	received(t, s, 2)
	testkit.Eventually(t, "no job", func() bool { return w.Stats().JobWait == 0 })
}

// The age of the oldest is known within momentGap, and how long a new one will wait by how many were handed out lately.
func TestWaitingJobsAreCounted(t *testing.T) {
	second := int64(time.Second)
	var w jobWait
	for job := range int64(100) {
		w.began(1+job, job*second/100)
	}
	if w.ahead() != 0 || w.moments[0].at != 0 {
		t.Errorf("nothing is known yet: %+v", w)
	}
	w.handed(10, 10, second)
	w.handed(20, 10, 2*second)
	if ahead := w.ahead(); ahead < 7*time.Second || ahead > 9*time.Second { // 80 wait, 10 a second are handed out
		t.Errorf("a new one waits %s", ahead)
	}
	if at := time.Duration(w.moments[0].at); at < 200*time.Millisecond || at > 200*time.Millisecond+momentGap {
		t.Errorf("the oldest waits since %s", at)
	}
	if w.handed(100, 80, 3*second); w.waits() || w.ahead() != 0 {
		t.Errorf("none waits: %+v", w)
	}
	for job := range int64(3 * mostMoments) {
		w.began(200+job, job*second)
	}
	if len(w.moments) > mostMoments || w.moments[0].at != 0 {
		t.Errorf("%d moments from %d on", len(w.moments), w.moments[0].at)
	}
}

// A new job does not overtake those that wait, although a worker has got room in the middle of a decision.
func TestNewJobsWaitBehindOldOnes(t *testing.T) {
	w := open(t, nil)
	w.stream(t, 2)
	w.Query(background, func(Machine) {
		s := &w.streams
		defer s.release()
		_, before := s.Acquire("work", record.DefaultTenant)
		s.byType["work"].wait.began(7, 0)
		_, during := s.Acquire("work", record.DefaultTenant)
		s.release()
		s.byType["work"].wait.handed(7, 1, 0)
		_, after := s.Acquire("work", record.DefaultTenant)
		if !before || during || !after {
			t.Errorf("there is room: %v, while a job waits: %v, after it: %v", before, during, after)
		}
	})
}
