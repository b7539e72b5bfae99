package dmn

import (
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/engine/feel"
)

// What the trace takes of the budget's steps, which bounds the size of its record.
const (
	traceSteps        = 40
	traceBytesPerStep = 8
)

// requirementSteps is what evaluating a requirement takes of the budget.
const requirementSteps = 8

// run is one evaluation, or one call of a decision service in it.
type run struct {
	env       *feel.Env
	variables feel.Scope
	standard  bool
	result    *Result
	values    map[*node]feel.Value // DMN profile; Zeebe evaluates and records a decision each time that it is required

	// checking is true in [Model.Check]. failedRule then counts from 1.
	checking   bool
	failedRule int
}

// frame is a scope with more names.
type frame struct {
	env     *feel.Env
	entries []feel.Entry
	parent  feel.Scope
}

func (r *run) frame(parent feel.Scope, entries ...feel.Entry) *frame {
	return &frame{env: r.env, entries: entries, parent: parent}
}

// Lookup finds a name in the frame or its parents.
func (f *frame) Lookup(name string) (feel.Value, bool) {
	if f.env.Spend(len(f.entries)/64, feel.Null) != nil {
		return feel.Null, false
	}
	if at := indexOf(f.entries, name); at >= 0 {
		return f.entries[at].Value, true
	}
	if f.parent == nil {
		return feel.Null, false
	}
	return f.parent.Lookup(name)
}

// indexOf returns the index of the last entry with a key, or -1.
func indexOf(entries []feel.Entry, key string) int {
	at := len(entries) - 1
	for at >= 0 && entries[at].Key != key {
		at--
	}
	return at
}

// value evaluates a node. That of a knowledge model or decision service is a function.
func (r *run) value(n *node) (v feel.Value, err error) {
	if v, known := r.values[n]; known {
		return v, nil
	}
	switch {
	case n.kind == knowledgeNode:
		v = feel.NewFunction(n.params, func(args []feel.Value) (feel.Value, error) { return r.callKnowledge(n, bind(n.params, args), nil) })
	case n.kind == serviceNode:
		v = feel.NewFunction(n.params, func(args []feel.Value) (feel.Value, error) { return r.callService(n, args) })
	case n.logic == nil:
		v, _ = r.given(n)
	default:
		if v, err = r.decide(n); err != nil {
			if r.result.FailedDecisionID == "" {
				r.result.FailedDecisionID = n.id
			}
			return feel.Null, err
		}
	}
	r.remember(n, v)
	return v, nil
}

func (r *run) remember(n *node, v feel.Value) {
	if r.standard {
		if r.values == nil {
			r.values = map[*node]feel.Value{}
		}
		r.values[n] = v
	}
}

// given reads the value of a node from the variables. An imported node is found by its qualified or its plain name.
func (r *run) given(n *node) (feel.Value, bool) {
	if r.variables == nil {
		return feel.Null, true
	}
	v, found := r.variables.Lookup(n.qualifier + n.variable)
	if !found && n.qualifier != "" {
		path := strings.Split(n.qualifier, ".")
		path[len(path)-1] = n.variable
		v, found = r.variables.Lookup(path[0])
		for _, key := range path[1:] {
			context, _ := v.AsContext()
			v, found = context.Get(key)
		}
		if !found {
			v, _ = r.variables.Lookup(n.variable)
		}
	}
	return r.env.Convert(r.fromJSON(v, n.typ), n.typ, n.name)
}

// scopeOf evaluates the requirements of a node and adds them to a scope.
func (r *run) scopeOf(n *node, parent feel.Scope) (feel.Scope, error) {
	if len(n.requires) == 0 {
		return parent, nil
	}
	// Charging first also bounds the stack of a service that calls itself through a long chain of decisions.
	if err := r.env.Spend(requirementSteps*len(n.requires), feel.Null); err != nil {
		return nil, err
	}
	scope := r.frame(parent)
	for _, required := range n.requires {
		v, err := r.value(required.node)
		if err != nil {
			return nil, err
		}
		scope.entries = append(scope.entries, feel.Entry{Key: required.as, Value: v})
	}
	return scope, nil
}

