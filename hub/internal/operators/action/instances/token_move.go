package instances

import (
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/ops"
)

// tokenMove is a token that is to go from one element to another: what that leaves out, and what comes again.
type tokenMove struct {
	graph    flowGraph
	events   []ops.Event
	token    int64 // the element instance where it stands
	from, to string
}

// checkElement refuses an element that is not in the model. Whether a token may begin there, the engine knows.
func (m tokenMove) checkElement() error {
	if _, known := m.graph.step(m.to); known || len(m.graph.steps) == 0 {
		return nil
	}
	var ids []string
	for _, s := range m.graph.steps {
		if s.kind != "startEvent" && s.kind != "boundaryEvent" {
			ids = append(ids, s.id)
		}
	}
	return action.NotFound("use one of "+strings.Join(ids, ", "), "the model has no element %q", m.to)
}

// open are the steps that move money and would be left behind without their outcome being known: the one where the token stands,
// those of the job type that the payment is in doubt about, and those on the way that it leaves out.
func (m tokenMove) open(doubtful string) (steps []string) {
	after, ahead := m.graph.from(m.from), m.graph.from(m.to)
	for _, s := range m.graph.steps {
		if !contract.MovesMoney(s.job) || ahead[s.id] {
			continue
		}
		skipped := after[s.id] && m.graph.from(s.id)[m.to] && !m.was(ops.Left, s.id)
		if s.id == m.from || s.job == doubtful || skipped {
			steps = append(steps, s.id)
		}
	}
	return steps
}

// isMoneyTask reports whether the hub admits and executes a step from the payment's journal.
func isMoneyTask(s flowStep) bool { return strings.HasPrefix(s.job, contract.StepPrefix) }

// was tells whether an element has been entered or left.
func (m tokenMove) was(kind ops.EventKind, element string) bool {
	return slices.ContainsFunc(m.events, func(e ops.Event) bool { return e.Kind == kind && e.ElementID == element })
}

// effect says what would happen, and what that means for money.
func (m tokenMove) effect() action.Effect {
	var keyed, others []string
	ahead := m.graph.from(m.to)
	for _, s := range m.graph.steps {
		switch {
		case !ahead[s.id] || !m.was(ops.Entered, s.id) || s.job == "" || isMoneyTask(s):
		case contract.MovesMoney(s.job):
			keyed = append(keyed, s.id)
		case !slices.Contains(contract.JobTypes(), s.job):
			others = append(others, s.id)
		}
	}
	e := action.Describe("the token moves from %s to %s", m.from, m.to)
	if len(keyed) > 0 {
		e.Sentence += fmt.Sprintf("; if %s runs again, it reuses its idempotency key, so no money moves twice", strings.Join(keyed, ", "))
	}
	if len(others) > 0 {
		steps := strings.Join(others, ", ")
		e.Warn(contract.EffectWarning{Code: "steps-run-again", Reference: steps},
			"; %s may run again: check first that its worker derives an idempotency key from the payment", steps)
	}
	hasMoneyTasks := slices.ContainsFunc(m.graph.steps, isMoneyTask)
	if hasMoneyTasks {
		e.Sentence += "; each leg is executed at most once, an operation that is under way continues, and the settlement completes or " +
			"unwinds what the flow leaves open"
	}
	if len(keyed)+len(others) == 0 && !hasMoneyTasks {
		e.Sentence += "; no step that moves money runs again"
	}
	left, _ := m.graph.step(m.from)
	if left.job != "" && !isMoneyTask(left) && !ahead[m.from] && !slices.Contains(contract.JobTypes(), left.job) {
		e.Warn(contract.EffectWarning{Code: "step-left-open", Reference: m.from}, "; only its worker knows whether %s already took effect",
			m.from)
	}
	return e
}
