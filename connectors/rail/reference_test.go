package rail_test

import (
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/rail"
)

// Providers store these, so a change would pay an open operation again.
func TestShortReferencesNeverChange(t *testing.T) {
	const id, digits = "b0a19ee0-658a-50dc-a248-6862c6c20576", "b0a19ee0658a50dca2486862c6c20576"
	for long, short := range map[string]string{
		id + ":collect":         digits + "c00",
		id + ":payout":          digits + "p00",
		id + ":payee-1:payout":  digits + "p01",
		id + ":payee-10:payout": digits + "p10",
	} {
		if got := rail.ShortReference(long); got != short {
			t.Errorf("%s is shortened to %s, want %s", long, got, short)
		}
		for _, text := range []string{long, short, strings.ToUpper(short)} {
			if got := rail.ExpandReference(text); got != long {
				t.Errorf("%s is expanded to %s, want %s", text, got, long)
			}
		}
	}
	if probe := rail.ShortReference("payhub-probe"); len(probe) != 35 || rail.ExpandReference(probe) != probe {
		t.Errorf("a probe has the short reference %s", probe)
	}
}
