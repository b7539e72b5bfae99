package http_test

import (
	"encoding/json"
	"fmt"
	nethttp "net/http"
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/http"
)

// An expression that reads null here lets a screening hook allow a listed payee.
func TestAnErrorExpressionReadsTheResultAndTheResponse(t *testing.T) {
	for _, c := range []struct {
		status    int
		condition string
	}{
		{200, `listed`},
		{200, `result.body.listed`},
		{200, `status = "mapped" and response.status = 200 and response.listed and job.retries = 3`},
		{404, `error.code = "404" and error.variables.response.body.listed and error.variables.body.listed`},
		{429, `error.code = "429" and error.variables.response.body.listed`},
		{503, `error.code = "503" and error.variables.response.status = 503`},
	} {
		s := newService(t)
		s.answer = func(w nethttp.ResponseWriter, _ *nethttp.Request) bool {
			w.Header().Set("Content-Type", "application/json")
			w.WriteHeader(c.status)
			fmt.Fprint(w, `{"listed":true}`)
			return true
		}
		headers, _ := json.Marshal(map[string]string{
			"resultVariable":   "result",
			"resultExpression": `={listed: response.body.listed, status: "mapped"}`,
			"errorExpression":  `=if ` + c.condition + ` then bpmnError("LISTED", "on the list") else null`,
		})
		if end := call(t, http.Options{}, `{"url":"`+s.URL+`"}`, string(headers)); end.Code != "LISTED" {
			t.Errorf("%d, %s: %+v, want the error LISTED", c.status, c.condition, end)
		}
	}
}

// The engine sets payhubStrict for the tasks of a hook.
func TestAMissingFactCompletesNoStrictTask(t *testing.T) {
	padded := func(size int) string { return `{"listed":true,"notes":"` + strings.Repeat("x", size) + `"}` }
	const field, asJSON = "={listed: body.listed}", "application/json"
	for name, c := range map[string]struct{ label, body, result, condition, want string }{
		"not listed":           {asJSON, `{"listed":false}`, field, "listed = true", "completed"},
		"labelled text/plain":  {"text/plain", `{"listed":true}`, field, "listed = true", "error"},
		"over 1 MiB":           {asJSON, padded(2 << 20), field, "listed = true", "error"},
		"over 16 MiB":          {asJSON, padded(16 << 20), field, "listed = true", "waiting"}, // until its retries are used up
		"no JSON":              {"text/plain", `listed=true`, field, "listed = true", "incident"},
		"empty":                {asJSON, ``, field, "listed = true", "incident"},
		"renamed":              {asJSON, `{"isListed":true}`, field, "listed = true", "incident"},
		"null":                 {asJSON, `{"listed":null}`, field, "listed = true", "incident"},
		"an empty text":        {"text/plain", ``, "", `body = "LISTED"`, "incident"},
		"an empty text, named": {"text/plain", ``, "={verdict: body}", `verdict = "LISTED"`, "incident"},
		"an optional field":    {asJSON, `{}`, `={match: get value(body, "match")}`, "match != null", "completed"},
	} {
		s := newService(t)
		s.answer = func(w nethttp.ResponseWriter, _ *nethttp.Request) bool {
			w.Header().Set("Content-Type", c.label)
			fmt.Fprint(w, c.body)
			return true
		}
		headers, _ := json.Marshal(map[string]string{
			"payhubStrict": "true", "resultExpression": c.result,
			"errorExpression": `=if ` + c.condition + ` then bpmnError("LISTED", "on the list") else null`,
		})
		end := call(t, http.Options{}, `{"url":"`+s.URL+`"}`, string(headers))
		if end.State != c.want || c.want == "error" && end.Code != "LISTED" {
			t.Errorf("%s: %+v, want %s", name, end, c.want)
		}
	}
}
