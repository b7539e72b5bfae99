package executor_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/platform/mask"
)

// An adapter may put the account into a route, where no pattern would find it.
func TestARouteIsMaskedInExports(t *testing.T) {
	masker, err := mask.New(mask.Options{Key: []byte("a key that is long enough for a pseudonym")})
	if err != nil {
		t.Fatal(err)
	}
	for _, leg := range []any{payment.Leg{Route: "of alice"}, payment.LookedUpLeg{Route: "of alice"}} {
		text, err := json.Marshal(leg)
		if err != nil {
			t.Fatal(err)
		}
		if masked := string(masker.JSON(text)); strings.Contains(masked, "alice") {
			t.Errorf("the export has %s", masked)
		}
	}
}

// A rail reports only a name, so no account beside it marks the name as a holder's.
func TestTheHolderAtAcceptanceIsMaskedInExports(t *testing.T) {
	masker, err := mask.New(mask.Options{Key: []byte("a key that is long enough for a pseudonym")})
	if err != nil {
		t.Fatal(err)
	}
	holder := payment.Holder{Name: "alice"}
	for _, stored := range []any{payment.Controls{PayeeAtAcceptance: holder}, entry.Agreement{Payee: holder}} {
		text, err := json.Marshal(stored)
		if err != nil {
			t.Fatal(err)
		}
		if masked := string(masker.JSON(text)); strings.Contains(masked, "alice") {
			t.Errorf("the export has %s", masked)
		}
	}
}
