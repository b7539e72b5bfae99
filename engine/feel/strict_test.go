package feel_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/feel"
)

func TestStrictEvaluation(t *testing.T) {
	const input = `p: {amount: "100.00", name: null, rows: [{n: 1}, {n: 2}]}`
	for _, c := range []struct{ expression, failure string }{
		{`p.amount > 50`, "a string is compared with a number"},
		{`p.amount != 100`, "a string is compared with a number"},
		{`p.amount in [1..50]`, "a string is compared with a number"},
		{`p.amount in ["1", 2]`, "a string is compared with a number"},
		{`list contains([100], p.amount)`, "a string is compared with a number"},
		{`index of([100], p.amount)`, "a string is compared with a number"},
		{`p.amount * 2`, "does not accept a string and a number"},
		{`if p.amount then 1 else 2`, "does not accept a string"},
		{`starts with(p.amount, 1)`, "'starts with' does not accept a string and a number"},
		{`startsWith(p.amount, "1")`, "no function 'startsWith'"},
		{`matches(p.amount, "[")`, "the pattern of 'matches'"},
		{`p.amuont = "1"`, "no field 'amuont'"},
		{`p.amount.value`, "no field 'value'"},
		{`q.amount`, "no variable 'q'"},
		{`p.rows[m != 1]`, "no variable 'm'"},
		{`[for i in 1..200 return p.name > i, p.amount.value]`, "no field 'value'"},

		{`number(p.amount) > 50`, ""},
		{`p.name > "A" or p.name = "B" or p.name in ["C"]`, ""},
		{`p.name.first`, ""},
		{`if contains(upper case(p.name), "X") then 1 else 2`, ""},
		{`p.amount in ["1", "2", null]`, ""},
		{`p.amount in (1 > 2)`, ""},
		{`p.rows[n != 1 and item.n > 0]`, ""},
		{`get value(p, "other")`, ""},
		{`number("none")`, ""},
		{`1 / 0`, ""},
	} {
		program, err := feel.Parse("{"+input+", result: "+c.expression+"}.result", feel.Camunda)
		if err != nil {
			t.Fatal(err)
		}
		lenient, err := program.Eval(&feel.Env{}, nil)
		if err != nil {
			t.Errorf("%s fails by FEEL's own rules: %v", c.expression, err)
		}
		strict, err := program.Eval(&feel.Env{Strict: true}, nil)
		if c.failure == "" && (err != nil || !strict.Equal(lenient)) {
			t.Errorf("%s gives %v (%v), want %v", c.expression, strict, err, lenient)
		}
		if c.failure != "" && !(errors.Is(err, feel.ErrStrict) && strings.Contains(err.Error(), c.failure)) {
			t.Errorf("%s gives %v (%v), want the failure %q", c.expression, strict, err, c.failure)
		}
	}
}

func TestOnlyAnOptionalVariableMayLackWhatIsRead(t *testing.T) {
	env := &feel.Env{Strict: true, IsOptional: func(variable string) bool { return variable == "extras" }}
	for expression, isAllowed := range map[string]bool{
		`extras.a.b`:                 true,
		`extras[key = "a"][1].value`: true,
		`for extras in [[{key: "b"}]] return extras[key = "a"][1].value`: true,
		`{rows: [{key: "b"}], r: rows[key = "a"][1].value}.r`:            false,
		`{row: {a: null}, r: row.a}.r`:                                   false,
		`other.a`:                                                        false,
	} {
		program, err := feel.Parse(expression, feel.Camunda)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := program.Eval(env, nil); (err == nil) != isAllowed {
			t.Errorf("%s gives the error %v", expression, err)
		}
	}
}
