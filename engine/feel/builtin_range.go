package feel

import (
	"slices"
	"strings"
)

// The relations between points and ranges (DMN table 78). Arguments that cannot be compared give null.
var rangeFunctions = slices.Concat(
	[]builtin{def("range", "from s", toRange)},
	relation("before", (*span).endsBefore, points, pointRange, rangePoint),
	relation("after", converse((*span).endsBefore), points, pointRange, rangePoint),
	relation("meets", (*span).meets),
	relation("met by", converse((*span).meets)),
	relation("overlaps", func(a, b *span) bool { return !a.endsBefore(b) && !b.endsBefore(a) }),
	relation("overlaps before", (*span).overlapsBefore),
	relation("overlaps after", converse((*span).overlapsBefore)),
	relation("finishes", (*span).finishes, pointRange),
	relation("finished by", converse((*span).finishes), rangePoint),
	relation("includes", (*span).includes, rangePoint),
	relation("during", converse((*span).includes), pointRange),
	relation("starts", (*span).starts, pointRange),
	relation("started by", converse((*span).starts), rangePoint),
	relation("coincides", func(a, b *span) bool { return a.startOrder(b) == 0 && a.endOrder(b) == 0 }, points),
)

// The signatures that a relation may have besides two ranges.
const (
	points     = "point1 a, point2 a"
	pointRange = "point a, range r"
	rangePoint = "range r, point a"
)

func converse(holds func(a, b *span) bool) func(a, b *span) bool {
	return func(a, b *span) bool { return holds(b, a) }
}

// span is a range; a point is a closed range from itself to itself.
type span Range

func spanOf(v Value) *span {
	if r, ok := v.AsRange(); ok {
		return (*span)(r)
	}
	return &span{Low: v, High: v, LowClosed: true, HighClosed: true}
}

func relation(name string, holds func(a, b *span) bool, signatures ...string) (overloads []builtin) {
	call := func(m *machine, args []Value) Value {
		a, b := spanOf(args[0]), spanOf(args[1])
		if _, ok := order(a.Low, b.High); !ok {
			m.warn(NotComparable, notComparable, "", args[0], args[1])
			return Null
		}
		if _, ok := order(a.High, b.Low); !ok {
			return Null
		}
		return Bool(holds(a, b))
	}
	for _, signature := range append(signatures, "range1 r, range2 r") {
		overloads = append(overloads, def(name, signature, call))
	}
	return overloads
}

func sure(a, b Value) int {
	o, _ := order(a, b)
	return o
}

// endsBefore: no point of a lies at or behind the first point of b.
func (a *span) endsBefore(b *span) bool {
	o := sure(a.High, b.Low)
	return o < 0 || o == 0 && !(a.HighClosed && b.LowClosed)
}

// meets: a ends in the one point where b begins.
func (a *span) meets(b *span) bool {
	return a.HighClosed && b.LowClosed && sure(a.High, b.Low) == 0
}

// startOrder compares where two ranges begin: of equal ends the closed one is earlier.
func (a *span) startOrder(b *span) int {
	if o := sure(a.Low, b.Low); o != 0 || a.LowClosed == b.LowClosed {
		return o
	}
	if a.LowClosed {
		return -1
	}
	return 1
}

// endOrder compares where two ranges end: of equal ends the closed one is later.
func (a *span) endOrder(b *span) int {
	if o := sure(a.High, b.High); o != 0 || a.HighClosed == b.HighClosed {
		return o
	}
	if a.HighClosed {
		return 1
	}
	return -1
}

func (a *span) overlapsBefore(b *span) bool {
	return a.startOrder(b) < 0 && a.endOrder(b) <= 0 && !a.endsBefore(b)
}

func (a *span) includes(b *span) bool { return a.startOrder(b) <= 0 && a.endOrder(b) >= 0 }

func (a *span) starts(b *span) bool { return a.startOrder(b) == 0 && a.endOrder(b) <= 0 }

func (a *span) finishes(b *span) bool { return a.endOrder(b) == 0 && a.startOrder(b) >= 0 }

// toRange reads a range whose ends are literals (DMN 1.4, table 73).
func toRange(m *machine, args []Value) Value {
	text := args[0].str()
	if !m.step(len(text)/4 + strings.Count(text, "/")*zoneSteps) {
		return Null
	}
	tree, problem := parseWhole(newParser(text, Parser{Profile: DMN}), (*parser).expression)
	if problem != nil {
		return m.refuse("range", problem.Error())
	}
	e, isRange := tree.(*rangeLiteral)
	if !isRange {
		return m.refuse("range", "'"+clip(args[0].str())+"' is not a range")
	}
	low, ok1 := literalValue(e.low)
	high, ok2 := literalValue(e.high)
	o, ordered := order(low, high)
	if !ok1 || !ok2 || !ordered || o > 0 {
		return m.refuse("range", "'"+clip(args[0].str())+"' must have literals as endpoints")
	}
	return NewRange(Range{Low: low, High: high, LowClosed: e.lowClosed, HighClosed: e.highClosed})
}

// literalValue is the value of a literal, a negative number or a temporal function of a string literal.
func literalValue(e expr) (Value, bool) {
	switch e := e.(type) {
	case *literal:
		return e.value, true
	case *negation:
		if v, ok := literalValue(e.of); ok && v.kind == KindNumber {
			return negateNumber(v), true
		}
	case *call:
		if len(e.args) != 1 || e.target != nil || e.params != nil {
			return Null, false
		}
		text, isLiteral := e.args[0].(*literal)
		if !isLiteral || text.value.kind != KindString {
			return Null, false
		}
		switch e.name {
		case "date":
			return parseDate(text.value.str()), true
		case "time":
			return parseTime(text.value.str()), true
		case "date and time":
			return parseDateTime(text.value.str()), true
		case "duration":
			return durationValue(text.value.str()), true
		}
	}
	return Null, false
}
