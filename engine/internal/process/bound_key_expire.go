package process

import (
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
)

// boundKeyExpire has the instance's partition asked how long a binding is to be kept: only that one knows whether the
// instance still runs, or when it ended.
func boundKeyExpire(s *step.Step, command *record.Record) {
	b := s.View.BoundKey(command.Key)
	if b == nil || b.Expiry == 0 || b.Expiry > s.Now() {
		return
	}
	asking := *b
	asking.Expiry = 0
	s.Emit(command.Key, record.BoundKeyAsking, &asking)
	s.Send(record.PartitionOf(b.ProcessInstanceKey), command.Key, record.BoundKeyAsk, &asking)
}
