package moneytask

import (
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
	return slices.ContainsFunc(newModel(p, find).elements, isMoneyTask)
}

// IsResultHeader reports whether a task header makes a worker replace the task's result. On a money task that drops the report.
func IsResultHeader(key string) bool {
	return key == sdk.HeaderResultVariable || key == sdk.HeaderResultExpression || key == sdk.HeaderErrorExpression
}

// stepOf returns the static job type of an element; empty if it has none.
func stepOf(e *bpmn.Element) contract.Step {
	if e.Task == nil || e.Task.Type == nil || !e.Task.Type.IsStatic() {
		return ""
	}
	jobType, _ := e.Task.Type.Static().AsString()
	return contract.Step(jobType)
}

func isMoneyTask(e *bpmn.Element) bool {
	return strings.HasPrefix(string(stepOf(e)), contract.StepPrefix)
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
	processes := []*bpmn.Process{p}
	for i := 0; i < len(processes); i++ {
		for _, e := range processes[i].Elements {
			m.elements = append(m.elements, e)
			m.children[e.Parent] = append(m.children[e.Parent], e)
			id := calledID(e)
			if id == "" {
				continue
			}
			callee := find(id)
			if callee == nil {
				continue
			}
			m.called[e], m.callers[callee.Root()] = callee.Root(), append(m.callers[callee.Root()], e)
			if !slices.Contains(processes, callee) {
				processes = append(processes, callee)
			}
		}
	}
	return m
}

// with lists the tasks of some steps.
func (m *model) with(steps ...contract.Step) []*bpmn.Element {
	return slices.DeleteFunc(slices.Clone(m.elements), func(e *bpmn.Element) bool { return !slices.Contains(steps, stepOf(e)) })
}

// catches reports whether an error event catches every error that an element throws.
func (m *model) catches(e *bpmn.Element, visited map[*bpmn.Element]bool) bool {
	if visited[e] { // a recursive call is as safe as the first one
		return true
	}
	visited[e] = true
	if slices.ContainsFunc(e.Boundary, catchesAll) {
		return true
	}
	if e.Parent == nil {
		uncaught := slices.ContainsFunc(m.callers[e], func(caller *bpmn.Element) bool { return !m.catches(caller, visited) })
		return e != m.root && !uncaught
	}
	handles := func(sub *bpmn.Element) bool { return slices.ContainsFunc(sub.Starts, catchesAll) }
	if e.Type != bpmn.EventSubProcess && slices.ContainsFunc(e.Parent.EventSubProcesses, handles) {
		return true
	}
	return m.catches(e.Parent, visited)
}

func catchesAll(event *bpmn.Element) bool {
	return event.Event == bpmn.EventError && (event.Error == nil || event.Error.Code == nil)
}
