package feel

import (
	"fmt"
)

// node is a compiled expression.
type node func(m *machine) Value

// maxWarnings bounds the list of warnings: a filter over a long list must not fill an incident.
const maxWarnings = 100

// What takes one step of the budget besides a round of a loop, a call and a comparison of items.
const (
	nodesPerStep = 64  // of an expression that is evaluated repeatedly
	bytesPerStep = 256 // of a string that is searched or compared
)

// Steps that the slow operations take.
const (
	powerSteps = 50  // a root, logarithm or power in decimals
	zoneSteps  = 200 // reading the rules of a time zone
)

// activation is the state of the program or function that is being evaluated.
type activation struct {
	scope    Scope
	locals   []Value // variables of loops, contexts, filters and functions, by slot
	source   string
	standard bool // the DMN profile
}

// machine is the state of one evaluation. It lives in the Env, so that its slices are used again.
type machine struct {
	frame    activation
	stack    []Value // arguments of calls in progress, and locals of nested programs
	warnings []Warning
	env      *Env
	err      error
	strict   bool
	steps    int // left
	size     int // bytes left
	depth    int // of function calls
	height   int // of the expressions that are being evaluated
	nesting  int // of values that are compared or searched
	hosts    int // calls into the host that are in progress
	zones    map[string]*zone
	regexes  map[string]*regex
}

// start prepares the machine for an evaluation.
func (m *machine) start(env *Env) {
	m.env, m.err, m.depth, m.height, m.nesting = env, nil, 0, 0, 0
	m.strict = env.Strict
	m.warnings, m.stack = m.warnings[:0], m.stack[:0]
	m.steps, m.size = m.limit(env.MaxSteps, DefaultMaxSteps), m.limit(env.MaxSize, DefaultMaxSize)
}

// result returns v, unless the evaluation has failed.
func (m *machine) result(v Value) (Value, error) {
	if m.err != nil {
		return Null, m.err
	}
	return v, nil
}

// fail ends the evaluation with an error; the first one counts.
func (m *machine) fail(err error) Value {
	if m.err == nil {
		m.err = err
	}
	return Null
}

// hard ends the evaluation because the text asks for what cannot be computed; feel-scala throws there, which Zeebe makes
// an incident of. In the DMN profile the result is null.
func (m *machine) hard(why string) Value {
	if m.frame.standard {
		return m.warn(FunctionInvocationFailure, "#", why)
	}
	return m.fail(fmt.Errorf("failed to evaluate expression '%s': %s", m.frame.source, why))
}

// enter guards the recursion over a nested value; leave must follow when it returned true.
func (m *machine) enter() bool {
	if m.nesting == MaxJSONDepth {
		m.fail(fmt.Errorf("%w: a value is nested deeper than %d levels", ErrBudget, MaxJSONDepth))
		return false
	}
	m.nesting++
	return true
}

func (m *machine) leave() { m.nesting-- }

// step takes n steps off the budget and reports whether the evaluation may go on.
func (m *machine) step(n int) bool {
	m.steps -= n
	if m.steps < 0 && m.err == nil {
		m.fail(fmt.Errorf("%w: more than %d steps; simplify it or split the data", ErrBudget, m.limit(m.env.MaxSteps, DefaultMaxSteps)))
	}
	return m.err == nil
}

// grow takes n bytes off the budget and reports whether the evaluation may go on.
func (m *machine) grow(n int) bool {
	m.size -= n
	if n < 0 || m.size < 0 {
		m.fail(fmt.Errorf("%w: more than %d bytes of results; reduce their size", ErrBudget, m.limit(m.env.MaxSize, DefaultMaxSize)))
	}
	return m.err == nil
}

// items returns the items of a list; decoding JSON takes off the budget.
func (m *machine) items(v Value) []Value {
	if v.x == rawJSON && !(m.step(int(v.n)/16+1) && m.grow(int(v.n))) {
		return nil
	}
	return v.items()
}

// entries returns the entries of a context; decoding JSON takes off the budget.
func (m *machine) entries(v Value) []Entry {
	if v.x == rawJSON && !(m.step(int(v.n)/16+1) && m.grow(int(v.n))) {
		return nil
	}
	return v.context().Entries()
}

// get reads a key of a context; searching takes off the budget.
func (m *machine) get(v Value, key string) (Value, bool) {
	c := v.context()
	if !m.step(1 + len(c.raw)/256 + len(c.entries)/16) {
		return Null, false
	}
	return c.Get(key)
}

// measure takes the whole size of a value off the budget: parts that it shares count each time, as in its JSON.
func (m *machine) measure(v Value, depth int) bool {
	if depth > MaxJSONDepth {
		m.fail(fmt.Errorf("%w: the result is nested deeper than %d levels", ErrBudget, MaxJSONDepth))
		return false
	}
	switch {
	case v.kind == KindString || v.x == rawJSON && (v.kind == KindList || v.kind == KindContext):
		return m.grow(int(v.n))
	case v.kind == KindList:
		for _, item := range v.items() {
			if !m.measure(item, depth+1) {
				return false
			}
		}
	case v.kind == KindContext:
		for _, e := range v.context().entries {
			if !m.grow(len(e.Key)) || !m.measure(e.Value, depth+1) {
				return false
			}
		}
	case v.kind == KindRange:
		r := (*Range)(v.p)
		return m.measure(r.Low, depth+1) && m.measure(r.High, depth+1)
	}
	return m.grow(1)
}

func (m *machine) limit(set, standard int) int {
	if set == 0 {
		return standard
	}
	return set
}

// warn adds a warning with up to three values.
func (m *machine) warn(t WarningType, format, name string, args ...Value) Value {
	if m.strict {
		checkWarning(m, t, name, args)
	}
	if len(m.warnings) < maxWarnings {
		w := Warning{Type: t, format: format, name: name}
		copy(w.args[:], args)
		m.warnings = append(m.warnings, w)
	}
	return Null
}
