package partition

import "time"

const (
	// activeTime is how long callers count as active after a command.
	activeTime = 50 * time.Millisecond
	// drainTime is how long deferred commands run at full speed after a send was queued behind them.
	drainTime = time.Second
	// yieldInterval is the pause between decisions that have only yielding commands.
	yieldInterval = 5 * time.Millisecond
)

// pacer decides when deferred commands, such as those of a runaway instance, yield the CPU to callers and their workers. They do not
// yield while sends wait behind them, because that would delay every message of the partition. Times are those of clock.
type pacer struct{ activeUntil, drainUntil int64 }

// observe takes note of a decision.
func (p *pacer) observe(now int64, hadCallers, deferredSends bool) {
	if hadCallers {
		p.activeUntil = now + int64(activeTime)
	}
	if deferredSends {
		p.drainUntil = now + int64(drainTime)
	}
}

func (p *pacer) yields(now int64) bool { return now < p.activeUntil && now >= p.drainUntil }
