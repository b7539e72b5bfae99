package partition

import (
	"fmt"

	"github.com/payhub/payhub/engine/core"
	"github.com/payhub/payhub/engine/record"
)

// isolate finds what made a decision panic, by deciding about each command alone, and sets it
// aside; the others are committed. When it is not a command but something due, time stands still
// for a while, so that commands go on.
func (o *owner) isolate(cause any) {
	o.p.counts.panics.Add(1)
	o.build()
	if _, due := o.decide(nil); due != nil {
		o.standStill(due)
	}
	o.p.streams.release()
	commands := append([]core.Command(nil), o.commands...)
	taken := append([]*request(nil), o.taken...)
	first := o.firstID
	o.taken, o.commands = o.taken[:0], o.commands[:0]
	for i, c := range commands {
		if o.machine == nil { // lost meanwhile
			if i < len(taken) {
				taken[i].finish(record.Record{}, ErrNotLeader)
			}
			continue
		}
		o.commands = append(o.commands[:0], c)
		if i < len(taken) {
			o.taken, o.firstID = append(o.taken[:0], taken[i]), first+uint64(i)
		}
		out, cause := o.decide(o.commands)
		if cause == nil {
			o.commit(out)
			continue
		}
		o.quarantine(c.Record, cause)
	}
}

// standStill keeps what is not a command and makes the engine fail from failing every decision:
// either what earlier decisions put off, which is then left lying while this node leads, or what is
// due, for which time stands still for a while.
func (o *owner) standStill(cause any) {
	o.build()
	if !o.leaves {
		o.leaves = true
		if _, still := o.decide(nil); still == nil {
			o.p.config.Logger.Error("resuming deferred commands makes the engine fail: they stay unprocessed, and their "+
				"instances are stalled", "partition", o.p.config.ID, "cause", cause)
			o.build()
			return
		}
		o.leaves = false
		o.build()
	}
	o.held = o.p.config.Now() + holdTime
	o.p.config.Logger.Error("processing due work makes the engine fail: timers are stalled", "partition", o.p.config.ID,
		"for_ms", holdTime, "cause", cause)
}

// quarantine sets a command aside that makes the engine fail.
func (o *owner) quarantine(command record.Record, cause any) {
	o.p.counts.quarantined.Add(1)
	o.refuse(fmt.Errorf("%w: %s %s with key %d on partition %d: %v (please report this; nothing was changed)",
		ErrQuarantined, command.ValueType, command.IntentName(), command.Key, o.p.config.ID, cause))
	o.build()
}
