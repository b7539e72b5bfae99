package feel

import (
	"slices"
	"unsafe"
)

// compiler turns a syntax tree into closures. It knows every name that the text itself binds, so that such a variable
// is a slot; only names it does not know are looked up in the scope when the closure runs.
type compiler struct {
	profile   Profile
	builtins  map[string][]*builtin
	declared  []string // names that the host says are in scope
	nodes     int      // compiled so far
	level     int      // of nesting
	height    int      // the deepest level so far
	layers    []layer
	slots     int // in use
	most      int // ever in use
	variables []string
	unknown   []string // calls that no function fits
	usesInput bool     // an input value ("?") was compiled
	reads     *[]Read  // nil unless the caller wants them
}

// layer is one level of names: bound ones, or the keys of a filtered item, which are known only at run time.
type layer struct {
	name    string
	slot    int
	dynamic bool
}

func newCompiler(p Parser) *compiler {
	c := &compiler{profile: p.Profile, builtins: builtins, declared: p.Names}
	if p.Profile == DMN {
		c.builtins = standardBuiltins
	}
	return c
}

func (c *compiler) program(source string, eval node) *Program {
	slices.Sort(c.variables)
	return &Program{
		source: source, profile: c.profile, variables: slices.Compact(c.variables), slots: c.most, eval: eval,
		cost: 1 + c.nodes/nodesPerStep, height: c.height, unknown: c.unknown,
	}
}

// weigh compiles an expression that is evaluated repeatedly, and returns the steps that each time takes.
func (c *compiler) weigh(e expr) (eval node, steps int) {
	before := c.nodes
	eval = c.compile(e)
	return eval, 1 + (c.nodes-before)/nodesPerStep
}

// push binds a name to a new slot.
func (c *compiler) push(name string) (slot int) {
	slot = c.slots
	c.slots++
	c.most = max(c.most, c.slots)
	c.layers = append(c.layers, layer{name: name, slot: slot})
	return slot
}

// pushItem makes the keys of the context in a new slot visible, and the item itself as "item".
func (c *compiler) pushItem() (slot int) {
	slot = c.push("")
	c.layers[len(c.layers)-1].dynamic = true
	return slot
}

// mark and release bound names in a stack-like way.
func (c *compiler) mark() (layers, slots int) { return len(c.layers), c.slots }

func (c *compiler) release(layers, slots int) {
	c.layers, c.slots = c.layers[:layers], slots
}

func (c *compiler) compile(e expr) node {
	c.nodes++
	c.level++
	c.height = max(c.height, c.level)
	n := c.node(e)
	c.level--
	return n
}

func (c *compiler) node(e expr) node {
	switch e := e.(type) {
	case *literal:
		v := e.value
		return func(*machine) Value { return v }
	case *nameRef:
		c.noteRead(e)
		return c.name(e.name)
	case *inputRef:
		c.usesInput = true
		return c.input()
	case *path:
		return compilePath(c, e)
	case *filter:
		return compileFilter(c, e)
	case *negation:
		return compileNegation(c, e)
	case *arithmetic:
		return compileArithmetic(c, e)
	case *comparison:
		c.noteComparison(e)
		return compileComparison(c, e)
	case *logic:
		return compileLogic(c, e)
	case *between:
		return compileBetween(c, e)
	case *instanceOf:
		return compileInstanceOf(c, e)
	case *inTests:
		return compileInTests(c, e)
	case *conditional:
		return c.conditional(e)
	case *loop:
		return compileLoop(c, e)
	case *quantified:
		return compileQuantified(c, e)
	case *listLiteral:
		return c.list(e)
	case *contextLiteral:
		return c.context(e)
	case *lambda:
		return compileLambda(c, e)
	case *call:
		return compileCall(c, e)
	case *rangeLiteral:
		if c.profile == DMN {
			return c.rangeValue(e)
		}
	case *compareTest:
		if c.profile == DMN {
			to := c.compile(e.to)
			return func(m *machine) Value { return comparisonRange(e.op, to(m)) }
		}
	}
	return compileTest(c, e) // what tests an input value; without one it is null
}

func (c *compiler) compileAll(list []expr) []node {
	nodes := make([]node, len(list))
	for i, e := range list {
		nodes[i] = c.compile(e)
	}
	return nodes
}

// find returns the slots of filtered items that could have a key of that name, from the inside out, and the slot it is
// bound to, or -1.
func (c *compiler) find(name string) (items []int, slot int) {
	for i := len(c.layers) - 1; i >= 0; i-- {
		switch l := c.layers[i]; {
		case l.dynamic:
			items = append(items, l.slot)
		case l.name == name:
			return items, l.slot
		}
	}
	return items, -1
}

