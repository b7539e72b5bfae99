package feel

import "slices"

// Read is a place where an expression reads a variable or a path into one.
type Read struct {
	// Path starts with the name of the variable.
	Path []string
	// ComparedWith is the literal on the other side of a comparison, or null.
	ComparedWith Value
	// Ordered reports whether that comparison is <, <=, > or >=.
	Ordered bool
}

// Reads lists what the program may read from its scope, with every prefix of a path. It parses the text again, and is meant for lint.
// In a filter it lists no bare name, because that may be a field of the item. The program must be an expression, and not unary tests.
func (p *Program) Reads() (reads []Read) {
	dialect := Parser{Profile: p.profile}
	tree, problem := parseWhole(newParser(p.source, dialect), (*parser).expression)
	if problem != nil {
		return nil
	}
	c := newCompiler(dialect)
	c.reads = &reads
	c.compile(tree)
	return reads
}

// Reads is that of the expression's program; a static expression has none.
func (e *Expression) Reads() []Read {
	if e.program == nil {
		return nil
	}
	return e.program.Reads()
}

func (c *compiler) noteRead(e expr) { c.note(e, Read{}) }

func (c *compiler) noteComparison(e *comparison) {
	for _, sides := range [][2]expr{{e.l, e.r}, {e.r, e.l}} {
		if other, isLiteral := sides[1].(*literal); isLiteral {
			c.note(sides[0], Read{ComparedWith: other.value, Ordered: e.op != equal && e.op != notEqual})
		}
	}
}

// note adds a read, if e is a variable of the scope or a path into one.
func (c *compiler) note(e expr, read Read) {
	if c.reads == nil {
		return
	}
	for p, isPath := e.(*path); isPath; p, isPath = e.(*path) {
		read.Path, e = append(read.Path, p.key), p.of
	}
	root, isName := e.(*nameRef)
	if !isName {
		return
	}
	items, slot := c.find(root.name)
	mayBeOfItem := len(items) > 0 && (len(read.Path) == 0 || root.name == "item")
	if slot < 0 && !mayBeOfItem {
		read.Path = append(read.Path, root.name)
		slices.Reverse(read.Path)
		*c.reads = append(*c.reads, read)
	}
}
