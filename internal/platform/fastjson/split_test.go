package fastjson_test

import (
	"encoding/json"
	"fmt"
	"testing"

	"github.com/payhub/payhub/internal/platform/fastjson"
)

const (
	encodedTerms = `{"transactionId":"0b6f1c1e-6d3b-5f0e-9a55-3f1f0c1d2e3f","tenantId":"greenbank","payeeTenantId":"bluebank",` +
		`"amount":{"amount":"0.01","currency":"USD"},"clientCorrelationId":"order-1","timeoutMillis":30000,` +
		`"key":{"api":"transfer","bodyHash":"q83vASNFZ4mrze8BI0VniavN7wEjRWeJq83vASNFZ4k="}}`
	encodedReport = `{"step":2,"owner":2251799813685249,"results":[{"reference":"a:hold","finding":"done"}],` +
		`"lookup":{"legs":{"payer":{"account":"green-1","name":"Zoë \u003c","quoted":{"amount":"0.10","currency":"USD"}}}}}`
)

func FuzzMembersAndElementsAgreeWithEncodingJSON(f *testing.F) {
	for _, text := range []string{
		encodedTerms, encodedReport, ``, `{}`, `[]`, `null`, `"{"`, ` { "a" : [ 1 , {"b":"]}"} ] , "c\"" : "\\" , "" : null } `,
		`[1,"a,\\\"",[[]],{},-1e3 ]`, `{"a":1,"a":2}`, `{"a`, `{"a":"\`, `{"`, `[,`, `{:}`,
	} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		members, wantMembers := map[string]json.RawMessage{}, map[string]json.RawMessage{}
		for name, value := range fastjson.Members([]byte(text)) {
			unescaped, _ := fastjson.Decode[string]([]byte(`"` + string(name) + `"`))
			members[unescaped] = value
		}
		var elements, wantElements []json.RawMessage
		_ = fastjson.Read([]byte(text), func(r *fastjson.Reader) { // Another kind of value has none.
			for range r.Elements() {
				elements = append(elements, r.Value())
			}
		})
		if !json.Valid([]byte(text)) {
			return // It must only not panic.
		}
		_ = json.Unmarshal([]byte(text), &wantMembers) // Another kind of value has none.
		_ = json.Unmarshal([]byte(text), &wantElements)
		if fmt.Sprintf("%q %q", members, elements) != fmt.Sprintf("%q %q", wantMembers, wantElements) {
			t.Errorf("%s: got %q and %q", text, members, elements)
		}
	})
}

func TestAReaderSkipsWhatIsNotReadAndReportsAnotherKindOfValue(t *testing.T) {
	for text, want := range map[string]string{
		`{"a":{"list":[0]},"list":[1,{"b":2}],"c":"]","list":null,"list":[3]}`: `[1 {"b":2} 3] true`,
		`null`:                   `[] true`,
		`{"list":{},"list":[1]}`: `[] false`,
		`[]`:                     `[] false`,
		`{"list":[1],"a":`:       `[1] false`,
		``:                       `[] false`,
	} {
		var got []string
		err := fastjson.Read([]byte(text), func(r *fastjson.Reader) {
			for name := range r.Members() {
				if string(name) == "list" {
					for range r.Elements() {
						got = append(got, string(r.Value()))
					}
				}
			}
		})
		if fmt.Sprint(got, err == nil) != want {
			t.Errorf("%s: got %v and %v, want %s", text, got, err, want)
		}
	}
}
