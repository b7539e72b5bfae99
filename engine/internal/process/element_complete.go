package process

import (
	"github.com/payhub/payhub/engine/element"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
)

// elementComplete begins the completion of an element instance.
func elementComplete(s *step.Step, command *record.Record) { element.Complete(s, command.Key) }
