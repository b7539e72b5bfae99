package moneytask

import (
	"maps"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/flows/contract"
)

// Finder finds a process by its id; nil if it is not known. It returns the same value each time.
type Finder func(id string) *bpmn.Process

// In reports whether a process has money tasks, itself or in a process that it calls by a static id. The engine starts a payment with
// legs by the same rule.
func In(p *bpmn.Process, find Finder) bool {
	return Having([]*bpmn.Process{p}, find, isMoneyTask)[p]
}

// InEach is [In] for the processes of one deployment.
func InEach(processes []*bpmn.Process) map[*bpmn.Process]bool {
	return Having(processes, FinderOf(processes), isMoneyTask)
}

// Having reports which processes have a wanted element, themselves or in a process that they call by a static id.
func Having(processes []*bpmn.Process, find Finder, wanted func(*bpmn.Element) bool) map[*bpmn.Process]bool {
	var open []*bpmn.Process
	callers := map[*bpmn.Process][]*bpmn.Process{}
	for _, p := range withCallees(processes, find) {
		if slices.ContainsFunc(p.Elements, wanted) {
			open = append(open, p)
		}
		for _, e := range p.Elements {
			if callee := find.callee(e); callee != nil {
				callers[callee] = append(callers[callee], p)
			}
		}
	}
	having := map[*bpmn.Process]bool{}
	for ; len(open) > 0; open = open[1:] {
		if p := open[0]; !having[p] {
			having[p], open = true, append(open, callers[p]...)
		}
	}
	return having
}

// withCallees returns some processes and the known ones that they call, directly or not.
func withCallees(processes []*bpmn.Process, find Finder) (all []*bpmn.Process) {
	seen := map[*bpmn.Process]bool{}
	for open := slices.Clone(processes); len(open) > 0; open = open[1:] {
		p := open[0]
		if seen[p] {
			continue
		}
		seen[p], all = true, append(all, p)
		for _, e := range p.Elements {
			if callee := find.callee(e); callee != nil {
				open = append(open, callee)
			}
		}
	}
	return all
}

// callee returns the process that an element calls by a static id; nil if there is none, or if it is not known.
func (find Finder) callee(e *bpmn.Element) *bpmn.Process {
	if id := calledID(e); id != "" {
		return find(id)
	}
	return nil
}

// IsResultHeader reports whether a task header makes a worker replace the task's result. On a money task that drops the report.
func IsResultHeader(key string) bool {
	return key == sdk.HeaderResultVariable || key == sdk.HeaderResultExpression || key == sdk.HeaderErrorExpression
}

// StepOf returns the static job type of an element; empty if it has none.
func StepOf(e *bpmn.Element) contract.Step {
	if e.Task == nil || e.Task.Type == nil || !e.Task.Type.IsStatic() {
		return ""
	}
	jobType, _ := e.Task.Type.Static().AsString()
	return contract.Step(jobType)
}

func isMoneyTask(e *bpmn.Element) bool {
	return strings.HasPrefix(string(StepOf(e)), contract.StepPrefix)
}

// calledID returns the static id of the process that an element calls; empty if there is none.
func calledID(e *bpmn.Element) string {
	if e.Called == nil || e.Called.ProcessID == nil || !e.Called.ProcessID.IsStatic() {
		return ""
	}
	id, _ := e.Called.ProcessID.Static().AsString()
	return id
}

// model is a process together with the known processes that it calls. A process is represented by its root element.
type model struct {
	root     *bpmn.Element
	elements []*bpmn.Element
	children map[*bpmn.Element][]*bpmn.Element
	called   map[*bpmn.Element]*bpmn.Element   // by call activity
	callers  map[*bpmn.Element][]*bpmn.Element // by process
}

func newModel(p *bpmn.Process, find Finder) *model {
	m := &model{
		root: p.Root(), children: map[*bpmn.Element][]*bpmn.Element{},
		called: map[*bpmn.Element]*bpmn.Element{}, callers: map[*bpmn.Element][]*bpmn.Element{},
	}
	for _, part := range withCallees([]*bpmn.Process{p}, find) {
		for _, e := range part.Elements {
			m.elements = append(m.elements, e)
			m.children[e.Parent] = append(m.children[e.Parent], e)
			if callee := find.callee(e); callee != nil {
				m.called[e], m.callers[callee.Root()] = callee.Root(), append(m.callers[callee.Root()], e)
			}
		}
	}
	return m
}

// with lists the tasks of some steps.
func (m *model) with(steps ...contract.Step) []*bpmn.Element {
	return slices.DeleteFunc(slices.Clone(m.elements), func(e *bpmn.Element) bool { return !slices.Contains(steps, StepOf(e)) })
}

// uncaught returns the elements that can throw an error which no error event catches.
func (m *model) uncaught() map[*bpmn.Element]bool {
	handles := func(sub *bpmn.Element) bool { return slices.ContainsFunc(sub.Starts, catchesAll) }
	found := map[*bpmn.Element]bool{}
	for open := []*bpmn.Element{m.root}; len(open) > 0; open = open[1:] {
		e := open[0]
		if found[e] || slices.ContainsFunc(e.Boundary, catchesAll) {
			continue
		}
		found[e] = true
		if callee := m.called[e]; callee != nil {
			open = append(open, callee)
		}
		if slices.ContainsFunc(e.EventSubProcesses, handles) { // they do not catch each other's errors
			open = append(open, e.EventSubProcesses...)
		} else {
			open = append(open, m.children[e]...)
		}
	}
	return found
}

func catchesAll(event *bpmn.Element) bool {
	return event.Event == bpmn.EventError && (event.Error == nil || event.Error.Code == nil)
}

// PartsOfFlows returns the processes with money tasks, and those that they call.
func PartsOfFlows(processes []*bpmn.Process) map[*bpmn.Process]bool {
	find := FinderOf(processes)
	parts := Having(processes, find, isMoneyTask)
	for _, p := range withCallees(slices.Collect(maps.Keys(parts)), find) {
		parts[p] = true
	}
	return parts
}
