package mask_test

import (
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/platform/mask"
)

func TestTheHolderInALookupResultOrAnEffectIsMasked(t *testing.T) {
	m, err := mask.New(mask.Options{Fields: mask.Fields, Key: make([]byte, 32)})
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{
		`{"name":"payeeLookup","variables":{"result":{"outcome":"done","account":"1","name":"Ada Obi"}}}`,
		`{"scopeKey":1,"name":"payeeLookup","value":"{\"outcome\":\"done\",\"fspId\":\"bluebank\",\"name\":\"Ada Obi\"}"}`,
		`{"name":"payeeLookup","action":{"approval":true,"effect":"10.00 USD goes to the account 1 of Ada Obi"}}`,
		`{"name":"payeeLookup","action":{"effect":"10.00 USD goes to the account 1 of Ada Obi","approval":true}}`,
		`{"id":"payeeLookup","scopeKey":1,"name":"action","value":"{\"effect\":\"10.00 USD goes to Ada Obi\"}"}`,
		`{"name":"payeeLookup","action":{"typedEffect":{"movements":[{"to":{"holder":"Ada Obi","account":"Ada-1"}}]}}}`,
	} {
		if got := string(m.JSON([]byte(text))); strings.Contains(got, "Ada") || !strings.Contains(got, "payeeLookup") {
			t.Errorf("exported as %s", got)
		}
		if got := string(mask.Secrets(false).JSON([]byte(text))); got != text {
			t.Errorf("operators see %s", got)
		}
	}
}
