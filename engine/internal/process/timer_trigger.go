package process

import (
	"github.com/payhub/payhub/engine/element"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// timerTrigger fires a due timer: at its element instance or, for a start event, by starting an
// instance. A cycle goes on with its next timer.
func timerTrigger(s *step.Step, command *record.Record) {
	timer := s.View.Timer(command.Key)
	if !TimerWanted(s, timer) || timer.DueDate > s.Now() {
		return
	}
	s.Emit(timer.Key, record.TimerTriggered, &timer.Timer)
	element.RepeatTimer(s, timer)
	if timer.ElementInstanceKey < 0 {
		element.StartOnSchedule(s, s.View.Definition(timer.ProcessDefinitionKey), timer.TargetElementID, timer.DueDate)
		return
	}
	element.Trigger(s, timer.ElementInstanceKey, timer.TargetElementID, nil)
}

// TimerWanted tells whether a timer would fire if it were due: its instance waits for it. One that
// does not will not do so again; nil is not wanted.
func TimerWanted(s *step.Step, timer *state.Timer) bool {
	return timer != nil && (timer.ElementInstanceKey < 0 || element.Waits(s, timer.ElementInstanceKey))
}
