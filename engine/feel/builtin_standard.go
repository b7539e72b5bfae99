package feel

import (
	"slices"
	"strings"
)

// standardFunctions replace the functions of the same name in the DMN profile, where the standard has other parameters or
// stricter rules than feel-scala.
var standardFunctions = []builtin{
	def("not", "negand b", func(_ *machine, args []Value) Value { return Bool(args[0].n == 0) }),
	def("abs", "n nDM", abs),
	def("number", "from s", func(m *machine, args []Value) Value { return numberOf(m, args[0].str()) }),
	def("number", "from s, grouping separator s?, decimal separator s?", standardNumber),
	def("sublist", "list l, start position n", positioned("sublist", sublist)),
	def("sublist", "list l, start position n, length n", positioned("sublist", sublist)),
	def("insert before", "list l, position n, newItem a", positioned("insert before", insertBefore)),
	def("remove", "list l, position n", positioned("remove", removeAt)),
	def("append", "list l, item a...", appendItems),
	def("append", "list l, items a...", appendItems),
	def("concatenate", "list a...", concatenate),
	def("concatenate", "lists a...", concatenate),
	def("union", "list a...", union),
	def("union", "lists a...", union),
	def("context", "entries l", standardContext),
	def("context put", "context c, key s, value a", contextPut),
	def("context put", "context c, keys l, value a", contextPutPath),
	def("matches", "input s, pattern s", xpath(matchesText, 2)),
	def("matches", "input s, pattern s, flags s?", xpath(matchesText, 2)),
	def("replace", "input s, pattern s, replacement s", xpath(replaceText, 3)),
	def("replace", "input s, pattern s, replacement s, flags s?", xpath(replaceText, 3)),
}

func standardNumber(m *machine, args []Value) Value {
	group, hasGroup := args[1].AsString()
	point, hasPoint := args[2].AsString()
	if hasGroup && !slices.Contains([]string{" ", ",", "."}, group) || hasPoint && (point != "," && point != "." || point == group) {
		return m.illegal("number", args)
	}
	return toNumber(m, args)
}

// positioned rejects a position, the second argument, at which the list has no item.
func positioned(name string, call func(m *machine, args []Value) Value) func(m *machine, args []Value) Value {
	return func(m *machine, args []Value) Value {
		n := len(args[0].items())
		if at, ok := place(args[1], n); !ok || at < 0 || at >= int64(n) {
			return m.refuse(name, "position "+args[1].String()+" is out of range")
		}
		return call(m, args)
	}
}

func standardContext(m *machine, args []Value) Value {
	v := contextOf(m, args)
	if v.kind == KindContext && len(v.context().entries) != len(args[0].items()) {
		return m.refuse("context", "two entries have the same key")
	}
	return v
}

// xpath adapts a function on Java's patterns to those of XPath. There the flag x removes white space everywhere but in
// character classes and allows no comments, and a back-reference must follow its group.
func xpath(call func(m *machine, args []Value) Value, flagsAt int) func(m *machine, args []Value) Value {
	return func(m *machine, args []Value) Value {
		flags := flagsOf(args, flagsAt)
		if strings.Contains(flags, "q") {
			return call(m, args)
		}
		pattern, ok := fromXPath(args[1].str(), strings.Contains(flags, "x"))
		if !ok {
			return m.warn(FunctionInvocationFailure, "Invalid pattern '#'", clip(args[1].str()))
		}
		if args[1] = String(pattern); flags != "" {
			args[flagsAt] = String(strings.ReplaceAll(flags, "x", ""))
		}
		return call(m, args)
	}
}

func fromXPath(pattern string, spaced bool) (java string, ok bool) {
	var b strings.Builder
	classes, groups, escaped := 0, 0, false
	for _, r := range pattern {
		switch {
		case spaced && classes == 0 && strings.ContainsRune(" \t\r\n", r):
			continue
		case escaped:
			if r >= '0' && r <= '9' && (classes > 0 || r == '0' || int(r-'0') > groups) {
				return "", false
			}
			escaped = false
		case r == '\\':
			escaped = true
		case r == '[':
			classes++
		case r == ']' && classes > 0:
			classes--
		case r == '(' && classes == 0:
			groups++
		}
		b.WriteRune(r)
	}
	return b.String(), true
}

// convertArguments applies the implicit conversions of DMN 10.3.2.9.4 to the arguments that the signature does not accept.
func (b *builtin) convertArguments(m *machine, args []Value) []Value {
	converted := slices.Clone(args)
	for i, v := range args {
		switch want := b.kindsAt(i); {
		case want.has(v.kind) || v.kind == KindNull:
		case v.kind == KindList && v.n == 1:
			converted[i] = v.items()[0]
		case want.has(KindList):
			converted[i] = List(v)
		case v.kind == KindDate && want.has(KindDateTime):
			converted[i] = midnight(v)
		}
	}
	prepareArguments(m, converted)
	return converted
}