func (r *run) decide(n *node) (feel.Value, error) {
	scope, err := r.scopeOf(n, r.variables)
	if err != nil {
		return feel.Null, err
	}
	v, err := r.traced(n, scope)
	switch {
	case err != nil || n.typ == nil:
		return v, err
	case !r.standard:
		return v, checkKind(v, n.typ)
	}
	v, _ = r.env.Convert(v, n.typ, n.name)
	r.result.Decisions[len(r.result.Decisions)-1].Output = v
	return v, nil
}

// checkKind is Zeebe's check of a type.
func checkKind(v feel.Value, t *feel.Type) error {
	if t != nil && !v.IsNull() && v.Kind() != t.Kind {
		return fmt.Errorf("expected '%s' but found '%.1000s'", t.Name, v)
	}
	return nil
}

// traced evaluates the logic of a node and adds it to the trace, without its values if those exceed the budget.
func (r *run) traced(n *node, scope feel.Scope) (feel.Value, error) {
	at := EvaluatedDecision{ID: n.id, Name: n.name, Type: n.logicType}
	v, err := n.logic(r, scope, &at)
	if err == nil {
		err = r.env.Spend(traceSteps+(len(n.id)+len(n.name))/traceBytesPerStep, v)
	}
	if err != nil {
		v = feel.Null
	}
	at.Output = v
	r.result.Decisions = append(r.result.Decisions, at)
	return v, err
}

func bind(params []feel.Field, args []feel.Value) []feel.Entry {
	entries := make([]feel.Entry, len(params), len(params)+1)
	for i, p := range params {
		entries[i] = feel.Entry{Key: p.Name, Value: args[i]}
	}
	return entries
}

// callKnowledge evaluates a knowledge model, which sees its arguments, itself, its requirements, and the scope of the
// caller or else the variables.
func (r *run) callKnowledge(n *node, args []feel.Entry, caller feel.Scope) (feel.Value, error) {
	if caller == nil {
		caller = r.variables
	}
	scope, err := r.scopeOf(n, caller)
	if err != nil {
		return feel.Null, err
	}
	self, _ := r.value(n)
	scope = r.frame(scope, slices.Insert(args, 0, feel.Entry{Key: n.variable, Value: self})...)
	if !r.standard {
		return r.traced(n, scope)
	}
	v, err := n.logic(r, scope, nil)
	return r.returned(n, v), err
}

// returned converts the result of a function to the output type of its variable.
func (r *run) returned(n *node, v feel.Value) feel.Value {
	if t := structure(n.typ); t.Kind == feel.KindFunction {
		v, _ = r.env.Convert(v, t.Item, n.name)
	} else if converted, ok := r.env.Convert(v, n.typ, n.name); ok {
		v = converted // before DMN 1.3 had function types, modelers put the type of the result there
	}
	return v
}

func (r *run) serviceOverVariables(n *node) (feel.Value, error) {
	args := make([]feel.Value, len(n.requires))
	for i, input := range n.requires {
		var ok bool
		if args[i], ok = r.given(input.node); !ok {
			return feel.Null, nil
		}
	}
	return r.callService(n, args)
}

// callService evaluates the output decisions with the arguments in place of the input data and input decisions.
func (r *run) callService(n *node, args []feel.Value) (feel.Value, error) {
	inner := &run{env: r.env, variables: r.variables, standard: true, result: r.result}
	for i, input := range n.requires {
		inner.remember(input.node, args[i])
	}
	outputs := make([]feel.Entry, len(n.outputs))
	for i, output := range n.outputs {
		v, err := inner.value(output.node)
		if err != nil {
			return feel.Null, err
		}
		outputs[i] = feel.Entry{Key: output.variable, Value: v}
	}
	v := feel.NewContext(outputs...)
	if len(outputs) == 1 {
		v = outputs[0].Value
	}
	return r.returned(n, v), r.env.Spend(len(args)+len(outputs), feel.Null)
}
