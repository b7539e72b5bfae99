//go:build slow

package api_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/clients/api"
)

// answering are the endpoints that start nothing, with bodies in which every field is there and the status when all are right: nothing
// waits for an answer in these hubs, and operators get what they ask for.
var answering = map[string]struct {
	body   string
	status int
}{
	"/channel/transfer/" + someID + "/consent":                 {`{"accept":true}`, 404},
	"/channel/collection/" + someID + "/otp":                   {`{"otp":"123456"}`, 404},
	"/channel/transactionRequest/" + someID + "/consent":       {`{"accept":true}`, 404},
	"/channel/transactionRequest/" + someID + "/authorization": {`{"response":"ENTERED","otp":"123456"}`, 404},
	"/channel/transaction/t-1/resolve":                         {decision, 200},
	"/channel/job/resolve":                                     {mendedWhole, 200},
	"/channel/workflow/resolve":                                {mendedWhole, 200},
}

const mendedWhole = `{"incident":{"key":"2251799813685301","jobKey":2251799813685290,"elementInstanceKey":7,"newRetries":3},"variables":{}}`

// absent is the value that takes a field away.
var absent = json.RawMessage("absent")

// wrongs are what is put in the place of each field.
func wrongs(name string) map[string]json.RawMessage {
	text := func(s string) json.RawMessage { t, _ := json.Marshal(s); return t }
	out := map[string]json.RawMessage{
		"absent": absent, "null": json.RawMessage("null"), "empty": text(""), "blank": text("  "), "too long": text(canaryText + strings.Repeat("x", 3000)),
		"a number": json.RawMessage("7"), "true": json.RawMessage("true"), "a list": json.RawMessage(`["` + canaryText + `"]`), "an object": json.RawMessage(`{"a":"` + canaryText + `"}`),
		"an empty list": json.RawMessage("[]"), "an empty object": json.RawMessage("{}"),
		"a control character": text(canaryText + "\x00"), "a line end": text(canaryText + "\r\nX: y"), "half a pair": json.RawMessage(`"` + canaryText + `\ud800"`),
		"another text": text(canaryText),
	}
	if name == "amount" {
		for _, s := range []string{"-1", "-0.01", "0", "0.00", "10.505", "1e3", "NaN", "+1", "01", "1,0", "١٠", strings.Repeat("9", 60), "0x10", " 1"} {
			out["amount "+s] = text(s)
		}
	}
	if name == "currency" {
		for _, s := range []string{"usd", "US", "USDX", "ZZZ", "U$D"} {
			out["currency "+s] = text(s)
		}
	}
	return out
}

// fieldsOf lists the ways to every field of a JSON value, those within lists too.
func fieldsOf(v any, way []any) (ways [][]any) {
	switch x := v.(type) {
	case map[string]any:
		for k, inner := range x {
			w := append(slices.Clone(way), k)
			ways = append(append(ways, w), fieldsOf(inner, w)...)
		}
	case []any:
		for i, inner := range x {
			ways = append(ways, fieldsOf(inner, append(slices.Clone(way), i))...)
		}
	}
	return ways
}

// with puts a value in the place of a field.
func with(v any, way []any, value json.RawMessage) any {
	if len(way) == 0 {
		return value
	}
	switch x := v.(type) {
	case map[string]any:
		out := map[string]any{}
		for k, inner := range x {
			out[k] = inner
		}
		key, _ := way[0].(string)
		if len(way) == 1 && bytes.Equal(value, absent) {
			delete(out, key)
			return out
		}
		out[key] = with(x[key], way[1:], value)
		return out
	case []any:
		out := slices.Clone(x)
		i, _ := way[0].(int)
		out[i] = with(x[i], way[1:], value)
		return out
	}
	return v
}

// Every field of every endpoint, with everything that can be wrong with it: refused as 400 with the field and a code that fits, or a request
// that the description allows; nothing started unless it is taken; no engine's error, and no personal data in the log.
func TestEveryFieldOfEveryEndpoint(t *testing.T) {
	doc := served(t)
	var all []endpoint
	for path, body := range full {
		all = append(all, endpoint{path: path, body: body, taken: 200, starts: 1})
	}
	for path, a := range answering {
		all = append(all, endpoint{path: path, body: a.body, taken: a.status})
	}
	tried := map[*openapi3.Schema]int{}
	for _, e := range all {
		e.schema = schemaOf(t, doc, e.path)
		tried[e.schema] += e.tryAll(t)
	}
	for path, item := range doc.Paths.Map() {
		if item.Post == nil || item.Post.RequestBody == nil || strings.HasPrefix(path, "/batchtransactions") { // rows have their own tests
			continue
		}
		if tried[item.Post.RequestBody.Value.Content["application/json"].Schema.Value] == 0 {
			t.Errorf("no body of %s is tried", path)
		}
	}
}

