package process

import (
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
)

// messageMemoryForget forgets a message that has been remembered for long enough.
func messageMemoryForget(s *step.Step, command *record.Record) {
	if m := s.View.MessageMemory(command.Key); m != nil && m.Expiry <= s.Now() {
		forget(s, command.Key, m)
	}
}

// forget leaves the receipt out of the event, because it is large and was exported before.
func forget(s *step.Step, message int64, m *record.MessageMemory) {
	forgotten := *m
	forgotten.Receipt, forgotten.Indexed, forgotten.JournalName, forgotten.JournalVariables = nil, false, "", nil
	s.Emit(message, record.MessageMemoryForgotten, &forgotten)
}
