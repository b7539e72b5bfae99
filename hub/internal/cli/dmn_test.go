package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestDecisionsAndUnaryTestsAreEvaluated(t *testing.T) {
	folder := t.TempDir()
	write := func(name, namespace, body string) string {
		path := filepath.Join(folder, name)
		xml := `<definitions xmlns="https://www.omg.org/spec/DMN/20191111/MODEL/" id="g" name="g" namespace="` + namespace + `">` + body + `</definitions>`
		if err := os.WriteFile(path, []byte(xml), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	write("inputs.dmn", "inputs", `<inputData id="i" name="Cut Off"><variable name="Cut Off" typeRef="time"/></inputData>`)
	standard := write("standard.dmn", "n", `<import namespace="inputs" name="day"/><decision id="d" name="d">
		<informationRequirement><requiredInput href="inputs#i"/></informationRequirement>
		<literalExpression><text>[day.Cut Off + @"PT1H"]</text></literalExpression></decision>`)
	camunda := write("camunda.dmn", "http://camunda.org/schema/1.0/dmn",
		`<decision id="d" name="d"><literalExpression><text>count(1)</text></literalExpression></decision>`)
	for _, c := range []struct {
		args      []string
		code      int
		out, errs string
	}{
		{[]string{"dmn", standard, "--decision", "d", "--vars", `{"Cut Off": "16:00:00"}`}, 0, "[\"17:00:00\"]\n", ""},
		{[]string{"dmn", camunda, "--decision", "d"}, 0, "null\n", "Illegal arguments"},
		{[]string{"dmn", camunda, "--decision", "d", "--profile", "dmn"}, 0, "1\n", ""},
		{[]string{"dmn", camunda, "--decision", "x"}, 1, "", "no decision found with id 'x'"},
		{[]string{"dmn", camunda}, 2, "", "--decision"},
		{[]string{"feel", "--unary", "> 5, [1..3]", "--vars", `{"cellInput": 2}`, "--profile", "dmn"}, 0, "true\n", ""},
	} {
		if got := payhub(nil, c.args...); got.code != c.code || got.out != c.out || !strings.Contains(got.err, c.errs) {
			t.Errorf("%v: %+v", c.args, got)
		}
	}
}
