package bpmn

import (
	"fmt"
	"slices"
)

// sharedVariable warns of an element in a parallel loop that sets a variable which its iteration does not declare.
func (locals declarations) sharedVariable(e *Element) string {
	if e.Parent == nil || e.Parent.Loop != nil { // a looped activity sets its result and has it collected in one step
		return ""
	}
	for _, name := range locals.results(e) {
		for scope := e.Parent; scope != nil && !locals[declaration{scope, name}]; scope = scope.Parent {
			if scope.Loop != nil && !scope.Loop.Sequential {
				return fmt.Sprintf("the parallel iterations of %s share the variable %s, and overwrite each other's value: "+
					"give %[1]s an input mapping with the target %[2]s", scope.ID, name)
			}
		}
	}
	return ""
}

// results lists the variables that the model has an element set outside itself. It omits those that are computed from their own
// value, because a running total is shared on purpose.
func (locals declarations) results(e *Element) (names []string) {
	for _, output := range e.Outputs {
		if output.Source == nil || !slices.Contains(output.Source.Variables(), output.Target[0]) {
			names = append(names, output.Target[0])
		}
	}
	result := ""
	switch {
	case len(e.Outputs) > 0:
	case e.Script != nil && !slices.Contains(e.Script.Expression.Variables(), e.Script.ResultVariable):
		result = e.Script.ResultVariable
	case e.Decision != nil:
		result = e.Decision.ResultVariable
	case e.Loop != nil:
		result = e.Loop.OutputCollection
	}
	if result != "" && !locals[declaration{e, result}] {
		names = append(names, result)
	}
	return names
}

// declaration is a local variable that each instance of an element has.
type declaration struct {
	element *Element
	name    string
}

type declarations map[declaration]bool

func (p *Process) declarations() declarations {
	locals := declarations{}
	for _, e := range p.Elements {
		for _, input := range e.Inputs {
			locals[declaration{e, input.Target[0]}] = true
		}
		if loop := e.Loop; loop != nil {
			locals[declaration{loop.Inner, loop.InputElement}] = true
			locals[declaration{loop.Inner, OutputVariable(loop.OutputElement)}] = true
		}
	}
	return locals
}
