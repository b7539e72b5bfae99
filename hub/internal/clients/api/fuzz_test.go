package api_test

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"testing"
)

// Whatever body an endpoint gets: an answer in the described form, nothing started unless it is taken, what is taken is
// what the description allows, and the same again gets the same answer.
func FuzzEndpoints(f *testing.F) {
	paths := slices.Sorted(maps.Keys(full))
	for i, path := range paths {
		f.Add(i, full[path])
		f.Add(i, `{"payer":[{"key":"MSISDN"}],"amount":{"amount":1e9},"debitParty":[null],"customData":[{}]}`)
	}
	shared := newHub(f)
	doc := served(f)
	f.Fuzz(func(t *testing.T, i int, body string) {
		path := paths[((i%len(paths))+len(paths))%len(paths)]
		h := &hub{TB: t, engine: shared.engine, mux: shared.mux, log: shared.log}
		key := fmt.Sprintf("X-CorrelationID: %x", sha256.Sum256([]byte(body)))
		before := h.count()
		first := h.call("POST", path, body, key)
		if first.status != 200 {
			if first.status >= 500 || h.count() != before {
				t.Fatalf("%s: %d %s", path, first.status, first.text)
			}
			return
		}
		var value any
		if err := json.Unmarshal([]byte(body), &value); err != nil {
			t.Fatalf("%s: %q is taken: %v", path, body, err)
		}
		if err := schemaOf(t, doc, path).VisitJSON(withoutNulls(value)); err != nil {
			t.Fatalf("%s: %q is taken, and the description does not allow it: %v", path, body, err)
		}
		if again := h.call("POST", path, body, key); again.status != 200 || again.text != first.text {
			t.Fatalf("%s: first %d %s, again %d %s", path, first.status, first.text, again.status, again.text)
		}
	})
}
