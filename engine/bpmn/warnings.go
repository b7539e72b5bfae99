package bpmn

import (
	"fmt"
	"slices"

	"github.com/payhub/payhub/engine/feel"
)

// Warnings lists what is valid in a process but is unlikely to do what its author expects.
func (p *Process) Warnings() (found []Finding) {
	for _, f := range p.Formulas() {
		for _, call := range slices.Backward(f.Expr.UnknownCalls()) {
			found = append(found, Finding{Element: f.Element, Text: call})
		}
	}
	for _, id := range slices.Backward(p.loopMarkers) {
		found = append(found, Finding{Element: id, Text: "its loop marker is ignored, so it runs once: " +
			"draw the loop with a gateway, or make the activity multi-instance"})
	}
	loops, locals := p.compensatedLoops(), p.declarations()
	checks := []func(*Element) string{loops.interruptedLoop, loops.handlerWithoutItem, p.adHocJoin, locals.sharedVariable, secondHandler}
	for _, e := range p.Elements {
		for _, check := range checks {
			if text := check(e); text != "" {
				found = append(found, Finding{Element: e.ID, Text: text})
			}
		}
	}
	return found
}

// TimerWarnings lists the timers that would not fire at their stated time if the process were deployed at now, which is in
// milliseconds since the epoch.
func (p *Process) TimerWarnings(now int64) (found []Finding) {
	for _, e := range p.Elements {
		if e.Timer == nil {
			continue
		}
		if text := e.Timer.warning(now); text != "" {
			found = append(found, Finding{Element: e.ID, Text: text})
		}
	}
	return found
}

func (t *Timer) warning(now int64) string {
	value, err := t.Expr.Eval(&feel.Env{Now: now}, nil)
	if err != nil {
		return ""
	}
	s, err := t.Schedule(value, now)
	switch {
	case err != nil: // it needs the variables of an instance
	case s.Due == Never:
		return "its cron expression matches no date, so it never fires"
	case s.HasStart() && s.cycle.start < now:
		return "its cycle starts in the past, so it fires at once and repeats from that time: " +
			"for a fixed time, use a cron expression such as 0 0 2 * * *"
	case t.Kind == TimerCycle && !s.HasStart() && s.Due <= now:
		return "its interval is not positive, so it fires at once"
	case t.Kind == TimerDate && s.Due < now:
		return "its date is in the past, so it fires at once"
	}
	return ""
}

// secondHandler warns of an activity with more than one compensation handler.
func secondHandler(e *Element) string {
	used := e.CompensationBoundary()
	for _, boundary := range e.Boundary {
		if boundary.Handler != nil && boundary.Handler != used.Handler {
			return fmt.Sprintf("only its compensation handler %s runs, and %s does not: put both into one sub-process, and make that the handler",
				used.Handler.ID, boundary.Handler.ID)
		}
	}
	return ""
}

// inside reports whether e is the scope or lies in it, at any depth.
func (e *Element) inside(scope *Element) bool {
	for ; e != nil; e = e.Parent {
		if e == scope {
			return true
		}
	}
	return false
}

// compensatedLoops has the loops with a compensation handler in them, and a throw event outside them.
type compensatedLoops map[*Element]bool

func (p *Process) compensatedLoops() compensatedLoops {
	hasHandler, throwsIn := make([]bool, len(p.Elements)), make([]int, len(p.Elements))
	for i, e := range slices.Backward(p.Elements) { // a scope comes before its elements
		hasHandler[i] = hasHandler[i] || e.CompensationBoundary() != nil
		if e.Event == EventCompensation && (e.Type == IntermediateThrowEvent || e.Type == EndEvent) {
			throwsIn[i]++
		}
		if scope := e.Parent; scope != nil {
			hasHandler[scope.Index] = hasHandler[scope.Index] || hasHandler[i]
			throwsIn[scope.Index] += throwsIn[i]
		}
	}
	loops := compensatedLoops{}
	for i, e := range p.Elements {
		if e.Loop != nil && hasHandler[i] && throwsIn[i] < throwsIn[p.Root().Index] {
			loops[e] = true
		}
	}
	return loops
}

// interruptedLoop warns of a compensable loop that an event can terminate.
func (loops compensatedLoops) interruptedLoop(e *Element) string {
	if !loops[e] {
		return ""
	}
	for scope := e; scope != nil; scope = scope.Parent {
		for _, event := range slices.Concat(scope.Boundary, scope.EventSubProcesses) {
			if event.Interrupting && event.Handler == nil && !e.inside(event) {
				return fmt.Sprintf("if %s interrupts this loop, none of its finished iterations is compensated: "+
					"catch the event inside each iteration, let the loop complete, and compensate afterwards", event.ID)
			}
		}
	}
	return ""
}

// handlerWithoutItem warns of the compensation handler of an activity that is a loop or lies in one.
func (loops compensatedLoops) handlerWithoutItem(e *Element) string {
	boundary := e.CompensationBoundary()
	if boundary == nil || boundary.Handler.Loop != nil {
		return ""
	}
	for loop := e; loop != nil; loop = loop.Parent {
		if loops[loop] {
			return fmt.Sprintf("its compensation handler %s sees neither the item nor any other local variable of the loop %s: "+
				"collect what it needs in the output collection, and make the handler a loop over that", boundary.Handler.ID, loop.ID)
		}
	}
	return ""
}

// adHocJoin warns of a parallel join that no single activation in an ad-hoc sub-process can satisfy. Each activation runs in a
// scope of its own, so tokens of different ones never meet.
func (p *Process) adHocJoin(e *Element) string {
	if e.Type != ParallelGateway || len(e.Incoming) < 2 || e.Parent.Type != AdHocSubProcessInnerInstance {
		return ""
	}
	for _, first := range e.Parent.Parent.AdHoc.Activatable {
		reached := map[*Element]bool{}
		first.reach(reached)
		if !slices.ContainsFunc(e.Incoming, func(f *SequenceFlow) bool { return !reached[f.Source] }) {
			return ""
		}
	}
	return "this join waits for ever, because its branches start separately in an ad-hoc sub-process: " +
		"start them from one parallel gateway, or join them after the sub-process"
}

// reach marks e and all that a token can reach from it in its scope.
func (e *Element) reach(reached map[*Element]bool) {
	if e == nil || reached[e] {
		return
	}
	reached[e] = true
	for _, flow := range e.Outgoing {
		flow.Target.reach(reached)
	}
	for _, boundary := range e.Boundary {
		boundary.reach(reached)
	}
	e.Link.reach(reached)
}
