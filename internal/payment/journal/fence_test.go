package journal

import (
	"encoding/json"
	"testing"

	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/platform/fastjson"
)

func TestAFormat3ReleaseReadsOnlyTermsWithItsOwnRules(t *testing.T) {
	type releasedTerms struct {
		Hooks bool `json:"hooks"`
	}
	for rules, readable := range map[payment.RulesVersion]bool{payment.FirstRules: true, payment.CurrentRules: false} {
		terms := payment.Terms{Rules: rules}
		terms.Hooks = true
		text, err := json.Marshal(Open(terms).Variables)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := fastjson.Decode[releasedTerms](text); (err == nil) != readable {
			t.Errorf("the release reads rules %d with the error %v", rules, err)
		}
		if got, err := fastjson.Decode[payment.Terms](text); err != nil || !got.Hooks || got.Rules != rules {
			t.Errorf("this build reads rules %d as %+v: %v", rules, got, err)
		}
	}
}
