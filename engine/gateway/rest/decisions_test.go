package rest

import (
	"context"
	"net/http"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/platform/mask"
)

func TestDecisionValuesAreMaskedLikeVariables(t *testing.T) {
	hide := hider(mask.Secrets(false).JSON)
	for _, c := range []struct{ name, id, value, hidden string }{
		{"PIN", "input_1", `"9876"`, "9876"},
		{"Code", "password", `9876`, "9876"},
		{"Customer", "input_1", `{"pin":"9876","tier":"basic"}`, "9876"},
		{"Note", "input_1", `"card 4111111111111111"`, "4111111111111111"},
	} {
		if got := hide.masked(c.value, c.name, c.id); got == "" || strings.Contains(got, c.hidden) {
			t.Errorf("%+v: %s", c, got)
		}
	}
	if got := hide.masked("10.50", "Amount", "input_1"); got != "10.50" {
		t.Errorf("an amount became %s", got)
	}
}

// oneEvaluation responds with an evaluation whose input is a name.
type oneEvaluation struct {
	Queries
	DecisionQueries
}

func (oneEvaluation) DecisionInstance(context.Context, string) (DecisionInstanceDetails, error) {
	return DecisionInstanceDetails{Inputs: []DecisionInput{{ID: "input_1", Name: "firstName", Value: `"Annabel"`}}}, nil
}

func TestDecisionInputsAreMaskedForTheCaller(t *testing.T) {
	viewer := func(_ *http.Request, response []byte) []byte { return mask.Personal(false, nil).JSON(response) }
	w := send(New(Config{Queries: oneEvaluation{}, HideFrom: viewer}), "GET /v2/decision-instances/1-1", "")
	if w.Code != http.StatusOK || strings.Contains(w.Body.String(), "Annabel") {
		t.Errorf("%d %s", w.Code, w.Body)
	}
}

func TestClockControlIsOffByDefault(t *testing.T) {
	handler := New(Config{})
	for _, request := range []string{"PUT /v2/clock", "POST /v2/clock/reset"} {
		expectProblem(t, request, send(handler, request, `{"timestamp":1}`), 501, "UNIMPLEMENTED", "payhub dev only")
	}
}
