package fieldlint

import (
	"slices"
	"strings"
	"sync"

	"github.com/payhub/payhub/connectors/http"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/feel"
	"github.com/payhub/payhub/internal/payment"
)

// assignments are the variables that a process sets itself.
type assignments struct {
	names map[string]bool
	// locals has the elements with an input mapping, by its target.
	locals map[string]map[*bpmn.Element]bool
	// outputs has the sources of the output mappings.
	outputs map[bpmn.Formula]bool
	// open is true if a worker, a user, a message or a called process can set variables that the model does not name.
	open bool
}

func (a assignments) add(names ...string) {
	for _, name := range names {
		a.names[name] = true
	}
}

// addMappings notes the targets of an element's mappings.
func (a assignments) addMappings(e *bpmn.Element) {
	for _, m := range e.Inputs {
		if a.locals[m.Target[0]] == nil {
			a.locals[m.Target[0]] = map[*bpmn.Element]bool{}
		}
		a.locals[m.Target[0]][e] = true
	}
	for _, m := range e.Outputs {
		a.add(m.Target[0])
		a.outputs[bpmn.Formula{Element: e.ID, Expr: m.Source}] = true
	}
}

// isLocal reports whether an element, or a scope around it, has an input mapping to a variable.
func (a assignments) isLocal(name string, e *bpmn.Element) bool {
	for mappers := a.locals[name]; e != nil && mappers != nil; e = e.Parent {
		if mappers[e] {
			return true
		}
	}
	return false
}

func assignmentsOf(p *bpmn.Process) assignments {
	a := assignments{names: map[string]bool{}, locals: map[string]map[*bpmn.Element]bool{}, outputs: map[bpmn.Formula]bool{}}
	for _, e := range p.Elements {
		a.addMappings(e)
		a.open = a.open || len(e.Listeners) > 0 || e.AdHoc != nil
		switch {
		case e.Script != nil:
			a.add(e.Script.ResultVariable)
		case e.Decision != nil:
			a.add(e.Decision.ResultVariable)
		case e.Loop != nil:
			a.add(e.Loop.InputElement, e.Loop.OutputCollection,
				"loopCounter", "numberOfInstances", "numberOfActiveInstances", "numberOfCompletedInstances", "numberOfTerminatedInstances")
			if e.Loop.OutputElement != nil {
				a.add(e.Loop.OutputElement.Variables()...)
			}
		case isREST(e):
			results, complete := resultsOf(e)
			a.add(results...)
			a.open = a.open || !complete
		case len(e.Outputs) == 0:
			a.open = a.open || receivesVariables(e)
		}
	}
	return a
}

// receivesVariables reports whether an element gets variables from outside the model.
func receivesVariables(e *bpmn.Element) bool {
	isEvent := slices.Contains([]bpmn.EventType{bpmn.EventSignal, bpmn.EventError, bpmn.EventEscalation}, e.Event)
	return isEvent || e.Message != nil || e.UserTask != nil || e.Called != nil || e.Task != nil && !isREST(e)
}

func isREST(e *bpmn.Element) bool {
	if e.Task == nil || e.Task.Type == nil {
		return false
	}
	jobType, _ := e.Task.Type.Static().AsString()
	return jobType == http.JobType || jobType == http.JobTypeCamunda
}

func header(e *bpmn.Element, key string) string {
	if i := slices.IndexFunc(e.Task.Headers, func(h bpmn.Header) bool { return h.Key == key }); i >= 0 {
		return strings.TrimSpace(e.Task.Headers[i].Value)
	}
	return ""
}

// resultsOf returns the variables that a REST task sets. complete is false unless its resultExpression is written as a context.
func resultsOf(e *bpmn.Element) (names []string, complete bool) {
	variable, text := header(e, sdk.HeaderResultVariable), header(e, sdk.HeaderResultExpression)
	if variable != "" {
		names = append(names, variable)
	}
	program, err := sdk.CompileHeader(sdk.HeaderResultExpression, text)
	if program == nil {
		return names, err == nil
	}
	result, _ := program.Eval(&feel.Env{}, nil)
	context, isContext := result.AsContext()
	for _, entry := range context.Entries() {
		names = append(names, entry.Key)
	}
	source := strings.TrimSpace(program.Source())
	return names, isContext && strings.HasPrefix(source, "{") && strings.HasSuffix(source, "}")
}

var constants = sync.OnceValue(func() []string { return payment.Rules().Constant })

// mapsConstant reports whether the output mappings of an element read a variable of that name which it has received, and not the hub's.
func mapsConstant(e *bpmn.Element, name string) bool {
	return len(e.Outputs) > 0 && slices.Contains(constants(), name)
}

// of returns the scope of an expression, given that in which the process starts.
func (s scope) of(p *bpmn.Process, f bpmn.Formula, own assignments) scope {
	e := p.Element(f.Element)
	if flow := p.Flow(f.Element); flow != nil {
		e = flow.Source.Parent
	}
	if e != nil && e.Loop != nil {
		e = e.Loop.Inner
	}
	receives := e != nil && receivesVariables(e) // its output mappings read what it has received
	if own.open || receives {
		s.closed = ""
	}
	s.isOwn = func(name string) bool {
		return own.names[name] || own.isLocal(name, e) || receives && own.outputs[f] && mapsConstant(e, name)
	}
	return s
}
