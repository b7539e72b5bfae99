package element

import (
	"github.com/payhub/payhub/engine/feel"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// strictOptions returns the options of [record.StrictVariable] if they make a whole process instance strict. It ignores inner scopes,
// because a call activity sets the variable for the process that it calls.
func strictOptions(view *state.View, processInstance int64) (options feel.Context, strict bool) {
	variable, isSet := view.StoredVariables(processInstance).Get(record.StrictVariable)
	if !isSet {
		return options, false
	}
	options, _ = feel.FromValidJSON(view.Value(variable.Value)).AsContext()
	return options, textOption(options, record.StrictProcess) != ""
}

func textOption(options feel.Context, name string) string {
	value, _ := options.Get(name)
	text, _ := value.AsString()
	return text
}

// strictRules returns the rules of the journal that makes a process instance strict; nil if there is none.
func strictRules(s *step.Step, processInstance int64, d *state.Definition) *record.JournalRules {
	if !d.MayBeStrict {
		return nil
	}
	if journal := step.JournalOf(s, processInstance); journal != nil && journal.IsStrict(&d.Process) {
		return journal.JournalRules
	}
	return nil
}

// eval evaluates an expression of the element. In a strict instance, an unknown name or a type error fails it instead of giving null.
func (x *Execution) eval(e *feel.Expression, scope feel.Scope) (feel.Value, *Failure) {
	if e.IsStatic() {
		return eval(x.Step, e, scope)
	}
	if options, strict := strictOptions(x.View, x.Value.ProcessInstanceKey); strict {
		x.Env.Strict = true
		x.Env.Numeral, x.Env.OnlyNullable = textOption(options, record.StrictAmount), textOption(options, record.StrictProcess)
		defer func() { x.Env.Strict, x.Env.Numeral, x.Env.OnlyNullable = false, "", "" }()
	} else if rules := strictRules(x.Step, x.Value.ProcessInstanceKey, x.Definition); rules != nil {
		x.Env.Strict, x.Env.IsOptional = true, rules.IsOptional
		defer func() { x.Env.Strict, x.Env.IsOptional = false, nil }()
	}
	return eval(x.Step, e, scope)
}

// withStrictHeader returns the headers of a job that is being activated. They are unchanged unless its process instance is strict.
func withStrictHeader(s *step.Step, job *record.Job) record.Document {
	_, strict := strictOptions(s.View, job.ProcessInstanceKey)
	if !strict && len(job.CustomHeaders) > 0 { // Money tasks have no headers to evaluate.
		strict = strictRules(s, job.ProcessInstanceKey, s.View.Definition(job.ProcessDefinitionKey)) != nil
	}
	if !strict {
		return job.CustomHeaders
	}
	b := builderWith(job.CustomHeaders)
	b.Set(record.StrictVariable, 0, []byte(`"true"`))
	return b.Document()
}

// withStrictness returns the variables of a called process. That of a strict instance is strict too, even if it inherits nothing else.
func (x *Execution) withStrictness(variables record.Document) record.Document {
	if _, strict := strictOptions(x.View, x.Value.ProcessInstanceKey); !strict {
		return variables
	}
	if _, isPassed := variables.Get(record.StrictVariable); isPassed {
		return variables
	}
	options, _ := x.View.Variable(x.Value.ProcessInstanceKey, record.StrictVariable)
	b := builderWith(variables)
	b.Add(record.StrictVariable, 0, options)
	return b.Document()
}
