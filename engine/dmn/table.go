package dmn

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/engine/feel"
)

// table is a compiled decision table.
type table struct {
	hitPolicy   string
	aggregation string // only with COLLECT
	inputs      []column
	outputs     []column
	rules       []rule
	subject     string
	cells       int // in all rules
	distinct    int // of these
}

type column struct {
	id, name, label string
	value           *feel.Program // the input expression, or the default output; may be nil
	typ             *feel.Type    // DMN profile: with the allowed values
	priorities      *feel.Program // the output values as a list; may be nil
}

// cellKey identifies the entries that share an index.
type cellKey struct {
	input int
	text  string
}

type rule struct {
	id      string
	tests   []cell // without those that every value passes
	outputs []*feel.Program
}

// cell is an input entry. Equal constant entries of a column share an index, so that they are tested once.
type cell struct {
	input int
	index int
	tests *feel.Program
}

var (
	hitPolicies = []string{"UNIQUE", "FIRST", "PRIORITY", "ANY", "COLLECT", "RULE ORDER", "OUTPUT ORDER"}
	aggregators = map[string]*feel.Program{"SUM": formula("sum(x)"), "MIN": formula("min(x)"), "MAX": formula("max(x)"), "COUNT": formula("count(x)")}
	inRange     = formula("x[1] in x[2]")
)

func (c *compiler) table(e *element) expression {
	t := &table{hitPolicy: cmp.Or(e.attr("hitPolicy"), "UNIQUE"), aggregation: e.attr("aggregation"), subject: subjectOf(e)}
	outputs := e.all("output")
	switch {
	case !slices.Contains(hitPolicies, t.hitPolicy):
		return c.fail(e, "the hit policy '%.200s' is not one of %s", t.hitPolicy, strings.Join(hitPolicies, ", "))
	case t.aggregation != "" && aggregators[t.aggregation] == nil:
		return c.fail(e, "the aggregation '%.200s' is not one of SUM, MIN, MAX, COUNT", t.aggregation)
	case len(outputs) == 0:
		return c.fail(e, "a decision table needs an output")
	case t.hitPolicy != "COLLECT":
		t.aggregation = ""
	case t.aggregation != "" && len(outputs) > 1:
		return c.fail(e, "hit policy 'COLLECT' with aggregator is not defined for compound output")
	}
	for _, input := range e.all("input") {
		x := input.child("inputExpression")
		if x == nil {
			return c.fail(input, "the input expression is missing")
		}
		t.inputs = append(t.inputs, column{
			id: input.attr("id"), label: cmp.Or(input.attr("label"), x.childText("text")), value: c.literal(x),
			typ: c.columnType(x, input.child("inputValues")),
		})
	}
	for _, output := range outputs {
		if len(outputs) > 1 && output.attr("name") == "" {
			return c.fail(output, "each of several outputs needs a name")
		}
		t.outputs = append(t.outputs, c.output(t, output, len(outputs) == 1))
	}
	constant := map[cellKey]cell{}
	for _, r := range e.all("rule") {
		t.rules = append(t.rules, c.rule(t, r, constant))
	}
	if t.givesList() && structure(c.typeNamed(e, e.attr("typeRef"))).Kind != feel.KindList {
		return t.evaluate // some modelers write the type of one hit there
	}
	return c.typed(t.evaluate, e)
}

func (t *table) givesList() bool {
	return t.hitPolicy == "COLLECT" && t.aggregation == "" || strings.HasSuffix(t.hitPolicy, "ORDER")
}

// columnType is the type of e with its allowed values, or nil. Zeebe checks neither.
func (c *compiler) columnType(e, values *element) *feel.Type {
	if !c.model.standard || e.attr("typeRef") == "" && values == nil {
		return nil
	}
	name := strings.TrimSpace(e.attr("typeRef") + " " + values.childText("text"))
	return &feel.Type{Name: name, Base: c.typeNamed(e, e.attr("typeRef")), Constraint: c.tests(values)}
}

func (c *compiler) output(t *table, e *element, only bool) column {
	values := e.child("outputValues")
	o := column{id: e.attr("id"), name: e.attr("name"), label: cmp.Or(e.attr("label"), e.attr("name")), typ: c.columnType(e, values)}
	if s := structure(o.typ); only && t.givesList() && s.Kind == feel.KindList {
		o.typ.Base = nil // some modelers write the type of the whole result there
	}
	if t.aggregation == "COUNT" && o.typ != nil {
		o.typ.Base = nil
	}
	if d := e.child("defaultOutputEntry"); d.childText("text") != "" {
		o.value = c.literal(d)
	}
	if values != nil && (t.hitPolicy == "PRIORITY" || t.hitPolicy == "OUTPUT ORDER") {
		var err error
		if o.priorities, err = feel.Parse("["+values.childText("text")+"\n]", feel.DMN); err != nil {
			c.fail(values, "the output values must be a list of values in priority order: %w", err)
		}
	}
	return o
}

