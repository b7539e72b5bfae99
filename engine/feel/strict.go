package feel

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// ErrStrict ends an evaluation with [Env.Strict] at an unknown name or at operands of the wrong types. Its text names fields and types,
// and never values, so it may be shown to a caller who must not see the data or the rules.
var ErrStrict = errors.New("the expression is not valid for its input")

var kindNames = [...]string{
	KindNull: "null", KindBoolean: "a boolean", KindNumber: "a number", KindString: "a string", KindList: "a list",
	KindContext: "a context", KindDate: "a date", KindTime: "a time", KindDateTime: "a date and time",
	KindDaysTimeDuration: "a days and time duration", KindYearsMonthsDuration: "a years and months duration",
	KindRange: "a range", KindFunction: "a function",
}

// failStrict ends a strict evaluation, and does nothing in any other.
func failStrict(m *machine, format string, args ...any) {
	if m.strict {
		m.fail(fmt.Errorf("%w: %s", ErrStrict, fmt.Sprintf(format, args...)))
	}
}

// checkWarning ends a strict evaluation, unless a null value explains the warning.
func checkWarning(m *machine, t WarningType, name string, operands []Value) {
	m.warnings = m.warnings[:0] // a full list would suppress the warnings that follow
	if slices.ContainsFunc(operands, Value.IsNull) {
		return
	}
	switch t {
	case NoVariableFound:
		failStrict(m, "there is no variable '%s'", name)
	case NoFunctionFound:
		failStrict(m, "there is no function '%s' with these parameters", name)
	case NoContextEntryFound, NoPropertyFound:
		failStrict(m, "there is no field '%s'", name)
	case NotComparable:
		failStrict(m, "%s is compared with %s", describeKinds(operands[:1]), describeKinds(operands[1:]))
	case InvalidType:
		twoNumbers := len(operands) == 2 && operands[0].kind == KindNumber && operands[1].kind == KindNumber
		if !twoNumbers { // a division by zero is no type error
			failStrict(m, "an operator does not accept %s", describeKinds(operands))
		}
	}
}

// checkArguments ends a strict evaluation at arguments that a function does not accept, unless one of them is null.
func checkArguments(m *machine, function string, args []Value) {
	if m.strict && !slices.ContainsFunc(args, Value.IsNull) {
		failStrict(m, "the function '%s' does not accept %s", function, describeKinds(args))
	}
}

// checkSearch ends a strict evaluation that searches a list for a value of another type than its items.
func checkSearch(m *machine, items []Value, wanted Value) {
	if !m.strict || wanted.kind == KindNull || wanted.kind == KindList {
		return
	}
	for _, item := range items {
		if item.kind != wanted.kind && item.kind != KindNull && item.kind != KindRange {
			failStrict(m, "%s is compared with %s", kindNames[wanted.kind], kindNames[item.kind])
			return
		}
	}
}

// checkNullField ends a strict evaluation at a path that gives null, unless [Env.OnlyNullable] allows that.
func checkNullField(m *machine, root, key string) {
	if m.env.IsOptional != nil || m.env.OnlyNullable != "" && root != m.env.OnlyNullable {
		failStrict(m, "the field '%s' is null: read it with get value() if it is optional", key)
	}
}

func isOptional(m *machine, variable string) bool {
	return m.strict && m.env.IsOptional != nil && m.env.IsOptional(variable)
}

func isNumeral(m *machine, v Value) bool {
	declared := m.strict && m.env.Numeral != ""
	return declared && v.kind == KindString && v.str() == m.env.Numeral
}

// checkNumeral ends a strict evaluation that would get a wrong order for [Env.Numeral], as in "100" < "50".
func checkNumeral(m *machine, a, b Value) {
	if !isNumeral(m, a) && !isNumeral(m, b) {
		return
	}
	x, isNumber := parseNumber(a.str())
	y, isNumberToo := parseNumber(b.str())
	if !isNumber || !isNumberToo || compareNumbers(x, y) != strings.Compare(a.str(), b.str()) {
		failStrict(m, "the amount is compared as a string: convert it with number(), and write the limit without quotes")
	}
}

func describeKinds(values []Value) string {
	var names []string
	for _, v := range values[:min(len(values), 4)] {
		names = append(names, kindNames[v.kind])
	}
	return strings.Join(names, " and ")
}
