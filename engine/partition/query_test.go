package partition

import (
	"context"
	"errors"
	"testing"

	"github.com/payhub/payhub/internal/testkit"
)

// deposed is a partition whose leadership no majority confirms.
func deposed(t *testing.T) *world {
	return open(t, func(c *Config) { c.Confirm = func(uint64) error { return ErrNotLeader } })
}

func TestAQueryAtRestNeedsAConfirmation(t *testing.T) {
	if err := deposed(t).Query(background, func(Machine) {}); !errors.Is(err, ErrNotLeader) {
		t.Errorf("error %v", err)
	}
}

func TestALeaderWhoseDiskHasFailedSendsAQueryToTheNextOne(t *testing.T) {
	errDisk := errors.New("input/output error")
	failed := open(t, func(c *Config) { c.Confirm = func(uint64) error { return errDisk } })
	if err := failed.Query(background, func(Machine) {}); !errors.Is(err, ErrNotLeader) || !errors.Is(err, errDisk) {
		t.Errorf("error %v, want ErrNotLeader with its cause", err)
	}
}

func TestOnlyACommitAfterAQueryConfirmsIt(t *testing.T) {
	for name, c := range map[string]struct {
		next      bool // a command is decided after the query has read
		log, want error
	}{
		"a commit after it":   {true, nil, nil},
		"a commit before it":  {false, nil, ErrNotLeader},
		"a commit that fails": {true, ErrUnknownOutcome, ErrNotLeader},
	} {
		w := deposed(t)
		release := w.hold(t)
		answered := make(chan error)
		go func() { answered <- w.Query(background, func(Machine) {}) }()
		testkit.Eventually(t, "the query waits", w.left.Load)
		if c.next {
			w.Post(complete(1))
		}
		w.log.set(func() { w.log.err = c.log })
		release()
		if err := <-answered; !errors.Is(err, c.want) {
			t.Errorf("%s: %v, not %v", name, err, c.want)
		}
	}
}

func TestAQueryWhoseCallerHasLeftReadsNothing(t *testing.T) {
	w := open(t, nil)
	release := w.hold(t)
	gone, cancel := context.WithCancel(background)
	cancel()
	if err := w.Query(gone, func(Machine) { t.Error("it has read") }); !errors.Is(err, context.Canceled) {
		t.Errorf("error %v", err)
	}
	release()
	if err := w.Query(background, func(Machine) {}); err != nil {
		t.Error(err)
	}
}
