package fastjson_test

import (
	"encoding/json"
	"fmt"
	"reflect"
	"testing"

	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/platform/fastjson"
)

const (
	encodedTerms = `{"transactionId":"0b6f1c1e-6d3b-5f0e-9a55-3f1f0c1d2e3f","tenantId":"greenbank","payeeTenantId":"bluebank",` +
		`"amount":{"amount":"0.01","currency":"USD"},"clientCorrelationId":"order-1","timeoutMillis":30000,` +
		`"key":{"api":"transfer","bodyHash":"q83vASNFZ4mrze8BI0VniavN7wEjRWeJq83vASNFZ4k="}}`
	encodedReport = `{"step":2,"owner":2251799813685249,"results":[{"reference":"a:hold","finding":"done"}],` +
		`"lookup":{"legs":{"payer":{"account":"green-1","name":"Zoë \u003c","quoted":{"amount":"0.10","currency":"USD"}}}}}`
)

// account has the kinds of fields that the responses of account systems have.
type account struct {
	Balance json.Number  `json:"balance"`
	Limit   *json.Number `json:"limit"`
	Date    [3]int       `json:"date"`
}

func decodesAsStandard[T any](t *testing.T, text string) {
	t.Helper()
	var want T
	wantErr := json.Unmarshal([]byte(text), &want)
	got, err := fastjson.Decode[T]([]byte(text))
	if !reflect.DeepEqual(got, want) || fmt.Sprint(err) != fmt.Sprint(wantErr) {
		t.Errorf("%q: got %+v and %v, want %+v and %v", text, got, err, want, wantErr)
	}
}

func FuzzDecodeAgreesWithEncodingJSON(f *testing.F) {
	for _, text := range []string{
		encodedTerms, encodedReport, ``, `null`, `[]`, `{"step":1} x`, `{"Step":1}`, `{"step":1,"step":2}`, `{"step":1,"newer":true}`,
		`{"step":"1"}`, `{"step":1.0}`, `{"step":4294967296}`, `{"blocked":"` + "\xff" + `"}`, `{"blocked":"\ud800"}`, `{"results":[]}`,
		`{"results":[null],"lookup":null,"suspense":{"a":null}}`, `{"results":[{"charge":null}]}`, `{"key":{"bodyHash":""}}`,
		`{"key":{"bodyHash":[1,2]}}`, `{"sequence":1,"variables":null}`, `{"sequence":1,"variables":{ "a":1, "a":2 }}`,
		`{"balance":10.500000}`, `{"balance":1e400}`, `{"balance":"10.5"}`, `{"balance":"ten"}`, `{"balance":1,"balance":null}`,
		`{"BALANCE":1}`, `{"ba_lance":1}`, `{"limit":null}`, `{"limit":-0}`, `{"date":[2026,1]}`, `{"date":[2026,1,2,3]}`, `"a\"\u00e9"`,
		`"plain"`, `""`, `"`, `"a" "b"`,
	} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		decodesAsStandard[payment.Terms](t, text)
		decodesAsStandard[payment.Report](t, text)
		decodesAsStandard[payment.Entry](t, text)
		decodesAsStandard[payment.Signal](t, text)
		decodesAsStandard[account](t, text)
		decodesAsStandard[map[string]json.RawMessage](t, text)
		decodesAsStandard[string](t, text)
		want, wantErr := fastjson.Decode[string]([]byte(text))
		if got, err := fastjson.String([]byte(text)); got != want || fmt.Sprint(err) != fmt.Sprint(wantErr) {
			t.Errorf("%q: got the string %q and %v", text, got, err)
		}
	})
}

func BenchmarkDecode(b *testing.B) {
	for name, decode := range map[string]func([]byte) error{
		"Decode":        func(text []byte) error { _, err := fastjson.Decode[payment.Terms](text); return err },
		"encoding-json": func(text []byte) error { return json.Unmarshal(text, new(payment.Terms)) },
	} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				if err := decode([]byte(encodedTerms)); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
