package process

import (
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// messageExpire removes a buffered message whose time to live is over.
func messageExpire(s *step.Step, command *record.Record) {
	if m := s.View.Message(command.Key); m != nil && m.Deadline <= s.Now() {
		correlateBeforeExpiry(s, m)
		s.Emit(m.Key, record.MessageExpired, &m.Message)
	}
}

// correlateBeforeExpiry sends a message to the non-interrupting subscriptions that were open when it was published, and have been
// busy with older messages since. A remembered message is left out: its publisher may already have been told that it was not taken.
func correlateBeforeExpiry(s *step.Step, m *state.Message) {
	if s.View.MessageMemory(m.Key) != nil {
		return
	}
	correlateToSubscriptions(s, m, func(sub *state.MessageSubscription) bool { return !sub.IsInterrupting && sub.Key < m.Key })
}
