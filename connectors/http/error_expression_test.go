package http_test

import (
	"encoding/json"
	"fmt"
	nethttp "net/http"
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
