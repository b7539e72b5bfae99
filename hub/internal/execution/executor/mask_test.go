package executor_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/platform/mask"
)

// An adapter may put the account into a route, where no pattern would find it.
func TestARouteIsMaskedInExports(t *testing.T) {
	masker, err := mask.New(mask.Options{Key: []byte("a key that is long enough for a pseudonym")})
	if err != nil {
		t.Fatal(err)
	}
	for _, entry := range []any{payment.Leg{Route: "of alice"}, payment.LookedUpLeg{Route: "of alice"}} {
		text, err := json.Marshal(entry)
		if err != nil {
			t.Fatal(err)
		}
		if masked := string(masker.JSON(text)); strings.Contains(masked, "alice") {
			t.Errorf("the export has %s", masked)
		}
	}
}
