package process

import (
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
)

// commandDistributionAcknowledge notes that a partition has processed a distributed command.
func commandDistributionAcknowledge(s *step.Step, command *record.Record) {
	v := command.Value.(*record.CommandDistribution)
	if !s.View.Distributing(command.Key, v.PartitionID) {
		return
	}
	s.Emit(command.Key, record.CommandDistributionAcknowledged, v)
	if s.View.Distributed(command.Key) {
		finished := *v
		finished.PartitionID = s.Partition()
		s.Emit(command.Key, record.CommandDistributionFinished, &finished)
	}
}