func (c *compiler) rule(t *table, e *element, constant map[cellKey]cell) rule {
	r := rule{id: e.attr("id")}
	inputs, outputs := e.all("inputEntry"), e.all("outputEntry")
	if len(inputs) != len(t.inputs) || len(outputs) != len(t.outputs) {
		c.fail(e, "the rule has %d input and %d output entries, but the table has %d inputs and %d outputs",
			len(inputs), len(outputs), len(t.inputs), len(t.outputs))
	}
	for i, entry := range inputs {
		tests := c.tests(entry)
		if tests == nil {
			continue
		}
		key := cellKey{i, tests.Source()}
		test, shared := constant[key]
		if !shared {
			test = cell{input: i, index: t.distinct, tests: tests}
			t.distinct++
		}
		if len(tests.Variables()) == 0 && !strings.Contains(key.text, "random") && !strings.Contains(key.text, "uuid") {
			constant[key] = test
		}
		r.tests = append(r.tests, test)
		t.cells++
	}
	for _, entry := range outputs {
		if c.model.standard && entry.childText("text") == "-" {
			r.outputs = append(r.outputs, null)
		} else {
			r.outputs = append(r.outputs, c.literal(entry))
		}
	}
	return r
}

func (t *table) evaluate(r *run, scope feel.Scope, trace *EvaluatedDecision) (feel.Value, error) {
	if trace == nil {
		trace = &EvaluatedDecision{}
	}
	trace.Inputs = make([]EvaluatedInput, 0, len(t.inputs))
	for i := range t.inputs {
		in := &t.inputs[i]
		v, ok, err := t.columnValue(r, in, in.value, scope)
		if !ok {
			return feel.Null, err
		}
		trace.Inputs = append(trace.Inputs, EvaluatedInput{ID: in.id, Name: in.label, Value: v})
	}
	if err := r.env.Spend((len(t.rules)+t.cells)/32, feel.Null); err != nil {
		return feel.Null, err
	}
	if r.checking {
		if err := t.checkRules(r, scope, trace.Inputs); err != nil {
			return feel.Null, err
		}
	}
	var few [256]verdict
	verdicts := few[:]
	if t.distinct > len(few) {
		verdicts = make([]verdict, t.distinct)
	}
	for i := range t.rules {
		rule := &t.rules[i]
		if matches, err := rule.matches(r.env, scope, trace.Inputs, verdicts); err != nil {
			return feel.Null, err
		} else if !matches {
			continue
		}
		hit := MatchedRule{ID: rule.id, Index: i + 1, Outputs: make([]EvaluatedOutput, len(t.outputs))}
		for j := range t.outputs {
			out := &t.outputs[j]
			v, ok, err := t.columnValue(r, out, rule.outputs[j], scope)
			if !ok {
				return feel.Null, err
			}
			hit.Outputs[j] = EvaluatedOutput{ID: out.id, Name: out.label, Value: v}
		}
		if err := r.env.Spend(len(rule.id)/traceBytesPerStep, feel.Null); err != nil {
			return feel.Null, err
		}
		if trace.Rules = append(trace.Rules, hit); t.hitPolicy == "FIRST" {
			break
		}
	}
	if len(trace.Rules) == 0 {
		return t.defaults(r, scope)
	}
	return t.applyHitPolicy(r, trace.Rules)
}

// columnValue evaluates an input expression or an output entry. ok is false on an error, and with a warning for a value
// that the column does not allow.
func (t *table) columnValue(r *run, c *column, p *feel.Program, scope feel.Scope) (v feel.Value, ok bool, err error) {
	if v, err = p.Eval(r.env, scope); err != nil {
		return feel.Null, false, err
	}
	if ok = true; c.typ != nil {
		v, ok = r.env.Convert(v, c.typ, cmp.Or(c.label, t.subject))
	}
	err = r.env.Spend(1+(len(c.id)+len(c.label))/traceBytesPerStep, v)
	return v, ok && err == nil, err
}

// verdict is what is known of a cell in one evaluation.
type verdict uint8

const (
	untested verdict = iota
	passed
	failed
)

func (r *rule) matches(env *feel.Env, scope feel.Scope, inputs []EvaluatedInput, verdicts []verdict) (bool, error) {
	for _, c := range r.tests {
		switch verdicts[c.index] {
		case failed:
			return false, nil
		case untested:
			v, err := c.tests.EvalTests(env, scope, inputs[c.input].Value)
			if holds, isBoolean := v.AsBool(); !holds || !isBoolean {
				verdicts[c.index] = failed
				return false, err
			}
			verdicts[c.index] = passed
		}
	}
	return true, nil
}

