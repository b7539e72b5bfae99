package partition

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/core"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/testkit"
)

// running is an engine with one instance, 7, which ends when the job with the key 7 is completed.
type running struct {
	*fakeMachine
	ended *bool
}

func (m running) Lookup(request core.LookupRequest) core.Lookup {
	found := core.Lookup{Found: true, ProcessInstanceKey: request.ProcessInstanceKey, State: record.InstanceActive}
	if *m.ended {
		found.State = record.InstanceCompleted
	}
	return found
}

func (m running) Decide(in core.Input) core.Output {
	out := m.fakeMachine.Decide(in)
	for _, c := range in.Commands {
		if c.Record.Key == 7 {
			out.Batch.Records = append(out.Batch.Records, record.Record{
				Key: 7, Type: record.Event, ValueType: record.ProcessInstanceValue, Intent: record.ElementCompleted,
				Value: &record.ProcessInstance{ProcessInstanceKey: 7},
			})
			m.changes = append(m.changes, func() { *m.ended = true })
		}
	}
	return out
}

func TestALookupWaitsForTheEndOfAnInstance(t *testing.T) {
	ended := false
	w := open(t, func(c *Config) {
		make := c.NewMachine
		c.NewMachine = func() Machine { return running{make().(*fakeMachine), &ended} }
	})
	instance := LookupRequest{ProcessInstanceKey: 7}
	if found, err := w.Lookup(background, instance, time.Millisecond); err != nil || found.State != record.InstanceActive {
		t.Errorf("after a millisecond: %+v %v", found, err)
	}
	hasty, cancel := context.WithTimeout(background, time.Millisecond)
	defer cancel()
	if _, err := w.Lookup(hasty, instance, time.Minute); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("a caller who leaves: %v", err)
	}
	states := make(chan string, 3)
	for range cap(states) {
		go func() {
			found, err := w.Lookup(background, instance, time.Minute)
			if err != nil {
				t.Error(err)
			}
			states <- found.State
		}()
	}
	testkit.Eventually(t, "three wait", func() bool {
		w.ends.mu.Lock()
		defer w.ends.mu.Unlock()
		return w.ends.of[milestone{instance: 7}] != nil && w.ends.of[milestone{instance: 7}].waiting == 3
	})
	w.Submit(background, complete(1)) // another one's
	if _, err := w.Submit(background, complete(7)); err != nil {
		t.Fatal(err)
	}
	for range cap(states) {
		if state := <-states; state != record.InstanceCompleted {
			t.Errorf("answered %s", state)
		}
	}
	if len(w.ends.of) > 0 {
		t.Error("somebody still waits")
	}
}

func TestWhoWaitsForAnEndIsToldWhenTheLeaderIsLost(t *testing.T) {
	ended := false
	w := open(t, func(c *Config) {
		make := c.NewMachine
		c.NewMachine = func() Machine { return running{make().(*fakeMachine), &ended} }
	})
	lost := make(chan error)
	go func() {
		_, err := w.Lookup(background, LookupRequest{ProcessInstanceKey: 7}, time.Minute)
		lost <- err
	}()
	testkit.Eventually(t, "it waits", func() bool { w.ends.mu.Lock(); defer w.ends.mu.Unlock(); return len(w.ends.of) == 1 })
	w.log.changes <- Leadership{Term: 2}
	if err := <-lost; !errors.Is(err, ErrNotLeader) {
		t.Errorf("error %v", err)
	}
}

func TestALookupThatWaitsIsConfirmedOnlyAtItsEnd(t *testing.T) {
	ended, confirmations := false, 0
	w := open(t, func(c *Config) {
		newMachine := c.NewMachine
		c.NewMachine = func() Machine { return running{newMachine().(*fakeMachine), &ended} }
		c.Confirm = func(uint64) error {
			confirmations++
			return ErrNotLeader
		}
	})
	_, err := w.Lookup(background, LookupRequest{ProcessInstanceKey: 7}, time.Millisecond)
	if !errors.Is(err, ErrNotLeader) || confirmations != 1 {
		t.Errorf("a deposed leader gives %v after %d confirmations", err, confirmations)
	}
}
