package process

import (
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
)

// boundKeyKeep keeps a binding for as long as its instance's partition says.
func boundKeyKeep(s *step.Step, command *record.Record) {
	if b := s.View.BoundKey(command.Key); b != nil {
		b.Expiry = command.Value.(*record.BoundKey).Expiry
		s.Emit(command.Key, record.BoundKeyKept, b)
	}
}
