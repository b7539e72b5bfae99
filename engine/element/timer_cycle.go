package element

import (
	"fmt"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/feel"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// cycle is a repeating timer whose next firing is being scheduled.
type cycle struct {
	*step.Step
	timer      record.Timer
	definition *state.Definition
	event      *bpmn.Element
}

func cycleOf(s *step.Step, timer record.Timer) *cycle {
	definition := s.View.Definition(timer.ProcessDefinitionKey)
	return &cycle{Step: s, timer: timer, definition: definition, event: definition.Graph.Element(timer.TargetElementID)}
}

// RepeatTimer creates the next timer of a cycle that has fired. The expression is evaluated again with the current variables, as in
// Zeebe. If it gives no next time, the cycle is suspended with an incident.
func RepeatTimer(s *step.Step, fired *state.Timer) {
	c := cycleOf(s, fired.Timer)
	switch {
	case c.event.Timer == nil:
		return
	case c.timer.Repetitions > 1:
		c.timer.Repetitions--
	case c.timer.Repetitions != bpmn.Infinite:
		return
	}
	schedule, failure := c.evaluate()
	if failure == nil {
		schedule.Day = int(fired.Day)
		schedule, failure = c.next(schedule, c.origin(schedule))
	}
	c.create(schedule, failure)
}

// ResumeCycle schedules the cycle that a resolved incident had suspended. It reports false for any other incident.
func ResumeCycle(s *step.Step, incident *state.Incident) bool {
	owner := incident.ElementInstanceKey
	if owner < 0 {
		owner = incident.ProcessDefinitionKey
	}
	var suspended *state.Timer
	s.View.TimersOf(owner, func(t *state.Timer) bool {
		if t.IncidentKey == incident.Key {
			suspended = t
		}
		return suspended == nil
	})
	if suspended == nil {
		return false
	}
	CancelTimer(s, suspended)
	if suspended.Repetitions == unscheduled {
		ReopenStartTimer(s, suspended.Timer)
		return true
	}
	c := cycleOf(s, suspended.Timer)
	if c.event.Timer == nil { // a migration has mapped it to another kind of event
		return true
	}
	schedule, failure := c.evaluate()
	schedule, _ = schedule.Upcoming(s.Now()) // the timer has its own count of repetitions
	if failure == nil && (schedule.Due <= s.Now() || schedule.Due == bpmn.Never) {
		schedule, failure = c.next(schedule, s.Now())
	}
	c.create(schedule, failure)
	return true
}

// CancelTimer removes a timer, together with the incident that suspends it.
func CancelTimer(s *step.Step, t *state.Timer) {
	s.Emit(t.Key, record.TimerCanceled, &t.Timer)
	if t.IncidentKey == 0 {
		return
	}
	if incident := s.View.Incident(t.IncidentKey); incident != nil {
		s.Emit(incident.Key, record.IncidentResolved, &incident.Incident)
	}
}

// scheduleOf evaluates a timer definition.
func scheduleOf(s *step.Step, timer *bpmn.Timer, scope feel.Scope) (bpmn.Schedule, *Failure) {
	value, failure := eval(s, timer.Expr, scope)
	if failure != nil {
		return bpmn.Schedule{}, failure
	}
	schedule, err := timer.Schedule(value, s.Now())
	if err != nil {
		return schedule, &Failure{Type: record.ErrorTypeExtractValue, Message: s.Env.AppendWarnings(err.Error())}
	}
	return schedule, nil
}

// CreateTimer creates a timer that is due as a schedule says.
func CreateTimer(s *step.Step, timer record.Timer, schedule bpmn.Schedule) {
	timer.DueDate, timer.Repetitions, timer.Day = schedule.Due, int32(schedule.Repetitions), int32(schedule.Day)
	s.Emit(s.NextKey(), record.TimerCreated, &timer)
}

func (c *cycle) evaluate() (bpmn.Schedule, *Failure) {
	var scope feel.Scope
	if c.timer.ElementInstanceKey >= 0 {
		scope = Scope(c.Step, c.timer.ElementInstanceKey)
	}
	return scheduleOf(c.Step, c.event.Timer, scope)
}

// origin returns the time from which the next interval counts. That is the last due date, unless the interval depends on the clock.
// For example, payday - now() counts from now. From the due date it would end early, and the timer would fire again on payday.
func (c *cycle) origin(current bpmn.Schedule) int64 {
	if c.event.Timer.Expr.IsStatic() || current.HasStart() {
		return c.timer.DueDate
	}
	c.Env.Now = c.timer.DueDate
	punctual, _ := c.evaluate() // a failure differs from the current schedule too
	c.Env.Now = c.Now()
	if punctual.Due == current.Due {
		return c.timer.DueDate
	}
	return c.Now()
}

// next returns the firing that follows one at origin.
func (c *cycle) next(schedule bpmn.Schedule, origin int64) (bpmn.Schedule, *Failure) {
	punctual, _ := schedule.Next(origin, bpmn.Infinite, origin)
	stalls := punctual.Due <= origin && !c.event.Timer.Expr.IsStatic()
	if stalls || punctual.Due == bpmn.Never {
		return schedule, c.noFutureTime()
	}
	next, _ := schedule.Next(origin, bpmn.Infinite, c.Now())
	return next, nil
}

func (c *cycle) noFutureTime() *Failure {
	return &Failure{Type: record.ErrorTypeExtractValue, Message: fmt.Sprintf(
		"Expected the expression '%s' to give a time in the future.", c.event.Timer.Expr.Source())}
}

// create creates the next timer. After a failure that timer is never due, and only keeps the cycle's state for ResumeCycle.
func (c *cycle) create(schedule bpmn.Schedule, failure *Failure) {
	t := c.timer
	t.IncidentKey, schedule.Repetitions = 0, int(t.Repetitions)
	if failure != nil {
		endsAnyway := t.ElementInstanceKey >= 0 && triggersOnce(c.event)
		if endsAnyway {
			return
		}
		t.IncidentKey, schedule.Due = c.NextKey(), bpmn.Never
		c.Emit(t.IncidentKey, record.IncidentCreated, &record.Incident{
			ErrorType: failure.Type, ErrorMessage: fmt.Sprintf("The timer cycle '%s' is suspended. %s", c.event.ID, failure.Message),
			BpmnProcessID: c.definition.BpmnProcessID, ProcessDefinitionKey: t.ProcessDefinitionKey, ProcessInstanceKey: t.ProcessInstanceKey,
			ElementID: c.event.ID, ElementInstanceKey: t.ElementInstanceKey, JobKey: -1, VariableScopeKey: t.ElementInstanceKey,
			TenantID: t.TenantID,
		})
	}
	CreateTimer(c.Step, t, schedule)
}
