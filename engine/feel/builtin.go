package feel

import (
	"maps"
	"slices"
	"strings"
)

// builtin is one signature of a built-in function. Functions with several numbers of parameters have several.
type builtin struct {
	name     string
	params   []string
	kinds    []kinds
	variadic bool // the last parameter takes any number of arguments, one at least
	call     func(m *machine, args []Value) Value
}

// kinds is a set of kinds that an argument may have.
type kinds uint16

func kindsOf(list ...Kind) (k kinds) {
	for _, kind := range list {
		k |= 1 << kind
	}
	return k
}

func (k kinds) has(kind Kind) bool { return k&(1<<kind) != 0 }

// letters are the types in the signatures of this package; "?" behind a letter admits null.
var letters = map[byte]kinds{
	'a': 1<<16 - 1,
	'b': kindsOf(KindBoolean),
	'n': kindsOf(KindNumber),
	's': kindsOf(KindString),
	'l': kindsOf(KindList),
	'c': kindsOf(KindContext),
	'd': kindsOf(KindDate),
	't': kindsOf(KindTime),
	'T': kindsOf(KindDateTime),
	'D': kindsOf(KindDaysTimeDuration),
	'M': kindsOf(KindYearsMonthsDuration),
	'r': kindsOf(KindRange),
	'f': kindsOf(KindFunction),
}

// builtins holds the signatures of each name. It is filled once, before any evaluation, and then only read.
var builtins = collect(conversionFunctions, booleanFunctions, stringFunctions, regexFunctions, numericFunctions, listFunctions,
	statisticFunctions, contextFunctions, temporalFunctions, rangeFunctions, engineFunctions, historyFunctions)

// standardBuiltins is builtins for the DMN profile.
var standardBuiltins = func() map[string][]*builtin {
	all := maps.Clone(builtins)
	maps.Copy(all, collect(standardFunctions))
	return all
}()

func collect(families ...[]builtin) map[string][]*builtin {
	all := make(map[string][]*builtin)
	for _, family := range families {
		for i := range family {
			b := &family[i]
			all[b.name] = append(all[b.name], b)
		}
	}
	return all
}

// def describes a signature: parameters separated by commas, each a name and its types, as "start position n". A type
// with "..." takes any number of arguments.
func def(name, signature string, call func(m *machine, args []Value) Value) builtin {
	b := builtin{name: name, call: call}
	if signature == "" {
		return b
	}
	for param := range strings.SplitSeq(signature, ",") {
		param = strings.TrimSpace(param)
		at := strings.LastIndexByte(param, ' ')
		types := param[at+1:]
		types, b.variadic = strings.CutSuffix(types, "...")
		var k kinds
		for i := range len(types) {
			if types[i] == '?' {
				k |= 1 << KindNull
				continue
			}
			k |= letters[types[i]]
		}
		b.params, b.kinds = append(b.params, param[:at]), append(b.kinds, k)
	}
	return b
}

// accepts reports whether the signature can take n positional arguments.
func (b *builtin) accepts(n int) bool {
	return n == len(b.params) || b.variadic && n >= len(b.params)
}

func (b *builtin) kindsAt(i int) kinds { return b.kinds[min(i, len(b.kinds)-1)] }

// takes reports whether the arguments have the right types.
func (b *builtin) takes(args []Value) bool {
	for i, v := range args {
		if !b.kindsAt(i).has(v.kind) {
			return false
		}
	}
	return true
}

func fitByNumber(overloads []*builtin, n int) []*builtin {
	return slices.DeleteFunc(slices.Clone(overloads), func(b *builtin) bool { return !b.accepts(n) })
}

// fitByName chooses the parameters for named arguments: the fewest that include all the names. It returns the signatures with
// these parameters, and the order of the arguments as argumentOrder does.
func fitByName(overloads []*builtin, names []string) (fitting []*builtin, order []int) {
	for _, b := range overloads {
		switch o := argumentOrder(b.params, names); {
		case o == nil:
		case fitting == nil || len(o) < len(order):
			fitting, order = []*builtin{b}, o
		case slices.Equal(b.params, fitting[0].params) && b.variadic == fitting[0].variadic:
			fitting = append(fitting, b)
		}
	}
	return fitting, order
}

// compileCallBuiltin compiles the call of a built-in function: the signatures that fit by number or names of arguments are
// known now; which one fits by type shows when it is called. A parameter that no argument names is null.
func compileCallBuiltin(site *callSite, args []node, overloads []*builtin) node {
	fitting, given, spread := fitByNumber(overloads, len(args)), len(args), false
	if site.params != nil {
		var order []int
		fitting, order = fitByName(overloads, site.params)
		args = reorder(args, order, func(*machine) Value { return Null })
		spread = fitting != nil && fitting[0].variadic && !site.standard
	}
	if len(fitting) == 0 {
		return func(m *machine) Value { return site.missing(m, given) }
	}
	return func(m *machine) Value {
		base := len(m.stack)
		values, v := pushArguments(m, args), Null
		switch last := len(values) - 1; {
		case !m.step(1):
		case !spread:
			warned := len(m.warnings)
			if v = m.builtin(site.name, fitting, values); v.kind == KindNull && len(m.warnings) == warned {
				site.explainNull(m, values)
			}
		case values[last].kind == KindList: // feel-scala names the list of the variable arguments
			v = m.builtin(site.name, fitting, slices.Concat(values[:last], m.items(values[last])))
		default:
			m.illegal(site.name, values)
		}
		m.stack = m.stack[:base]
		return v
	}
}

// explainNull warns of a function that has returned null without a warning of its own, as duration("5 days") does.
func (s *callSite) explainNull(m *machine, args []Value) {
	if len(args) > 0 && args[0].kind != KindNull && !m.strict {
		m.warn(FunctionInvocationFailure, "Failed to invoke function #, which is $", s.noResult, args[0])
	}
}

func (m *machine) builtin(name string, fitting []*builtin, args []Value) Value {
	if prepareArguments(m, args); m.err != nil {
		return Null
	}
	for _, b := range fitting {
		if b.takes(args) {
			return b.call(m, args)
		}
	}
	if m.frame.standard {
		for _, b := range fitting {
			if converted := b.convertArguments(m, args); b.takes(converted) {
				return b.call(m, converted)
			}
		}
	}
	return m.illegal(name, args)
}

// prepareArguments decodes lists once, so that functions go over them as they like, and charges for long strings.
func prepareArguments(m *machine, args []Value) {
	steps := len(args) / nodesPerStep
	for i, v := range args {
		switch {
		case v.kind == KindString:
			steps += int(v.n / bytesPerStep)
		case v.kind == KindList && v.x == rawJSON:
			args[i] = List(m.items(v)...)
		}
	}
	m.step(steps)
}

// illegal warns that a function does not take these arguments.
func (m *machine) illegal(name string, args []Value) Value {
	checkArguments(m, name, args)
	if len(m.warnings) >= maxWarnings {
		return Null
	}
	var b strings.Builder
	for i, v := range args[:min(len(args), maxWarnings)] {
		if i > 0 {
			b.WriteString(", ")
		}
		b.WriteString("'" + excerptOf(v, maxExcerpt) + "'")
	}
	return m.refuse(name, "Illegal arguments: "+b.String())
}

// refuse warns that a function could not do its work.
func (m *machine) refuse(name, why string) Value {
	if len(m.warnings) < maxWarnings {
		m.warn(FunctionInvocationFailure, "Failed to invoke function '#': ", name)
		m.warnings[len(m.warnings)-1].detail = why
	}
	return Null
}
