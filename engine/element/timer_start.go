package element

import (
	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// unscheduled is the number of repetitions of a suspended start timer whose expression has not given one yet.
const unscheduled = 0

// InheritedCycles returns, by element id, the pending start cycles of one version that its successor continues unchanged. If they
// began anew, a cycle whose start has passed would fire twice in one period, and a firing that is due would be lost.
func InheritedCycles(s *step.Step, from *state.Definition, to *bpmn.Process) map[string]bpmn.Schedule {
	inherited := map[string]bpmn.Schedule{}
	s.View.TimersOf(from.Key, func(t *state.Timer) bool {
		event := from.Graph.Element(t.TargetElementID)
		if t.IncidentKey != 0 || !sameCycle(event, to.Element(event.ID)) {
			return true
		}
		schedule, _ := scheduleOf(s, event.Timer, nil) // a failure is reported when the timer is scheduled again
		if schedule.HasStart() || t.DueDate <= s.Now() {
			inherited[event.ID] = bpmn.Schedule{Due: t.DueDate, Repetitions: int(t.Repetitions), Day: int(t.Day)}
		}
		return true
	})
	return inherited
}

func sameCycle(event, successor *bpmn.Element) bool {
	if successor == nil || successor.Timer == nil {
		return false
	}
	return successor.Timer.Kind == bpmn.TimerCycle && successor.Timer.Expr.Source() == event.Timer.Expr.Source()
}

// ReopenStartTimer schedules a timer start event of a version that is the latest one again. It skips the times that have passed,
// because they may have fired already. If the expression fails, the timer is suspended with an incident.
func ReopenStartTimer(s *step.Step, timer record.Timer) {
	c := cycleOf(s, timer)
	schedule, failure := c.evaluate()
	schedule, ended := schedule.Upcoming(s.Now())
	switch {
	case failure != nil:
		schedule.Repetitions = unscheduled
	case ended:
		return
	case schedule.Due <= s.Now():
		schedule.Repetitions, failure = unscheduled, c.noFutureTime()
	}
	c.timer.Repetitions = int32(schedule.Repetitions)
	c.create(schedule, failure)
}