// defaults is the result when no rule matches. Zeebe leaves out the outputs that have no default.
func (t *table) defaults(r *run, scope feel.Scope) (feel.Value, error) {
	var entries []feel.Entry
	found := false
	for _, out := range t.outputs {
		if out.value == nil && !r.standard {
			continue
		}
		v, err := cmp.Or(out.value, null).Eval(r.env, scope)
		if err != nil {
			return feel.Null, err
		}
		entries, found = append(entries, feel.Entry{Key: out.name, Value: v}), found || out.value != nil
	}
	switch err := r.env.Spend(1+len(t.outputs), feel.Null); {
	case !found || err != nil:
		return feel.Null, err
	case len(entries) == 1:
		return entries[0].Value, nil
	}
	return feel.NewContext(entries...), nil
}

// valueOf is the output of a rule: a context if the table has several outputs.
func (t *table) valueOf(hit MatchedRule) feel.Value {
	entries := make([]feel.Entry, 0, len(hit.Outputs))
	for i, out := range hit.Outputs {
		if at := indexOf(entries, t.outputs[i].name); at >= 0 {
			entries[at].Value = out.Value
		} else {
			entries = append(entries, feel.Entry{Key: t.outputs[i].name, Value: out.Value})
		}
	}
	if len(entries) == 1 {
		return entries[0].Value
	}
	return feel.NewContext(entries...)
}

func (t *table) applyHitPolicy(r *run, hits []MatchedRule) (v feel.Value, err error) {
	switch t.hitPolicy {
	case "UNIQUE":
		if len(hits) > 1 {
			return v, fmt.Errorf("multiple values aren't allowed for UNIQUE hit policy. found: '%s'", t.describe(hits))
		}
	case "ANY":
		first := t.valueOf(hits[0])
		if at := slices.IndexFunc(hits[1:], func(hit MatchedRule) bool { return !t.valueOf(hit).Equal(first) }); at >= 0 {
			return v, fmt.Errorf("different values aren't allowed for ANY hit policy. found: '%s'", t.describe([]MatchedRule{hits[0], hits[at+1]}))
		}
	case "PRIORITY", "OUTPUT ORDER":
		if hits, err = t.byPriority(r, hits); err != nil {
			return v, err
		}
	}
	if !t.givesList() && t.aggregation == "" {
		return t.valueOf(hits[0]), nil
	}
	values := make([]feel.Value, len(hits))
	for i, hit := range hits {
		values[i] = t.valueOf(hit)
		if !r.standard && t.aggregation != "" && t.aggregation != "COUNT" && values[i].Kind() != feel.KindNumber {
			return v, fmt.Errorf("expected number but found '%.1000s'", values[i])
		}
	}
	if t.aggregation != "" {
		return r.apply(aggregators[t.aggregation], feel.List(values...))
	}
	return feel.List(values...), nil
}

// byPriority sorts hits by the position of their outputs in the output values, column by column. Other outputs come last.
func (t *table) byPriority(r *run, hits []MatchedRule) ([]MatchedRule, error) {
	ranks := make(map[int][]int, len(hits))
	for i, out := range t.outputs {
		list, err := cmp.Or(out.priorities, null).Eval(r.env, nil)
		priorities, _ := list.AsList()
		if err = cmp.Or(err, r.env.Spend(len(hits)*len(priorities)/8, feel.Null)); err != nil {
			return nil, err
		}
		for _, hit := range hits {
			v := hit.Outputs[i].Value
			rank := slices.IndexFunc(priorities, func(p feel.Value) bool {
				if p.Kind() == feel.KindRange {
					inside, _ := r.apply(inRange, feel.List(v, p))
					return inside.Equal(feel.Bool(true))
				}
				return p.Equal(v)
			})
			if rank < 0 {
				rank = len(priorities)
			}
			ranks[hit.Index] = append(ranks[hit.Index], rank)
		}
	}
	return slices.SortedStableFunc(slices.Values(hits), func(a, b MatchedRule) int { return slices.Compare(ranks[a.Index], ranks[b.Index]) }), nil
}

// describe writes the outputs of the first hits as Zeebe's messages do.
func (t *table) describe(hits []MatchedRule) string {
	var maps []string
	for _, hit := range hits[:min(len(hits), 20)] {
		var pairs []string
		for i, out := range hit.Outputs {
			pairs = append(pairs, fmt.Sprintf("%s -> %.200s", cmp.Or(t.outputs[i].name, "null"), out.Value))
		}
		maps = append(maps, "Map("+strings.Join(pairs, ", ")+")")
	}
	return "List(" + strings.Join(maps, ", ") + ")"
}
