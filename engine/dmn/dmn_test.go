package dmn

import (
	"errors"
	"fmt"
	"html"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/payhub/payhub/engine/feel"
)

func model(body string) string {
	return `<definitions xmlns="https://www.omg.org/spec/DMN/20230324/MODEL/" id="g" name="g" namespace="n">` + body + `</definitions>`
}

// tag writes an element; start is its name with any attributes.
func tag(start string, content ...string) string {
	name, _, _ := strings.Cut(start, " ")
	return "<" + start + ">" + strings.Join(content, "") + "</" + name + ">"
}

func text(start, s string) string { return tag(start, tag("text", html.EscapeString(s))) }
func lit(s string) string         { return text("literalExpression", s) }
func entry(name, x string) string { return tag("contextEntry", `<variable name="`+name+`"/>`, x) }

func decision(id string, content ...string) string {
	return tag(`decision id="`+id+`" name="`+id+`"`, content...)
}

func needs(kind, href string) string {
	if kind == "Knowledge" {
		return tag("knowledgeRequirement", `<requiredKnowledge href="`+href+`"/>`)
	}
	return tag("informationRequirement", `<required`+kind+` href="`+href+`"/>`)
}

func knowledge(id, kind, body string) string {
	return tag(`businessKnowledgeModel id="`+id+`" name="`+id+`"`, tag(`encapsulatedLogic kind="`+kind+`"`, `<formalParameter name="a"/>`, lit(body)))
}

func input(id, typ string) string {
	return tag(`inputData id="`+id+`" name="`+id+`"`, `<variable name="`+id+`" typeRef="`+typ+`"/>`)
}

func tableOf(policy string) string {
	rules := ""
	for _, r := range [][2]string{{"> 1", "1"}, {"[2..9]", "3"}, {"not(5)", "4"}, {"? > 4", "2"}} {
		rules += tag("rule", text("inputEntry", r[0]), text("outputEntry", r[1]))
	}
	return decision("d", tag("decisionTable "+policy, tag("input", text("inputExpression", "5")), tag("output", text("outputValues", "4,3,2,1")), rules))
}

var (
	library = strings.Replace(model(tag(`itemDefinition name="tDay"`, tag("typeRef", "date"))+knowledge("twice", "FEEL", "a * 2")), `"n"`, `"lib"`, 1)
	service = input("x", "number") + decision("given", lit("0")) + decision("p", needs("Input", "#x"), needs("Decision", "#given"), lit("x - given")) +
		decision("q", lit("1")) + tag(`decisionService id="s" name="s"`, `<outputDecision href="#p"/><outputDecision href="#q"/>`,
		`<inputDecision href="#given"/><inputData href="#x"/>`)
	numbers = tag("in", lit("[1,2,3]"))
)

