package feel

import (
	"slices"
	"strconv"
	"strings"
)

// Wildcard stands in a Template for text that comes from data and not from the expression's source.
const Wildcard = "{{*}}"

// Template is a string that a value may hold at a path: the string literals of an expression, with Wildcard for the rest.
type Template struct {
	Path []string // context keys, and list indexes from 0
	Text string
}

// Templates describes which parts of a value were written in source code. The templates of variables have the
// variable's name as the first element of their path.
type Templates []Template

// Bounds on the analysis. Whatever exceeds them counts as data.
const (
	maxTemplates    = 1024
	maxTemplateText = 16 << 10
)

func anyData() Templates { return Templates{{Text: Wildcard}} }

// Add returns t with the templates of value as further alternatives at path.
func (t Templates) Add(path []string, value Templates) Templates {
	t = slices.Clone(t)
	for _, v := range value {
		v.Path = slices.Concat(path, v.Path)
		known := slices.ContainsFunc(t, func(o Template) bool { return o.Text == v.Text && slices.Equal(o.Path, v.Path) })
		if !known && len(t) < maxTemplates {
			t = append(t, v)
		}
	}
	return t
}

// Set returns t with the templates at and below path replaced by those of value.
func (t Templates) Set(path []string, value Templates) Templates {
	return slices.DeleteFunc(slices.Clone(t), func(o Template) bool {
		return len(o.Path) >= len(path) && slices.Equal(o.Path[:len(path)], path)
	}).Add(path, value)
}

// children returns the templates of the entry with that key, or of every entry if key is Wildcard.
func (t Templates) children(key string) (found Templates) {
	for _, o := range t {
		switch {
		case len(o.Path) > 0 && (o.Path[0] == key || key == Wildcard):
			found = append(found, Template{o.Path[1:], o.Text})
		case len(o.Path) == 0 && o.Text == Wildcard:
			found = append(found, o)
		}
	}
	if found == nil {
		return anyData()
	}
	return found
}

func (t Templates) concat(right Templates) (joined Templates) {
	if len(t)*len(right) > maxTemplates {
		return anyData()
	}
	for _, l := range t {
		for _, r := range right {
			if len(l.Path)+len(r.Path) == 0 && len(l.Text)+len(r.Text) <= maxTemplateText {
				joined = append(joined, Template{Text: strings.ReplaceAll(l.Text+r.Text, Wildcard+Wildcard, Wildcard)})
			}
		}
	}
	if joined == nil {
		return anyData()
	}
	return joined
}

// Templates returns the strings that the expression may produce, given the templates of its variables. It follows
// concatenation, contexts, lists, conditionals and the functions that only assemble these; any other result is data.
// Where a conditional has data in a branch, its condition is evaluated in values; with nil values both branches count.
func (e *Expression) Templates(variables Templates, env *Env, values Scope) Templates {
	if e.program == nil {
		return Templates{{Text: e.text}}
	}
	tree, problem := parseWhole(newParser(e.program.source, Parser{Profile: e.program.profile}), (*parser).expression)
	if problem != nil {
		return anyData()
	}
	return templater{variables: variables, env: env, values: values}.of(tree)
}

// templater walks a syntax tree for Expression.Templates.
type templater struct {
	variables Templates
	env       *Env
	values    Scope
	locals    []string // entries of enclosing context literals, which values does not have
}

func (w templater) of(node expr) (t Templates) {
	switch n := node.(type) {
	case *literal:
		if text, ok := n.value.AsString(); ok {
			return Templates{{Text: text}}
		}
	case *nameRef:
		return w.variables.children(n.name)
	case *path:
		return w.of(n.of).children(n.key)
	case *filter:
		list := w.of(n.of)
		return list.Add(nil, list.children(Wildcard))
	case *arithmetic:
		if n.op == '+' {
			return w.of(n.l).concat(w.of(n.r))
		}
	case *conditional:
		return w.conditional(n)
	case *listLiteral:
		for i, item := range n.items {
			t = t.Add([]string{strconv.Itoa(i)}, w.of(item))
		}
		return t
	case *contextLiteral:
		for i := range n.keys {
			key, value := n.keys[i:i+1], w.of(n.values[i])
			t, w.variables, w.locals = t.Set(key, value), w.variables.Set(key, value), slices.Concat(w.locals, key)
		}
		return t
	case *call:
		if n.target == nil && n.params == nil && len(n.args) > 0 {
			return w.call(n.name, n.args)
		}
	}
	return anyData()
}

// conditional keeps only the branch that was taken when data could otherwise pass for the other branch's literal.
func (w templater) conditional(n *conditional) Templates {
	yes, no := w.of(n.yes), w.of(n.no)
	both := yes.Add(nil, no)
	if w.values == nil || !slices.ContainsFunc(both, func(t Template) bool { return strings.Contains(t.Text, Wildcard) }) {
		return both
	}
	c := newCompiler(Parser{})
	condition := c.program("", c.compile(n.condition))
	if slices.ContainsFunc(condition.variables, func(name string) bool { return slices.Contains(w.locals, name) }) {
		return both
	}
	result, err := condition.Eval(w.env, w.values)
	if taken, isBool := result.AsBool(); err == nil && isBool && taken {
		return yes
	}
	return no
}

func (w templater) call(name string, args []expr) Templates {
	first := w.of(args[0])
	switch {
	case name == "string" || name == "trim":
		return first
	case name == "get or else" && len(args) == 2:
		return first.Add(nil, w.of(args[1]))
	case name == "get value" && len(args) == 2:
		return first.children(stringLiteral(args[1]))
	case (name == "context put" || name == "put") && len(args) == 3:
		return first.Set([]string{stringLiteral(args[1])}, w.of(args[2]))
	case name == "context merge" || name == "put all":
		if len(args) == 1 {
			return first.children(Wildcard)
		}
		return w.of(&listLiteral{items: args}).children(Wildcard)
	case name == "replace" && len(args) == 3 && stringLiteral(args[1]) != "":
		replaced := slices.Clone(first)
		for i := range replaced {
			replaced[i].Text = strings.ReplaceAll(replaced[i].Text, strings.ReplaceAll(stringLiteral(args[1]), `\`, ""), Wildcard)
		}
		return replaced
	case name == "string join" && len(args) <= 2:
		if list, ok := args[0].(*listLiteral); ok && len(list.items) > 0 {
			joined := first.children("0")
			for i := 1; i < len(list.items); i++ {
				if len(args) == 2 {
					joined = joined.concat(Templates{{Text: stringLiteral(args[1])}})
				}
				joined = joined.concat(first.children(strconv.Itoa(i)))
			}
			return joined
		}
	}
	return anyData()
}

// stringLiteral returns the text of a string literal, and Wildcard for any other node.
func stringLiteral(node expr) string {
	if l, ok := node.(*literal); ok {
		if text, ok := l.value.AsString(); ok {
			return text
		}
	}
	return Wildcard
}
