package feel

import "strings"

// constantTests are unary tests that only compare the input with constants of one kind, as most cells of a decision table
// do. They are decided without the machine.
type constantTests struct {
	kind    Kind
	negated bool
	any     []constantTest
}

// constantTest is a comparison, or with an upper bound a range.
type constantTest struct {
	op, upperOp comparator
	to, upper   Value
}

// constantTestsOf returns nil when the tests are of another form.
func constantTestsOf(tree expr) *constantTests {
	tests := &constantTests{}
	if not, ok := tree.(*notTests); ok {
		tests.negated, tree = true, not.tests[0]
	}
	list := []expr{tree}
	if l, ok := tree.(*testList); ok {
		list = l.tests
	}
	for _, e := range list {
		t, ok := constantTestOf(e)
		if !ok || tests.any != nil && t.to.kind != tests.kind {
			return nil
		}
		tests.kind, tests.any = t.to.kind, append(tests.any, t)
	}
	return tests
}

func constantTestOf(e expr) (t constantTest, ok bool) {
	switch e := e.(type) {
	case *compareTest:
		t.op = e.op
		t.to, _ = literalValue(e.to)
	case *rangeLiteral:
		t.op, t.upperOp = greater, less
		if e.lowClosed {
			t.op = greaterOrEqual
		}
		if e.highClosed {
			t.upperOp = lessOrEqual
		}
		t.to, _ = literalValue(e.low)
		if t.upper, _ = literalValue(e.high); t.upper.kind != t.to.kind {
			return t, false
		}
	default:
		t.to, _ = literalValue(e)
	}
	switch t.to.kind {
	case KindNumber, KindDate:
		return t, true
	case KindString:
		return t, t.to.n < bytesPerStep && t.upper.n < bytesPerStep
	case KindBoolean:
		return t, t.op == equal
	}
	return t, false
}

// match tests an input that is of the kind of the constants.
func (c *constantTests) match(input Value) bool {
	for i := range c.any {
		t := &c.any[i]
		if holds(t.op, input, t.to) && (t.upper.kind == KindNull || holds(t.upperOp, input, t.upper)) {
			return !c.negated
		}
	}
	return c.negated
}

func holds(op comparator, a, b Value) bool {
	switch {
	case a.kind == KindString && op == equal:
		return a.str() == b.str()
	case a.kind == KindString:
		return op.holds(strings.Compare(a.str(), b.str()))
	case a.p == nil && b.p == nil:
		return op.holds(orderInts(a.n, b.n))
	}
	return op.holds(compareNumbers(a, b))
}
