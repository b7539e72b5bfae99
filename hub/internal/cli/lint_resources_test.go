package cli

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/hub/internal/authoring/lint"
	"github.com/payhub/payhub/hub/internal/cli/develop"
)

func TestLintReadsDecisionsAndForms(t *testing.T) {
	fees, err := os.ReadFile("../../../engine/testdata/models/fees.dmn")
	if err != nil {
		t.Fatal(err)
	}
	if got := lintOne(develop.Resource{Name: "fees.dmn", Content: fees}, ""); !slices.Equal(got.Decisions, []string{"rate", "fee"}) {
		t.Errorf("got %+v", got)
	}
	if got := lintOne(develop.Resource{Name: "a.form", Content: []byte(`{"id":"review"}`)}, ""); !slices.Equal(got.Forms, []string{"review"}) {
		t.Errorf("got %+v", got)
	}
	for _, bad := range []develop.Resource{
		{Name: "a.dmn", Content: []byte("<x/>")},
		{Name: "a.form", Content: []byte(`{}`)},
		{Name: "a.form", Content: []byte(`{"id":1}`)},
		{Name: "a.form", Content: nil},
	} {
		if got := lintOne(bad, ""); !strings.Contains(got.Error, "'"+bad.Name+"'") {
			t.Errorf("%s: got %+v", bad.Content, got)
		}
	}
}

func TestLintWarnsOfUnknownFunctionsAndRejectsWhatIsTooLargeToDeploy(t *testing.T) {
	decision := func(expression string) develop.Resource {
		return develop.Resource{
			Name: "a.dmn",
			Content: []byte(`<definitions xmlns="https://www.omg.org/spec/DMN/20191111/MODEL/" id="g" name="g" namespace="n">
			<decision id="d" name="d"><literalExpression><text>` + expression + `</text></literalExpression></decision></definitions>`),
		}
	}
	process := develop.Resource{Name: "a.bpmn", Content: []byte(`<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL"
		xmlns:z="http://camunda.org/schema/zeebe/1.0">
		<process id="p" isExecutable="true"><startEvent id="s"/><scriptTask id="t"><extensionElements>
		<z:script expression="=startsWith(a, b)" resultVariable="r"/></extensionElements></scriptTask></process></definitions>`)}
	for _, r := range []develop.Resource{decision("startsWith(a, b)"), process} {
		if got := lintOne(r, ""); len(got.Warnings) != 1 || !strings.Contains(got.Warnings[0], "'startsWith' is unknown") {
			t.Errorf("got %+v", got)
		}
	}
	if got := lintOne(decision("starts\u00a0with(a, b)"), ""); got.Error != "" || len(got.Warnings) > 0 {
		t.Errorf("with a no-break space: got %+v", got)
	}
	large := decision("1" + strings.Repeat(" ", lint.MaxDeployment))
	if got := lintOne(large, ""); !strings.Contains(got.Error, "a deployment has at most 4194304") {
		t.Errorf("got %+v", got)
	}
}
