package bpmn

import "slices"

// HasMessageStart reports whether a message can start the process.
func (p *Process) HasMessageStart() bool {
	return slices.ContainsFunc(p.Root().Starts, func(e *Element) bool { return e.Message != nil })
}
