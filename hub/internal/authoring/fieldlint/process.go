package fieldlint

import (
	"maps"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/http"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/feel"
	"github.com/payhub/payhub/internal/payment"
)

// assignments are the variables that a process sets itself.
type assignments struct {
	names []string
	// open is true if a worker, a user, a message or a called process can set variables that the model does not name.
	open bool
}

func assignmentsOf(p *bpmn.Process) (a assignments) {
	for _, e := range p.Elements {
		for _, m := range e.Outputs {
			a.names = append(a.names, m.Target[0])
		}
		a.open = a.open || len(e.Listeners) > 0 || e.AdHoc != nil
		switch {
		case e.Script != nil:
			a.names = append(a.names, e.Script.ResultVariable)
		case e.Decision != nil:
			a.names = append(a.names, e.Decision.ResultVariable)
		case e.Loop != nil:
			a.names = append(a.names, e.Loop.InputElement, e.Loop.OutputCollection,
				"loopCounter", "numberOfInstances", "numberOfActiveInstances", "numberOfCompletedInstances", "numberOfTerminatedInstances")
			if e.Loop.OutputElement != nil {
				a.names = append(a.names, e.Loop.OutputElement.Variables()...)
			}
		case isREST(e):
			results, complete := resultsOf(e)
			a.names, a.open = append(a.names, results...), a.open || !complete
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

// mapsConstant reports whether the output mappings of an element read a variable of that name which it has received, and not the hub's.
func mapsConstant(e *bpmn.Element, name string) bool {
	return len(e.Outputs) > 0 && slices.Contains(payment.Rules().Constant, name)
}

// of returns the scope of an expression, given that in which the process starts.
func (s scope) of(p *bpmn.Process, f bpmn.Formula, own assignments) scope {
	s = s.at(p, f.Element, own)
	e := p.Element(f.Element)
	if e != nil && e.Loop != nil {
		e = e.Loop.Inner
	}
	isOutput := e != nil && slices.ContainsFunc(e.Outputs, func(m bpmn.Mapping) bool { return m.Source == f.Expr })
	for name := range s.known {
		if isOutput && receivesVariables(e) && mapsConstant(e, name) {
			s.known[name] = anything
		}
	}
	return s
}

// at returns the scope of the expressions of an element or a sequence flow, given that in which the process starts.
func (s scope) at(p *bpmn.Process, id string, own assignments) scope {
	s.known = maps.Clone(s.known)
	e := p.Element(id)
	if flow := p.Flow(id); flow != nil {
		e = flow.Source.Parent
	}
	if e != nil && e.Loop != nil {
		e = e.Loop.Inner
	}
	if own.open || e != nil && receivesVariables(e) { // its output mappings read what it has received
		s.closed = ""
	}
	for ; e != nil; e = e.Parent {
		for _, m := range e.Inputs {
			s.known[m.Target[0]] = anything
		}
	}
	for _, name := range own.names {
		s.known[name] = anything
	}
	return s
}
