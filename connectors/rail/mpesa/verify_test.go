package mpesa

import "testing"

func TestAConfirmationIsTrustedOnlyFromItsSourcesAndIfItCannotBeVerified(t *testing.T) {
	sources := []string{"192.0.2.0/24"}
	for _, c := range []struct {
		settings  Settings
		isTrusted bool
	}{
		{Settings{}, false},
		{Settings{Initiator: "i", Passkey: "p"}, false},
		{Settings{Initiator: "i", Sources: sources}, false},
		{Settings{Initiator: "i", Passkey: "p", PullFrom: "t", Sources: sources}, false},
		{Settings{Initiator: "i", Passkey: "p", Sources: sources}, true},
		{Settings{Sources: sources}, true},
	} {
		if got := c.settings.trustsConfirmations(); got != c.isTrusted {
			t.Errorf("%+v: trusted is %t", c.settings, got)
		}
	}
}