var standardCases = []struct{ name, body, vars, want string }{
	{"UNIQUE", tableOf(`hitPolicy="UNIQUE"`), "", "multiple values aren't allowed"},
	{"ANY", tableOf(`hitPolicy="ANY"`), "", "different values aren't allowed"},
	{"FIRST", tableOf(`hitPolicy="FIRST"`), "", "1"},
	{"PRIORITY", tableOf(`hitPolicy="PRIORITY"`), "", "3"},
	{"RULE ORDER", tableOf(`hitPolicy="RULE ORDER"`), "", "[1, 3, 2]"},
	{"OUTPUT ORDER", tableOf(`hitPolicy="OUTPUT ORDER"`), "", "[3, 2, 1]"},
	{"COLLECT", tableOf(`hitPolicy="COLLECT"`), "", "[1, 3, 2]"},
	{"SUM", tableOf(`hitPolicy="COLLECT" aggregation="SUM"`), "", "6"},
	{"MIN", tableOf(`hitPolicy="COLLECT" aggregation="MIN"`), "", "1"},
	{"MAX", tableOf(`hitPolicy="COLLECT" aggregation="MAX"`), "", "3"},
	{"COUNT", tableOf(`hitPolicy="COLLECT" aggregation="COUNT"`), "", "3"},
	{"context", decision("d", tag("context", entry("a-b", lit("1")), entry("c", lit("a-b + 1")))), "", "{a-b:1, c:2}"},
	{"list", decision("d", tag("list", lit("1"), tag("list"))), "", "[1, []]"},
	{"relation", decision("d", tag("relation", `<column name="a"/>`, tag("row", lit("1")))), "", "[{a:1}]"},
	{"conditional", decision("d", tag("conditional", tag("if", lit("null")), tag("then", lit("1")), tag("else", lit("2")))), "", "2"},
	{"for", decision("d", tag(`for iteratorVariable="i"`, numbers, tag("return", lit("i * 2")))), "", "[2, 4, 6]"},
	{"filter", decision("d", tag("filter", numbers, tag("match", lit("item > 1")))), "", "[2, 3]"},
	{"some", decision("d", tag(`some iteratorVariable="i"`, numbers, tag("satisfies", lit("i > 2")))), "", "true"},
	{"every", decision("d", tag(`every iteratorVariable="i"`, numbers, tag("satisfies", lit("i > 2")))), "", "false"},
	{"closure", decision("add", tag("functionDefinition", `<formalParameter name="a"/>`, lit("function(b) a + b"))) +
		decision("d", needs("Decision", "#add"), lit("add(1)(2)")), "", "3"},
	{"invocation", knowledge("f", "FEEL", "if a = 0 then 0 else a + f(a - 1)") +
		decision("d", needs("Knowledge", "#f"), tag("invocation", lit("f"), tag("binding", `<parameter name="a"/>`, lit("400")))), "", "80200"},
	{"built-in function as a value", knowledge("f", "FEEL", "a(-4)") + decision("d", needs("Knowledge", "#f"), lit("f(abs)")), "", "4"},
	{"service", service + decision("d", needs("Knowledge", "#s"), lit(`[s(5, 2), s(given: 1, x: 1).p, s("5", 2), s(5)]`)), "", "[{p:3, q:1}, 0, null, null]"},
	{"import", `<import namespace="lib" name="my lib"/>` + input("x", "my lib.tDay") +
		decision("d", needs("Input", "#x"), needs("Knowledge", "lib#twice"), lit("my lib.twice(x.day)")), `{"x":"2030-01-21"}`, "42"},
	{"import without a name", `<import namespace="lib" name=""/>` + decision("d", needs("Knowledge", "lib#twice"), lit("twice(1)")), "", "2"},
	{"allowed values", tag(`itemDefinition name="t"`, tag("typeRef", "number"), text("allowedValues", "> 0")) + input("x", "t") +
		decision("d", needs("Input", "#x"), lit("x")), `{"x":0}`, "null"},
	{
		"inputs of any type", input("x", "Any") + input("y", "") + decision("d", needs("Input", "#x"), needs("Input", "#y"), lit("[x, y]")),
		`{"x":"2030-01-21","y":"2030-01-21"}`, `[2030-01-21, "2030-01-21"]`,
	},
	{"conversion", decision("d", `<variable name="d" typeRef="date and time"/>`, lit(`@"2030-01-01"`)), "", "2030-01-01T00:00:00Z"},
	{"interval functions", decision("d", lit("[before([1..10),10), overlaps before([1..5),(1..5]), finishes((1..10],[1..10]), starts((1..5],[1..5])]")), "", "[true, true, true, false]"},
	{"strict functions", decision("d", lit(`[abs(number: -1), stddev(1), context([{key:"a",value:1},{key:"a",value:2}]), string join("a", "x")]`)), "", `[null, null, null, "a"]`},
	{"Java", knowledge("f", "Java", "1") + decision("d", needs("Knowledge", "#f"), lit("f(1)")), "", "functions of the kind Java are not supported"},
	{"external", decision("d", lit("(function(a) external {java: {}})(1)")), "", "external functions (Java, PMML) are not supported"},
}

func parseStandard(xml string) (*Model, error) {
	return Parse("m.dmn", []byte(xml), Options{Profile: feel.DMN, Import: func(string, string) (string, []byte, error) {
		return "lib.dmn", []byte(library), nil
	}})
}

func TestStandardProfile(t *testing.T) {
	for _, c := range standardCases {
		m, err := parseStandard(model(c.body))
		if err != nil {
			t.Fatalf("%s: %v", c.name, err)
		}
		if c.vars == "" {
			c.vars = "{}"
		}
		result, err := evaluate(m, "d", c.vars)
		if err == nil && result.Output.String() != c.want || err != nil && (len(c.want) < 25 || !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%s: got %s, %v; want %s", c.name, result.Output, err, c.want)
		}
	}
}

func TestRunawayModelsExhaustTheBudget(t *testing.T) {
	diamonds := decision("d0", lit("1"))
	for i := 1; i < 60; i++ {
		diamonds += decision(fmt.Sprint("d", i), strings.Repeat(needs("Decision", fmt.Sprint("#d", i-1)), 2), lit("1"))
	}
	calls := func(body string) string {
		return knowledge("f", "FEEL", body) + decision("d", needs("Knowledge", "#f"), lit("f(40)"))
	}
	for name, body := range map[string]string{
		"endless recursion":     calls("f(a)"),
		"branching recursion":   calls("if a = 0 then 1 else f(a - 1) + f(a - 1)"),
		"deep body":             calls("f(a)" + strings.Repeat("+1", 30_000)),
		"huge range":            decision("d", lit("for i in 1..1000000000 return i")),
		"long body":             decision("d", lit("some i in 1..100000 satisfies 0 > i"+strings.Repeat("+1", 5000))),
		"repeated requirements": diamonds + decision("d", needs("Decision", "#d59"), lit("1")),
	} {
		m, err := Parse("m.dmn", []byte(model(body)), Options{})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := m.Evaluate(&feel.Env{MaxSteps: 100_000}, "d", nil); !errors.Is(err, feel.ErrBudget) {
			t.Errorf("%s: %.200v", name, err)
		}
	}
}

