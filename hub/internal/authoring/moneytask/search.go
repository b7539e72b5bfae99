package moneytask

import (
	"slices"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/flows/contract"
)

// search follows the paths of a model, whatever their conditions.
type search struct {
	*model
	// barriers are the steps that a path may enter but not complete. A call of an unknown process is one too, because it may run them.
	barriers      []contract.Step
	entered, left map[*bpmn.Element]bool
	order         []*bpmn.Element       // in which they were entered
	arrived       map[*bpmn.Element]int // the number of an element's incoming flows that were taken
}

func (m *model) newSearch(barriers []contract.Step) *search {
	return &search{
		model: m, barriers: barriers, entered: map[*bpmn.Element]bool{}, left: map[*bpmn.Element]bool{}, arrived: map[*bpmn.Element]int{},
	}
}

// without returns the elements that can be reached without completing any of the steps.
func (m *model) without(steps ...contract.Step) map[*bpmn.Element]bool {
	s := m.newSearch(steps)
	s.enter(m.root)
	return s.entered
}

// after returns the elements that can be reached after one of the steps.
func (m *model) after(steps ...contract.Step) map[*bpmn.Element]bool {
	s := m.newSearch(nil)
	for _, e := range m.with(steps...) {
		s.leave(e)
	}
	return s.entered
}

func (s *search) enter(e *bpmn.Element) {
	if s.entered[e] {
		return
	}
	s.entered[e], s.order = true, append(s.order, e)
	for _, boundary := range e.Boundary {
		if boundary.Event != bpmn.EventCompensation {
			s.enter(boundary)
		}
	}
	callee := s.called[e]
	switch {
	case slices.Contains(s.barriers, StepOf(e)), e.Called != nil && callee == nil && s.barriers != nil:
	case callee != nil:
		s.enter(callee)
		if s.left[callee] {
			s.leave(e)
		}
	case len(e.Starts) > 0:
		for _, first := range slices.Concat(e.Starts, e.EventSubProcesses) {
			s.enter(first)
		}
	case len(s.children[e]) > 0: // a multi-instance body or an ad-hoc sub-process
		for _, child := range s.children[e] {
			if len(child.Incoming) == 0 {
				s.enter(child)
			}
		}
	case e.Type == bpmn.EndEvent && e.Event == bpmn.EventError: // it continues at a catch event, which was entered with its scope
	default:
		s.leave(e)
	}
}

func (s *search) leave(e *bpmn.Element) {
	if s.left[e] {
		return
	}
	s.left[e] = true
	switch {
	case e.Link != nil:
		s.enter(e.Link)
	case e.Parent == nil:
		for _, caller := range s.callers[e] {
			if s.entered[caller] || !s.entered[e] { // the second holds if the search began inside the called process
				s.leave(caller)
			}
		}
	case len(e.Outgoing) == 0:
		s.leave(e.Parent)
	}
	for _, flow := range e.Outgoing {
		s.arrived[flow.Target]++
		if !s.awaitsBarrier(flow.Target) {
			s.enter(flow.Target)
		}
	}
}

// awaitsBarrier reports whether an element is a parallel join with a branch that has not arrived without passing a barrier.
func (s *search) awaitsBarrier(e *bpmn.Element) bool {
	return s.barriers != nil && e.Type == bpmn.ParallelGateway && s.arrived[e] < len(e.Incoming)
}
