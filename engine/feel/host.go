package feel

import (
	"fmt"
	"unsafe"
)

// This file is what a host language needs that evaluates many FEEL texts as one, as DMN does with its boxed expressions.

// Parser reads FEEL texts that share the declarations of a model.
type Parser struct {
	Profile Profile
	// Names are the variables in scope. A function among them hides the built-in function of its name, and in the DMN profile
	// they may hold keywords and operators, as "Profit and Loss" and "Pre-bureau Risk" do.
	Names []string
	// Keys are such names of context entries. They are recognised behind a dot and inside a filter.
	Keys []string
	// Types are the types of the model, which texts refer to by name.
	Types []*Type
}

// Parse reads an expression. The error is a *ParseError.
func (p Parser) Parse(src string) (*Program, error) {
	tree, problem := parseWhole(newParser(src, p), (*parser).expression)
	if problem != nil {
		return nil, problem
	}
	c := newCompiler(p)
	return c.program(src, c.compile(tree)), nil
}

// ParseUnaryTests reads unary tests, as in a cell of a decision table. The error is a *ParseError.
func (p Parser) ParseUnaryTests(src string) (*Program, error) {
	tree, problem := parseWhole(newParser(src, p), parseUnaryTests)
	if problem != nil {
		return nil, problem
	}
	c := newCompiler(p)
	input := c.push("?")
	if p.Profile == Camunda {
		c.layers = append(c.layers, layer{name: "cellInput", slot: input})
	}
	program := c.program(src, compileTest(c, tree))
	program.constants = constantTestsOf(tree)
	return program, nil
}

// ParseType reads a type, such as "number" or "list<date>". The error is a *ParseError.
func (p Parser) ParseType(src string) (*Type, error) {
	reader := newParser(src, p)
	tree, problem := parseWhole(reader, func(reader *parser) expr {
		if t := parseType(reader); t != nil {
			return t
		}
		return nil
	})
	switch {
	case problem != nil:
		return nil, problem
	case reader.unknownType != "":
		return nil, reader.problemAt(0, "unknown type '"+reader.unknownType+"'")
	}
	return tree.(*Type), nil
}

// Run calls evaluate as one evaluation: the programs that it evaluates with e share one budget and one list of warnings.
// [Env.Spend], [Env.Convert] and [Env.Call] may be used only while it runs.
func (e *Env) Run(evaluate func() (Value, error)) (Value, error) {
	m := &e.machine
	if m.hosts == 0 {
		m.start(e)
	}
	v := callHost(m, evaluate)
	if m.err == nil {
		m.measure(v, 0)
	}
	return m.result(v)
}

// Spend takes steps and the size of a value that the host keeps off the budget. The error is the one that has ended the
// evaluation, if any.
func (e *Env) Spend(steps int, kept Value) error {
	m := &e.machine
	if m.step(steps) && kept.kind != KindNull {
		m.measure(kept, 0)
	}
	return m.err
}

// Convert returns v as a value of the type t, with the implicit conversions of the DMN profile. If v does not conform, it
// returns null and false and adds a warning that names the subject.
func (e *Env) Convert(v Value, t *Type, subject string) (Value, bool) {
	m := &e.machine
	if converted, ok := convert(m, v, t); ok {
		return converted, true
	}
	if len(m.warnings) < maxWarnings {
		m.warn(InvalidType, "#: '%' does not conform to ", subject, v)
		m.warnings[len(m.warnings)-1].detail = t.Name
	}
	return Null, false
}

// Call invokes the function f with named arguments by the rules of the DMN profile. If f is no function or the arguments do
// not fit, the result is null with a warning that has the given name.
func (e *Env) Call(name string, f Value, args []Entry) (Value, error) {
	m := &e.machine
	site := callSite{name: name, params: make([]string, len(args)), standard: true}
	values := make([]Value, len(args))
	for i, arg := range args {
		site.params[i], values[i] = arg.Key, arg.Value
	}
	return m.result(site.call(m, f, values))
}

// NewFunction returns a FEEL function that calls body with one argument per parameter. An error of body ends the
// evaluation. The programs that body evaluates with the caller's Env share the caller's budget. body must not keep args.
func NewFunction(params []Field, body func(args []Value) (Value, error)) Value {
	return Value{kind: KindFunction, p: unsafe.Pointer(&function{params: params, host: body, height: hostHeight})}
}

// hostHeight is the stack that a function of the host is taken to use, in levels of nested expressions.
const hostHeight = 150

func callHost(m *machine, evaluate func() (Value, error)) Value {
	m.hosts++
	defer func() { m.hosts-- }()
	v, err := evaluate()
	if err != nil {
		return m.fail(err)
	}
	return v
}

// evalNested evaluates the program as a part of the evaluation that is under way.
func (p *Program) evalNested(m *machine, scope Scope, input Value) Value {
	if !m.step(p.cost) || !descend(m, p.height) {
		return Null
	}
	outer, base := m.frame, len(m.stack)
	m.stack = append(m.stack, make([]Value, p.slots)...)
	m.frame = activation{scope: scope, locals: m.stack[base:], source: p.source, standard: p.profile == DMN}
	if p.slots > 0 {
		m.frame.locals[0] = input
	}
	v := p.eval(m)
	m.frame, m.stack = outer, m.stack[:base]
	m.height -= p.height
	return v
}

// descend reserves stack for an expression that is nested height levels deep. If it succeeds, the caller takes height off
// m.height afterwards.
func descend(m *machine, height int) bool {
	if m.height+height > maxHeight {
		m.fail(fmt.Errorf("%w: calls and expressions are nested more than %d levels deep", ErrBudget, maxHeight))
		return false
	}
	m.height += height
	return true
}
