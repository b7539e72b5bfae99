package feel

import (
	"fmt"
	"slices"
	"strings"
	"unsafe"
)

// Limits of the stack.
const (
	maxCallDepth = 1000    // of functions that call each other
	maxHeight    = 300_000 // levels of the expressions that are being evaluated, over all calls
)

// function is the content of a FEEL function: one that a text defines, one of the host, or a built-in one.
type function struct {
	params []Field
	height int

	body  node
	outer activation // around its definition; the parameters follow its locals
	slots int
	cost  int

	host      func(args []Value) (Value, error)
	overloads []*builtin
}

// takes reports whether the function can be called with n positional arguments.
func (f *function) takes(n int) bool {
	return f.overloads == nil && n == len(f.params) || slices.ContainsFunc(f.overloads, func(b *builtin) bool { return b.accepts(n) })
}

func (f *function) names() []string {
	names := make([]string, len(f.params))
	for i, p := range f.params {
		names[i] = p.Name
	}
	return names
}

func compileLambda(c *compiler, e *lambda) node {
	layers, slots := c.mark()
	captured := c.slots
	for _, p := range e.params {
		c.push(p.Name)
	}
	body, cost := c.weigh(e.body)
	most, height := c.most, c.height
	if e.external {
		body = func(m *machine) Value {
			return m.fail(fmt.Errorf("failed to evaluate expression '%s': external functions (Java, PMML) are not supported; "+
				"use a service task instead", m.frame.source))
		}
	}
	c.release(layers, slots)
	return func(m *machine) Value {
		if !m.step(captured / 8) {
			return Null
		}
		f := &function{params: e.params, body: body, outer: m.frame, slots: most, cost: cost + most/32, height: height}
		f.outer.locals = slices.Clone(m.frame.locals[:captured])
		return Value{kind: KindFunction, p: unsafe.Pointer(f)}
	}
}

// invoke calls a function with positional arguments that it takes.
func (m *machine) invoke(f *function, args []Value) (v Value) {
	if m.depth == maxCallDepth {
		return m.fail(fmt.Errorf("%w: function calls are nested more than %d levels deep", ErrBudget, maxCallDepth))
	}
	if !m.step(max(f.cost, 1)) || !descend(m, f.height) {
		return Null
	}
	m.depth++
	switch {
	case f.host != nil:
		v = callHost(m, func() (Value, error) { return f.host(args) })
	case f.overloads != nil:
		v = m.builtin(f.overloads[0].name, fitByNumber(f.overloads, len(args)), slices.Clone(args))
	default:
		caller := m.frame
		m.frame = f.outer
		m.frame.locals = make([]Value, f.slots)
		copy(m.frame.locals[copy(m.frame.locals, f.outer.locals):], args)
		v = f.body(m)
		m.frame = caller
	}
	m.depth--
	m.height -= f.height
	return v
}

// compileCall compiles an invocation. A function that the text binds or the host declares hides a built-in function, which
// hides other variables of the scope.
func compileCall(c *compiler, e *call) node {
	if name := singleSpaced(e.name); name != e.name && e.target == nil && c.builtins[name] != nil {
		e = &call{name: name, args: e.args, params: e.params}
	}
	args := compileArguments(c, e.args)
	site := &callSite{name: e.name, params: e.params, standard: c.profile == DMN}
	switch {
	case e.callee != nil:
		return site.compile(c.compile(e.callee), args, nil)
	case e.target != nil:
		target, name := c.compile(e.target), e.name
		return site.compile(func(m *machine) Value {
			v := target(m)
			if v.kind != KindContext {
				m.warn(InvalidType, "Expected context but found '%'", "", v)
				return m.hard("Expected context but found '" + excerptOf(v, maxExcerpt) + "'")
			}
			f, _ := m.get(v, name)
			return f
		}, args, nil)
	}
	_, slot := c.find(e.name)
	hidden := slot >= 0 || slices.Contains(c.declared, e.name)
	if !hidden {
		c.checkBuiltinCall(e)
	}
	var builtIn node
	if overloads := c.builtins[e.name]; overloads != nil {
		site.noResult = "'" + e.name + "': it has no result for " + describeFirstArgument(e)
		builtIn = compileCallBuiltin(site, args, overloads)
		if !hidden {
			return builtIn
		}
	}
	return site.compile(c.lookup(e.name, func(*machine) Value { return Null }), args, builtIn)
}