func (c *compiler) name(name string) node {
	if overloads := c.builtins[name]; overloads != nil && c.profile == DMN {
		f := Value{kind: KindFunction, p: unsafe.Pointer(&function{overloads: overloads})}
		return c.lookup(name, func(*machine) Value { return f })
	}
	return c.lookup(name, func(m *machine) Value {
		if !isOptional(m, name) {
			m.warn(NoVariableFound, "No variable found with name '#'", name)
		}
		return Value{x: missing}
	})
}

// lookup compiles the search for a name in filtered items, bound names and the scope; absent is what it gives otherwise.
func (c *compiler) lookup(name string, absent node) node {
	items, slot := c.find(name)
	isItem := name == "item" && len(items) > 0
	rest := func(m *machine) Value { return m.frame.locals[slot] }
	if slot < 0 {
		if !isItem {
			c.variables = append(c.variables, name)
		}
		rest = func(m *machine) Value {
			if m.frame.scope != nil {
				if v, found := m.frame.scope.Lookup(name); found {
					return v
				}
			}
			return absent(m)
		}
	}
	if len(items) == 0 {
		return rest
	}
	return func(m *machine) Value {
		for _, at := range items {
			item := m.frame.locals[at]
			if item.kind == KindContext {
				if v, found := m.get(item, name); found {
					return v
				}
			}
			if isItem && (item.kind != KindNull || item.x != noItem) {
				return item
			}
		}
		return rest(m)
	}
}

func (c *compiler) input() node {
	if _, slot := c.find("?"); slot >= 0 {
		return func(m *machine) Value { return m.frame.locals[slot] }
	}
	return func(m *machine) Value {
		return m.warn(NoVariableFound, "No input value found.", "")
	}
}

func (c *compiler) list(e *listLiteral) node {
	nodes := c.compileAll(e.items)
	return func(m *machine) Value {
		if !m.grow(valueSize * len(nodes)) {
			return Null
		}
		items := make([]Value, len(nodes))
		for i, n := range nodes {
			items[i] = n(m)
		}
		return List(items...)
	}
}

// context compiles a context literal: an entry sees the ones before it. In the DMN profile a function also sees itself, and
// a key may occur only once.
func (c *compiler) context(e *contextLiteral) node {
	layers, slots := c.mark()
	nodes := make([]node, len(e.keys))
	bound := make([]int, len(e.keys))
	standard := c.profile == DMN
	for i, key := range e.keys {
		if f, isFunction := e.values[i].(*lambda); isFunction && standard {
			bound[i] = c.push(key)
			nodes[i] = recursive(c.compile(f), bound[i])
			continue
		}
		nodes[i] = c.compile(e.values[i])
		bound[i] = c.push(key)
	}
	c.release(layers, slots)
	keys := e.keys
	return func(m *machine) Value {
		if !m.grow(entrySize * len(nodes)) {
			return Null
		}
		list := entryList{entries: make([]Entry, 0, len(nodes))}
		for i, n := range nodes {
			v := n(m)
			m.frame.locals[bound[i]] = v
			if list.set(keys[i], v); standard && len(list.entries) == i {
				return m.warn(InvalidType, "The context has two entries with the key '#'", keys[i])
			}
		}
		return NewContext(list.entries...)
	}
}

// recursive lets the function that define makes find itself in a slot.
func recursive(define node, slot int) node {
	return func(m *machine) Value {
		v := define(m)
		if v.kind == KindFunction {
			(*function)(v.p).outer.locals[slot] = v
		}
		return v
	}
}

func (c *compiler) conditional(e *conditional) node {
	condition, yes, no := c.compile(e.condition), c.compile(e.yes), c.compile(e.no)
	return func(m *machine) Value {
		if m.condition(condition(m)) == yesTri {
			return yes(m)
		}
		return no(m)
	}
}

// rangeValue makes a range that is a value: an argument of a function, in the DMN profile anywhere.
func (c *compiler) rangeValue(e *rangeLiteral) node {
	low, high := c.compile(e.low), c.compile(e.high)
	return func(m *machine) Value {
		return NewRange(Range{Low: low(m), High: high(m), LowClosed: e.lowClosed, HighClosed: e.highClosed})
	}
}

// comparisonRange is the value of a comparison without a left side, such as "< 10" (DMN 10.3.2.7).
func comparisonRange(op comparator, to Value) Value {
	var r Range
	if op != less && op != lessOrEqual {
		r.Low, r.LowClosed = to, op.holds(0)
	}
	if op != greater && op != greaterOrEqual {
		r.High, r.HighClosed = to, op.holds(0)
	}
	v := NewRange(r)
	v.x = int32(op) + 1
	return v
}

// comparisonOf is the inverse of comparisonRange; ok is false for a range with two ends.
func comparisonOf(v Value) (op comparator, to Value, ok bool) {
	r, op := (*Range)(v.p), comparator(v.x-1)
	if op == less || op == lessOrEqual {
		return op, r.High, true
	}
	return op, r.Low, v.x != 0
}

// Sizes that the budget counts.
const (
	valueSize = 24
	entrySize = 40
)
