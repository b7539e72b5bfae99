package process

import (
	"math"

	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// messageMemoryPublish publishes a message and remembers, for longer than it is buffered, that it was and who got it.
// One that is remembered is answered with who got the first.
func messageMemoryPublish(s *step.Step, command *record.Record) {
	v := *command.Value.(*record.MessageMemory)
	message := record.Message{
		Name: v.Name, CorrelationKey: v.CorrelationKey, MessageID: v.MessageID, TimeToLive: v.TimeToLive, Deadline: -1,
		Variables: v.Variables, TenantID: v.TenantID, WithOutcome: true,
	}
	key := s.View.RememberedMessage(v.TenantID, v.Name, v.CorrelationKey, v.MessageID)
	first := s.View.MessageMemory(key)
	published := s.View.MessageWithID(v.TenantID, v.Name, v.CorrelationKey, v.MessageID)
	switch {
	case first != nil && first.HasReceipt() && len(first.ProcessInstanceKeys) == 0:
		// It is not buffered, and is forgotten if its instance gives it back: DUPLICATE could lose both.
		s.Reject(command, record.InvalidState, "Expected to publish message '%s' with id '%s', but one with that id is on its way to an instance", v.Name, v.MessageID)
		return
	case first != nil && (first.HasReceipt() || !v.HasReceipt()):
		o := outcome(&message)
		o.ProcessInstanceKeys = append(append(o.ProcessInstanceKeys, first.ProcessInstanceKeys...), first.StartedKeys...)
		s.Respond(key, record.MessageOutcomeDuplicate, o)
		return
	case v.HasReceipt() && (first != nil || published || !awaited(s, &message)):
		s.Respond(-1, record.MessageOutcomeNotCorrelated, outcome(&message))
		return
	case published: // without memory
		s.Respond(-1, record.MessageOutcomeDuplicate, outcome(&message))
		return
	case v.HasReceipt():
		v.Memory = max(v.Memory, s.Retention())
	}
	v.Expiry, v.Variables = s.After(max(0, v.TimeToLive)), nil
	v.Expiry += min(v.Memory, math.MaxInt64-v.Expiry)
	key = s.NextKey()
	s.Emit(key, record.MessageMemoryRemembered, &v)
	publish(s, key, message)
}

// awaited reports whether a subscription is free to take a message, and no start event would take it as well.
func awaited(s *step.Step, m *record.Message) (free bool) {
	s.View.MessageSubscriptions(m.TenantID, m.Name, m.CorrelationKey, func(sub *state.MessageSubscription) bool {
		free = !sub.Correlating
		return !free
	})
	s.View.MessageStarts(m.TenantID, m.Name, func(*state.MessageStart) bool {
		free = false
		return false
	})
	return free
}

// remember notes that an instance took a message, if that is to be remembered. The message is over then: whoever publishes with
// memory means one receiver, and a busy key (a shop that thousands pay) would otherwise gather messages that every later
// subscription has to look through.
func remember(s *step.Step, message, instance int64) {
	m := s.View.MessageMemory(message)
	if m == nil {
		return
	}
	taken := &record.MessageMemory{
		Name: m.Name, CorrelationKey: m.CorrelationKey, MessageID: m.MessageID, TenantID: m.TenantID, Expiry: m.Expiry,
		ProcessInstanceKeys: []int64{instance},
	}
	if len(m.ProcessInstanceKeys) == 0 {
		taken.Receipt, taken.Indexed = m.Receipt, m.Indexed
	}
	s.Emit(message, record.MessageMemoryTaken, taken)
	if m.JournalName != "" {
		s.Send(record.PartitionOf(instance), instance, record.JournalAppend, &record.Journal{
			ProcessInstanceKey: instance, Kind: record.JournalClient, Name: m.JournalName, Variables: m.JournalVariables, Unique: true,
		})
	}
	if gone := s.View.Message(message); gone != nil {
		s.Emit(message, record.MessageExpired, &gone.Message)
	}
}

// forgetUntaken forgets a message that nobody took and that is not kept: it is as if it had not been published.
func forgetUntaken(s *step.Step, message int64, outcome record.Intent) {
	if outcome != record.MessageOutcomeNotCorrelated {
		return
	}
	if m := s.View.MessageMemory(message); m != nil {
		forget(s, message, m)
	}
}