// endpoint is a POST with a body in which every field is there and right.
type endpoint struct {
	path, body string
	taken      int // the status when nothing is wrong with the body
	starts     int // instances, then
	schema     *openapi3.Schema
}

// tryAll makes each field wrong in each way, and says how many requests that were.
func (e endpoint) tryAll(t *testing.T) (tried int) {
	h := newHub(t, api.Operators(&desk{item: contract.ActionItem{Done: true}}), api.Authorize(anybody))
	var whole any
	if err := json.Unmarshal([]byte(e.body), &whole); err != nil {
		t.Fatal(e.path, err)
	}
	if got := h.call("POST", e.path, e.body, "X-CorrelationID: good"); got.status != e.taken {
		t.Fatalf("%s: the body that all others are made of: %d %s", e.path, got.status, got.text)
	}
	for _, way := range fieldsOf(whole, nil) {
		name, _ := way[len(way)-1].(string)
		for what, value := range wrongs(name) {
			body, err := json.Marshal(with(whole, way, value))
			if err != nil {
				t.Fatal(err)
			}
			tried++
			e.try(h, way, what, string(body))
		}
		h.tryCase(e.path, whole, way, e.body)
	}
	if log := h.log.String(); strings.Contains(log, canaryText) || strings.Contains(log, "27710101999") {
		t.Errorf("%s: personal data is in the log", e.path)
	}
	return tried
}

// try sends one request with one field changed.
func (e endpoint) try(h *hub, way []any, what, body string) {
	h.Helper()
	h.forget() // Each mutation reuses the key.
	got := h.call("POST", e.path, body)
	var value any
	if err := json.Unmarshal([]byte(body), &value); err != nil {
		h.Fatal(err)
	}
	var wrong string
	switch invalid := e.schema.VisitJSON(withoutNulls(value)); {
	case got.status == e.taken && invalid != nil:
		wrong = "it is taken, and the description does not allow it: " + invalid.Error()
	case got.status == e.taken && h.count() != e.starts || got.status != e.taken && h.count() != 0:
		wrong = fmt.Sprint(h.count(), " instances were started")
	case got.status == e.taken:
	case got.status != 400:
		wrong = "it is neither taken nor refused"
	default:
		wrong = misnamed(way, what, got)
	}
	if wrong != "" {
		h.Errorf("%s %v %s: %s: %d %s", e.path, way, what, wrong, got.status, got.text)
	}
}

// misnamed says what is wrong with the field and the code that a refusal names.
func misnamed(way []any, what string, got answer) string {
	var problem api.Problem
	if err := json.Unmarshal([]byte(got.text), &problem); err != nil {
		return err.Error()
	}
	var names []string
	for _, step := range way {
		if name, ok := step.(string); ok {
			names = append(names, name)
		}
	}
	// A pair of key and value may be named as a whole, or by its key.
	last := names[len(names)-1]
	pair := last == "key" || last == "value"
	if pair {
		names = names[:len(names)-1]
	}
	named := slices.ContainsFunc(problem.Parameters, func(p api.KeyValue) bool { // what is missing within the field counts
		return strings.HasPrefix(strings.ReplaceAll(p.Value, "[0]", "")+".", strings.Join(names, ".")+".")
	})
	codes := []string{"FormatError"}
	switch {
	case pair || slices.Contains([]string{"empty", "blank", "an empty list", "an empty object", "an object"}, what):
		codes = append(codes, "MandatoryValueNotSupplied")
	case what == "absent" || what == "null":
		codes = []string{"MandatoryValueNotSupplied"}
	case slices.Contains([]string{"amount -1", "amount -0.01", "amount 0", "amount 0.00"}, what):
		codes = append(codes, "NegativeValue")
	}
	if last == "fspId" {
		codes = append(codes, "PayerFSPIdNotFound", "PayeeFSPIdNotFound", "PayeeFspNotConfigured")
	}
	switch {
	case !named:
		return "the field is not named"
	case !slices.Contains(codes, problem.Code):
		return fmt.Sprint("the code is none of ", codes)
	}
	return ""
}

// tryCase sends a field under its name in capital letters.
func (h *hub) tryCase(path string, whole any, way []any, body string) {
	h.Helper()
	name, _ := way[len(way)-1].(string)
	if strings.Count(body, `"`+name+`":`) != 1 {
		return
	}
	got := h.call("POST", path, strings.Replace(body, `"`+name+`":`, `"`+strings.ToUpper(name)+`":`, 1), "X-CorrelationID: upper-"+name)
	if got.status != 400 {
		h.Errorf("%s: %s in capital letters: %d %s", path, name, got.status, got.text)
	}
}
