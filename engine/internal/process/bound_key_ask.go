package process

import (
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
)

// boundKeyAsk tells the partition of a binding how long it is to be kept: for as long as the idempotency key of its
// instance, and while the instance runs for one more retention at least.
func boundKeyAsk(s *step.Step, command *record.Record) {
	v := *command.Value.(*record.BoundKey)
	once := s.View.CreatedOnceOf(v.ProcessInstanceKey)
	switch {
	case s.View.ElementInstance(v.ProcessInstanceKey) != nil:
		v.Expiry = s.After(s.Retention())
	case once != nil && keptUntil(s, once) > s.Now():
		v.Expiry = keptUntil(s, once)
	default:
		s.Send(record.PartitionOf(command.Key), command.Key, record.BoundKeyForget, &v)
		return
	}
	s.Send(record.PartitionOf(command.Key), command.Key, record.BoundKeyKeep, &v)
}
