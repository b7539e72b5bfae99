package cli

import (
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/authoring/lint"
	"github.com/payhub/payhub/hub/internal/cli/develop"
)

func lintOne(r develop.Resource, dfsp string) lint.File {
	return lint.One(sdk.Resource{Name: r.Name, Content: r.Content}, dfsp, time.Now())
}

func TestLintChecksADecisionForItsUse(t *testing.T) {
	for _, c := range []struct{ use, expression, want string }{
		{"hook", `payment.amount.amount > 5`, "a string is compared with a number"},
		{"hook", `amount > 5`, "no variable 'amount'"},
		{"route", `amount > 5`, ""},
		{"route", `payee.phone`, "no field 'phone'"},
		{"reference", `reference = 17`, "a string is compared with a number"},
	} {
		model := `<definitions xmlns="https://www.omg.org/spec/DMN/20191111/MODEL/" id="d" name="d" namespace="n">` +
			`<decision id="x" name="x"><literalExpression><text>` + c.expression + `</text></literalExpression></decision></definitions>`
		files := []lint.File{lintOne(develop.Resource{Name: "x.dmn", Content: []byte(model)}, "")}
		if err := develop.CheckUse(files, c.use); err != nil {
			t.Fatal(err)
		}
		if got := files[0].Error; (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
			t.Errorf("%s as a %s gives %q, want %q", c.expression, c.use, got, c.want)
		}
	}
}

func TestLintFindsTwoFeesWithoutIDs(t *testing.T) {
	for name, want := range map[string]bool{"two-equal-fees": true, "paybill-with-commission": false} {
		files, err := develop.LintFiles(t.Context(), []string{"../../../test/rails/testdata/flows/" + name + ".bpmn"}, "")
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(files[0].Warnings, "; "); strings.Contains(got, "its own request.id") != want {
			t.Errorf("%s has the warnings %q", name, got)
		}
	}
}