// singleSpaced joins the words of a name with one space each. Text copied from a document often has no-break spaces.
func singleSpaced(name string) string { return strings.Join(strings.FieldsFunc(name, isSpace), " ") }

// compileArguments compiles arguments; a range is a value there.
func compileArguments(c *compiler, list []expr) []node {
	nodes := make([]node, len(list))
	for i, e := range list {
		if r, isRange := e.(*rangeLiteral); isRange {
			nodes[i] = c.rangeValue(r)
		} else {
			nodes[i] = c.compile(e)
		}
	}
	return nodes
}

// callSite is what an invocation says about the function that it calls.
type callSite struct {
	name     string
	params   []string // names of the arguments; nil when they are positional
	standard bool     // the DMN profile
	noResult string   // names a built-in function and its first argument, for explainNull
}

func describeFirstArgument(e *call) string {
	if len(e.args) > 0 && e.params == nil && referenceOf(e.args[0]) != "" {
		return "'" + referenceOf(e.args[0]) + "'"
	}
	return "its first argument"
}

// compile compiles the call of a function that is found at run time. If callee gives no function, a fallback that is not nil
// is evaluated instead.
func (s *callSite) compile(callee node, args []node, fallback node) node {
	return func(m *machine) Value {
		f := callee(m)
		if f.kind != KindFunction && fallback != nil {
			return fallback(m)
		}
		base := len(m.stack)
		v := s.call(m, f, pushArguments(m, args))
		m.stack = m.stack[:base]
		return v
	}
}

// pushArguments evaluates arguments onto the stack, which the caller cuts back.
func pushArguments(m *machine, args []node) []Value {
	base := len(m.stack)
	for _, arg := range args {
		v := arg(m)
		m.stack = append(m.stack, v)
	}
	return m.stack[base:len(m.stack):len(m.stack)]
}

// call binds arguments, which it may change, to the parameters of a function and invokes it.
func (s *callSite) call(m *machine, callee Value, args []Value) Value {
	if m.err != nil {
		return Null
	}
	if callee.kind != KindFunction {
		return s.missing(m, len(args))
	}
	f := (*function)(callee.p)
	if s.params != nil && !m.step(len(args)*len(f.params)/nodesPerStep) {
		return Null
	}
	switch {
	case s.params != nil && f.overloads != nil:
		fitting, order := fitByName(f.overloads, s.params)
		if fitting == nil {
			return s.missing(m, len(args))
		}
		return m.builtin(s.name, fitting, reorder(args, order, Null))
	case s.params != nil:
		order := argumentOrder(f.names(), s.params)
		if order == nil {
			return s.missing(m, len(args))
		}
		args = reorder(args, order, Null)
	case !f.takes(len(args)):
		return s.missing(m, len(args))
	}
	for i, p := range f.params {
		v, ok := convert(m, args[i], p.Type)
		if !ok || !s.standard && v.kind != args[i].kind {
			return m.warn(FunctionInvocationFailure, "Failed to invoke function '#': Illegal argument: '%'", s.name, args[i])
		}
		args[i] = v
	}
	return m.invoke(f, args)
}

// argumentOrder returns for each parameter the index of the argument of its name, or -1. It returns nil when an argument has
// the name of no parameter.
func argumentOrder(params, names []string) []int {
	order := slices.Repeat([]int{-1}, len(params))
	for i, name := range names {
		at := slices.Index(params, name)
		if at < 0 {
			return nil
		}
		order[at] = i
	}
	return order
}

func reorder[T any](args []T, order []int, absent T) []T {
	sorted := make([]T, len(order))
	for i, from := range order {
		if sorted[i] = absent; from >= 0 {
			sorted[i] = args[from]
		}
	}
	return sorted
}

// missing warns that no function fits a call with n arguments.
func (s *callSite) missing(m *machine, n int) Value {
	if len(m.warnings) < maxWarnings {
		detail := fmt.Sprintf(" and %d parameters", n)
		if s.params != nil {
			detail = " and parameters: " + strings.Join(s.params, ",")
		}
		m.warn(NoFunctionFound, "No function found with name '#'", s.name)
		m.warnings[len(m.warnings)-1].detail = detail
	}
	return Null
}
