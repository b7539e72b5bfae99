package sdktest

import (
	"errors"
	"fmt"
	"time"
)

func duplicateDelivery(b *bench) error {
	if _, err := b.start(); err != nil {
		return err
	}
	one, err := b.completed(b.add(1))
	if err != nil {
		return err
	}
	two, err := b.completed(b.add(1))
	if err == nil && one.Variables != two.Variables {
		err = fmt.Errorf("the results differ: %s and %s", one.Variables, two.Variables)
	}
	return first(err, b.effects(1))
}

func crashBefore(b *bench) error { return b.crash(LostRequest) }
func crashAfter(b *bench) error  { return b.crash(LostAnswer) }

// crash kills the connector while its request is at the target, and starts another.
func (b *bench) crash(kind FaultKind) error {
	struck := make(chan struct{})
	b.target.Next(Fault{Kind: kind, Hook: func() { b.killAll(); close(struck) }})
	if _, err := b.start(); err != nil {
		return err
	}
	key := b.add(1)
	if err := b.reached(struck, key); err != nil {
		return err
	}
	// A job that is handed to the dead would be nobody's for a lease.
	if err := await("the end of the killed connector's calls", func() bool { return b.gateway.takers.Load() == 0 }); err != nil {
		return err
	}
	if _, err := b.start(); err != nil {
		return err
	}
	b.gateway.Expire(key)
	_, err := b.completed(key)
	return first(err, b.effects(1))
}

func twoWorkers(b *bench) error {
	for range 2 {
		if _, err := b.start(); err != nil {
			return err
		}
	}
	return b.expire()
}

func lockExpiry(b *bench) error {
	if _, err := b.start(); err != nil {
		return err
	}
	return b.expire()
}

// expire lets a job's lease end while its request is held at the target, so that it is handed out again meanwhile.
func (b *bench) expire() error {
	held, release := make(chan struct{}), make(chan struct{})
	b.target.Next(Fault{Kind: Held, Hook: func() { close(held) }, Release: release})
	key := b.add(1)
	if err := b.reached(held, key); err != nil {
		return err
	}
	b.gateway.Expire(key)
	again := await("a second delivery", func() bool { return b.gateway.End(key).Delivered >= 2 })
	_, err := b.completed(key)
	close(release)
	if err = first(again, err); err != nil {
		return err
	}
	time.Sleep(settle) // what was held has its effect now, and its worker reports
	if keys := b.target.Seen().Keys; len(keys) != 1 && !b.ReadOnly {
		return fmt.Errorf("one job was sent under %d keys: %v", len(keys), keys)
	}
	if end := b.gateway.End(key); end.State != "completed" {
		return fmt.Errorf("the job became %+v after it was completed", end)
	}
	return b.effects(1)
}

func cancelledJob(b *bench) error {
	if _, err := b.start(); err != nil {
		return err
	}
	held, release := make(chan struct{}), make(chan struct{})
	b.target.Next(Fault{Kind: Held, Hook: func() { close(held) }, Release: release})
	gone := b.add(1)
	if err := b.reached(held, gone); err != nil {
		return err
	}
	b.gateway.Cancel(gone)
	close(release)
	_, err := b.completed(b.add(2))
	if err != nil {
		return fmt.Errorf("after a job was cancelled: %w", err)
	}
	time.Sleep(2 * retryBackoff)
	reports := 0
	for _, report := range b.gateway.Heard() {
		if mentions(report, gone) {
			reports++
		}
	}
	if reports > 3 {
		return fmt.Errorf("%d reports about a job that is gone", reports)
	}
	return b.effects(2)
}

func restart(b *bench) error {
	before, err := b.start()
	if err != nil {
		return err
	}
	held, release := make(chan struct{}), make(chan struct{})
	b.target.Next(Fault{Kind: Slow, Hook: func() { close(held) }, Release: release})
	keys := []int64{}
	for work := range int64(6) {
		keys = append(keys, b.add(work))
	}
	if err := b.reached(held, keys...); err != nil {
		return err
	}
	stopped := make(chan error, 1)
	go func() { stopped <- before.Stop() }()
	time.Sleep(settle / 2)
	close(release) // within the deadline of the call
	select {
	case err = <-stopped:
	case <-time.After(patience):
		err = errors.New("the connector did not stop")
	}
	if err != nil {
		return fmt.Errorf("on a graceful stop, the connector ended with: %w", err)
	}
	if _, err = b.start(); err != nil {
		return err
	}
	for _, key := range keys {
		if _, err := b.completed(key); err != nil {
			return err
		}
	}
	return first(b.effects(len(keys)), b.notBlind())
}
