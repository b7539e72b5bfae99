package process

import (
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
)

// messageMemoryWithdraw takes a remembered message back if nobody got it, and tells who did. While it is on its way to an
// instance that has not confirmed it the answer is BUFFERED: it is asked again. It is meant for the message's time to
// live: what is on its way when that is over cannot be told.
func messageMemoryWithdraw(s *step.Step, command *record.Record) {
	v := command.Value.(*record.MessageMemory)
	o := outcome(&record.Message{Name: v.Name, CorrelationKey: v.CorrelationKey, MessageID: v.MessageID, TenantID: v.TenantID})
	key := s.View.RememberedMessage(v.TenantID, v.Name, v.CorrelationKey, v.MessageID)
	memory := s.View.MessageMemory(key)
	if memory == nil {
		if s.View.MessageWithID(v.TenantID, v.Name, v.CorrelationKey, v.MessageID) {
			s.Reject(command, record.InvalidState, "Expected to withdraw message '%s' with id '%s', but it was published without memory", v.Name, v.MessageID)
			return
		}
		s.Respond(-1, record.MessageOutcomeNotCorrelated, o)
		return
	}
	got := len(memory.ProcessInstanceKeys) + len(memory.StartedKeys)
	if got == 0 && s.View.MessageTaken(key) {
		s.Respond(key, record.MessageOutcomeBuffered, o)
		return
	}
	if m := s.View.Message(key); m != nil {
		s.Emit(key, record.MessageExpired, &m.Message)
	}
	o.ProcessInstanceKeys, o.StartedKeys = memory.ProcessInstanceKeys, memory.StartedKeys
	answer, intent := settled(o, false)
	s.Respond(key, intent, answer)
}
