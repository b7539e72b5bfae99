package partition

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/payhub/payhub/engine/record"
)

const commitTime = 2 * time.Millisecond

type steadyLog struct{ Log }

func (l steadyLog) Propose(term uint64, entry []byte, rows []record.Row) error {
	time.Sleep(commitTime)
	return l.Log.Propose(term, entry, rows)
}

// submitEach submits 120 commands, one after each interval, and returns their commits and the longest time that one of them took.
func submitEach(t *testing.T, interval, delay time.Duration) (commits int, longest time.Duration) {
	synctest.Test(t, func(t *testing.T) {
		w := open(t, func(c *Config) { c.Log = steadyLog{c.Log} })
		w.SetCommitDelay(delay)
		var callers sync.WaitGroup
		var mu sync.Mutex
		for range 120 {
			callers.Go(func() {
				began := time.Now()
				if _, err := w.Submit(background, complete(1)); err != nil {
					t.Error(err)
				}
				mu.Lock()
				defer mu.Unlock()
				longest = max(longest, time.Since(began))
			})
			time.Sleep(interval)
		}
		callers.Wait()
		commits = w.log.entries
	})
	return commits, longest
}

func TestConcurrentCommandsShareCommitsWithinTheDelay(t *testing.T) {
	const interval, delay = 900 * time.Microsecond, 5 * time.Millisecond
	without, _ := submitEach(t, interval, 0)
	with, longest := submitEach(t, interval, delay)
	if with > without/2 {
		t.Errorf("%d commits with the delay, and %d without", with, without)
	}
	if longest > delay+2*commitTime {
		t.Errorf("a command took %s", longest)
	}
}

func TestCommandsThatComeOneByOneNeverWaitForTheDelay(t *testing.T) {
	if _, longest := submitEach(t, commitTime+time.Microsecond, 25*time.Millisecond); longest != commitTime {
		t.Errorf("a command took %s", longest)
	}
}
