package moneytask

import (
	"slices"
	"strconv"
	"strings"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/flows/contract"
)

// LintGrants returns a warning for each start whose literal request.grant is not among the names that the settings grant its process.
func LintGrants(p *bpmn.Process, granted []string) []string {
	var w warnings
	for _, e := range p.Elements {
		name := startLiteral(e, "grant")
		if name != "" && !slices.Contains(granted, name) {
			w.add(e, "no tenant has the grant %q for this process, so the start is not admitted: the settings have %q", name, granted)
		}
	}
	return w
}

// checkStartTarget finds a start that has both a grant and a payee, or neither.
func (w *warnings) checkStartTarget(e *bpmn.Element) {
	if StepOf(e) != contract.JobPaymentStart || mapsWholeRequest(e) {
		return
	}
	switch hasGrant, hasPayee := mapsField(e, "grant"), mapsField(e, "payee"); {
	case hasGrant && hasPayee:
		w.add(e, "a named grant chooses the payee: remove either request.grant or request.payee")
	case !hasGrant && !hasPayee:
		w.add(e, "%s needs an input mapping to request.grant or request.payee", contract.JobPaymentStart)
	}
}

// LintFixedGrants returns a warning for each start that comes before the hold, although a fixed account pays its grant. fixed has the
// names of the process's grants with such an account.
func LintFixedGrants(p *bpmn.Process, fixed []string, find Finder) []string {
	var w warnings
	for _, e := range p.Elements {
		name := startLiteral(e, "grant")
		if !slices.Contains(fixed, name) {
			continue
		}
		m := newModel(p, find)
		after := m.newSearch(nil)
		after.leave(e)
		isLater := func(hold *bpmn.Element) bool { return after.entered[hold] }
		if slices.ContainsFunc(m.with(contract.StepReserve, contract.StepTransfer), isLater) {
			w.add(e, "a fixed account pays the grant %q, so the start is not admitted until the payment is COMMITTED: "+
				"move it after the transfer, or into a committed hook", name)
		}
	}
	return w
}

// checkCalled finds the tasks that only a payment's own flow and its hooks may use, in a process that another one calls.
func (w *warnings) checkCalled(p *bpmn.Process) {
	for _, e := range p.Elements {
		step := StepOf(e)
		namesGrant := step == contract.JobPaymentStart && mapsField(e, "grant")
		if namesGrant || step == contract.JobPaymentBalance || step == contract.JobPaymentTally {
			w.add(e, "only a payment's own flow and its hooks may read a balance or a tally, or name a grant, "+
				"so it raises an incident in a called process: move the task to the caller")
		}
	}
}

func (m *model) callsUnknown() bool {
	return slices.ContainsFunc(m.elements, func(e *bpmn.Element) bool { return e.Called != nil && m.called[e] == nil })
}

func mapsWholeRequest(e *bpmn.Element) bool {
	for _, input := range e.Inputs {
		if slices.Equal(input.Target, []string{contract.VarRequest}) {
			return true
		}
	}
	return false
}

// mapsField reports whether a task maps a field of its request, or a part of that field.
func mapsField(e *bpmn.Element, name string) bool {
	for _, input := range e.Inputs {
		if len(input.Target) > 1 && input.Target[0] == contract.VarRequest && input.Target[1] == name {
			return true
		}
	}
	return false
}

// startLiteral returns a field of a start's request; empty unless it is a literal.
func startLiteral(e *bpmn.Element, field string) string {
	if StepOf(e) != contract.JobPaymentStart {
		return ""
	}
	for _, input := range e.Inputs {
		if input.Source == nil || strings.Join(input.Target, ".") != contract.VarRequest+"."+field {
			continue
		}
		if input.Source.IsStatic() {
			return input.Text
		}
		if name, err := strconv.Unquote(strings.TrimSpace(strings.TrimPrefix(input.Source.Source(), "="))); err == nil {
			return name
		}
	}
	return ""
}
