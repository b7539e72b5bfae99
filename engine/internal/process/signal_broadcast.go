package process

import (
	"github.com/payhub/payhub/engine/element"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// signalBroadcast delivers a signal to every event that waits for it. The partition that gets it first gives it its key and
// starts processes. It passes the signal to partition 1, which alone knows all the others.
func signalBroadcast(s *step.Step, command *record.Record) {
	v, key := *command.Value.(*record.Signal), command.Key
	if v.Before == 0 {
		v.Before = s.NextKey()
		if key <= 0 {
			key = v.Before
		}
		signal := &record.Signal{SignalName: v.SignalName, Variables: v.Variables, TenantID: v.TenantID}
		s.Emit(key, record.SignalBroadcasted, signal)
		if command.Key <= 0 && v.Cascade == 0 { // a client sent it, not a throw event
			s.Respond(key, record.SignalBroadcasted, signal)
		}
		forwardSignal(s, key, signal)
	}
	subscriptions, next := signalSubscribers(s.View, &v)
	for _, sub := range subscriptions {
		switch {
		case sub.CatchEventInstanceKey >= 0:
			element.Trigger(s, sub.CatchEventInstanceKey, sub.CatchEventID, v.Variables)
		case record.PartitionOf(key) == s.Partition():
			element.StartBySignal(s, sub, &v)
		}
	}
	if v.From = next; next != 0 {
		s.FollowUp(key, record.SignalBroadcast, &v)
	}
}

func forwardSignal(s *step.Step, key int64, signal *record.Signal) {
	origin := record.PartitionOf(key)
	if s.Partition() != coordinator {
		if s.Partition() == origin {
			s.Send(coordinator, key, record.SignalBroadcast, signal)
		}
		return
	}
	for p := int32(coordinator + 1); p <= s.Partitions(); p++ {
		if p != origin {
			s.Send(p, key, record.SignalBroadcast, signal)
		}
	}
}

// signalSubscribers returns the next subscriptions that are older than the signal, and the owner to continue at, 0 if none
// is left. Their number is bounded, so that a large broadcast spreads over many decisions.
func signalSubscribers(view *state.View, v *record.Signal) (page []*state.SignalSubscription, next int64) {
	size := max(1, min(100, 1<<20/(len(v.Variables)+1)))
	view.SignalSubscriptions(v.TenantID, v.SignalName, v.From, func(sub *state.SignalSubscription) bool {
		if len(page) >= size && sub.Owner() != page[len(page)-1].Owner() {
			next = sub.Owner()
		} else if sub.Key < v.Before {
			page = append(page, sub)
		}
		return next == 0
	})
	return page, next
}
