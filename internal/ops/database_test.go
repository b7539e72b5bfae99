package ops

import "testing"

// Whoever is silent in the middle of a write is given up by the server, after a time that the address may name.
func TestAServerGivesUpWhoIsSilent(t *testing.T) {
	for parameter, want := range map[string]string{"": "10s", "?idle_in_transaction_session_timeout=1s": "1s"} {
		c, settings, err := connection("postgres://payhub@127.0.0.1/lists"+parameter, askTime)
		if err != nil {
			t.Fatal(err)
		}
		if len(c.RuntimeParams) != 1 {
			t.Errorf("%q: PgBouncer accepts only application_name of the startup parameters %v", parameter, c.RuntimeParams)
		}
		if got := settings["idle_in_transaction_session_timeout"]; got != want {
			t.Errorf("%q: after %q, want %s", parameter, got, want)
		}
	}
}