func TestErrorsNameResourceElementAndPosition(t *testing.T) {
	for body, want := range map[string]string{
		decision("d", "\n ", lit("1 +")):                 "'m.dmn': line 2, column 2: literalExpression in decision 'd': failed to parse expression '1 +'",
		decision("d", "\n<rule/>"):                       "'m.dmn': line 2, column 1: rule in decision 'd': this element is not allowed in decision",
		"\n" + decision("d", needs("Decision", "#d")):    "'m.dmn': line 2, column 1: decision 'd': its requirements form a cycle",
		"\n" + `<decision id="d"></a>`:                   "'m.dmn': line 2, column 22: decision 'd': XML syntax error",
		strings.Repeat("<list>", 200):                    "list in definitions 'g': elements are nested more than 128 levels deep",
		strings.Repeat(" ", maxResourceSize) + "<list/>": "more than the limit of 8388608",
	} {
		if _, err := Parse("m.dmn", []byte(model(body)), Options{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestEncodingsAndVersionTag(t *testing.T) {
	xml := model(decision("d", tag("extensionElements", `<versionTag xmlns="`+zeebeNamespace+`" value="é"/>`), lit("1")))
	var big, little []byte
	for _, u := range utf16.Encode([]rune("\ufeff" + xml)) {
		big, little = append(big, byte(u>>8), byte(u)), append(little, byte(u), byte(u>>8))
	}
	latin := `<?xml version="1.0" encoding="ISO-8859-1"?>` + "\r\n" + strings.ReplaceAll(xml, "é", "\xe9")
	for _, data := range [][]byte{big, little, []byte("\ufeff" + xml), []byte(latin)} {
		if m, err := Parse("m.dmn", data, Options{}); err != nil || m.Decisions[0] != (Decision{ID: "d", Name: "d", VersionTag: "é"}) {
			t.Errorf("%.20q: %v, %v", data, m, err)
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, c := range standardCases {
		f.Add(model(c.body))
	}
	f.Fuzz(func(t *testing.T, xml string) {
		for _, profile := range []feel.Profile{feel.Camunda, feel.DMN} {
			m, err := Parse("m.dmn", []byte(xml), Options{Profile: profile})
			if err != nil {
				if !strings.HasPrefix(err.Error(), "'m.dmn': ") {
					t.Fatalf("the error does not name the resource: %v", err)
				}
				continue
			}
			for _, d := range m.Decisions {
				if result, err := m.Evaluate(&feel.Env{MaxSteps: 10_000}, d.ID, nil); err != nil && !result.Output.IsNull() {
					t.Fatalf("a failure has the output %s", result.Output)
				}
			}
		}
	})
}

type variables map[string]feel.Value

func (v variables) Lookup(name string) (feel.Value, bool) { value, ok := v[name]; return value, ok }

// The table has 5 inputs and 50 rules. In the worst case only the last column tells the rules apart.
func BenchmarkTable(b *testing.B) {
	for _, name := range []string{"typical", "worst"} {
		body := ""
		for _, in := range []string{"currency", "channel", "verified", "age", "amount"} {
			body += tag("input", text("inputExpression", in))
		}
		body += "<output/>"
		for i := range 50 {
			currency := `"KES"`
			if name == "typical" && i%5 != 4 {
				currency = `"UGX"`
			}
			cells := ""
			for _, cell := range []string{currency, `"app","ussd"`, "true", ">= 18", fmt.Sprintf("[%d..%d)", i*100, i*100+100)} {
				cells += text("inputEntry", cell)
			}
			body += tag("rule", cells, text("outputEntry", fmt.Sprint(i)))
		}
		m, err := Parse("m.dmn", []byte(model(decision("d", tag("decisionTable", body)))), Options{})
		if err != nil {
			b.Fatal(err)
		}
		env, scope := &feel.Env{}, variables{
			"currency": feel.String("KES"), "channel": feel.String("ussd"), "verified": feel.Bool(true), "age": feel.Int(30),
			"amount": feel.FromValidJSON([]byte("4950.25")),
		}
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				if result, err := m.Evaluate(env, "d", scope); err != nil || !result.Output.Equal(feel.Int(49)) {
					b.Fatal(result, err)
				}
			}
		})
	}
}
