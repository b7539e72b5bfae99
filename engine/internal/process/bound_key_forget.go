package process

import (
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
)

// boundKeyForget forgets a binding whose instance is known no more.
func boundKeyForget(s *step.Step, command *record.Record) {
	if b := s.View.BoundKey(command.Key); b != nil {
		s.Emit(command.Key, record.BoundKeyForgotten, b)
	}
}
