package sdktest

import (
	"fmt"
	"strings"
	"time"
)

// onceRows replace those of the same name for a subject that sends at most once. A nil row does not apply.
var onceRows = map[string]func(*bench) error{
	"duplicate delivery":       nil,
	"silent target":            nil,
	"wrong answer":             nil,
	"rejected repeat":          func(b *bench) error { return b.onceAfter(LostRequest) },
	"lost answer":              func(b *bench) error { return b.onceAfter(LostAnswer) },
	timeoutRow:                 func(b *bench) error { return b.onceAfter(Slow) },
	"crash before the call":    func(b *bench) error { return b.onceAfterCrash(LostRequest) },
	"crash after the call":     func(b *bench) error { return b.onceAfterCrash(LostAnswer) },
	"two workers with one job": func(b *bench) error { return b.onceAfterExpiry(2) },
	"lock expiry":              func(b *bench) error { return b.onceAfterExpiry(1) },
}

// strike starts some workers, and returns a job whose request has met a fault.
func (b *bench) strike(workers int, kind FaultKind, then func()) (key int64, err error) {
	struck := make(chan struct{})
	b.target.Next(Fault{Kind: kind, Hook: func() { then(); close(struck) }})
	for range workers {
		if _, err := b.start(); err != nil {
			return 0, err
		}
	}
	key = b.add(1)
	return key, b.reached(struck, key)
}

func (b *bench) onceAfter(kind FaultKind) error {
	key, err := b.strike(1, kind, func() {})
	if err != nil {
		return err
	}
	return b.leftToOperator(key)
}

func (b *bench) onceAfterCrash(kind FaultKind) error {
	key, err := b.strike(1, kind, b.killAll)
	if err != nil {
		return err
	}
	if err := await("the end of the killed connector's calls", func() bool { return b.gateway.takers.Load() == 0 }); err != nil {
		return err
	}
	if _, err := b.start(); err != nil {
		return err
	}
	b.gateway.Expire(key)
	return b.leftToOperator(key)
}

func (b *bench) onceAfterExpiry(workers int) error {
	key, err := b.strike(workers, Held, func() {})
	if err != nil {
		return err
	}
	b.gateway.Expire(key)
	return b.leftToOperator(key)
}

// leftToOperator requires that a job whose request got no response is neither sent again nor given an outcome.
func (b *bench) leftToOperator(key int64) error {
	var end End
	err := await("the end of the job, or its third delivery", func() bool {
		end = b.gateway.End(key)
		return end.State == "incident" || end.State == "completed" || end.State == "error" || end.Delivered >= 3
	})
	time.Sleep(2 * retryBackoff)
	saysUnknown := b.Unknown != "" && strings.Contains(end.Variables, b.Unknown)
	switch sends := b.target.Seen().Sends; {
	case sends != 1:
		return fmt.Errorf("one job was sent %d times to a target that executes every request", sends)
	case end.State == "error", end.State == "completed" && !saysUnknown:
		return fmt.Errorf("the outcome was unknown, and the job ended as %+v", end)
	}
	return err
}
