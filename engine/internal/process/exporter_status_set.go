package process

import (
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
)

// exporterStatusSet notes what an operator wants of an exporter; wanting it again changes nothing.
func exporterStatusSet(s *step.Step, command *record.Record) {
	v := command.Value.(*record.ExporterStatus)
	if s.View.ExporterStatus(v.ExporterID) != v.Status {
		s.Emit(-1, record.ExporterStatusChanged, v)
	}
	s.Respond(-1, record.ExporterStatusChanged, v)
}
