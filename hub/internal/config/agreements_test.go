package config

import (
	"encoding/json"
	"testing"
)

func TestTheGrantsOfAgreementsNeedTheCurrentFormat(t *testing.T) {
	for ends, want := range map[string]int{
		`"from": "holder", "to": {"account": "a"}`:                  1,
		`"from": {"account": "a"}, "To": {"party": "counterparty"}`: 1,
		`"from": {"account": "holder"}, "to": "payer"`:              0,
	} {
		var d Document
		if err := json.Unmarshal([]byte(`[{"id": "greenbank", "grants": [{`+ends+`}]}]`), &d); err != nil {
			t.Fatal(err)
		}
		if got := d.ProductKeys(); len(got) != want {
			t.Errorf("%s: got %q, want %d keys", ends, got, want)
		}
	}
}
