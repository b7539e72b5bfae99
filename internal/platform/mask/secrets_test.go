package mask

import "testing"

func TestOperatorsSeePeopleAndNoSecrets(t *testing.T) {
	typed, texts := Secrets(true), Secrets(false)
	for _, c := range []struct {
		with     *Masker
		in, want string
	}{
		{typed, `{"payer":{"partyIdentifier":"2348031234567","pin":"1234"},"payeePartyId":"4111111111111111","email":"ann@example.org"}`, `{"payer":{"partyIdentifier":"2348031234567","pin":"<>"},"payeePartyId":"4111111111111111","email":"ann@example.org"}`},
		{typed, `{"errorMessage":"no card 4111111111111111 for +27835551234: https://x/?access_token=abc"}`, `{"errorMessage":"no card <> for +27835551234: https://x/?access_token=<>"}`},
		{typed, `{"scopeKey":"7","name":"pin","value":"1234"}`, `{"scopeKey":"7","name":"pin","value":"<>"}`},
		{typed, `{"scopeKey":"7","name":"note","value":"4111111111111111"}`, `{"scopeKey":"7","name":"note","value":"<>"}`},
		{texts, `{"scopeKey":"7","name":"pin","value":"\"1234\""}`, `{"scopeKey":"7","name":"pin","value":"\"<>\""}`},
		{texts, `{"scopeKey":"7","name":"payer","value":"{\"partyIdentifier\":\"27835551234\",\"password\":\"x\"}"}`, `{"scopeKey":"7","name":"payer","value":"{\"partyIdentifier\":\"27835551234\",\"password\":\"<>\"}"}`},
	} {
		got := c.with.JSON([]byte(c.in))
		if shown(got) != c.want || !Masked(got) || Masked([]byte(c.in)) {
			t.Errorf("%s\nbecame %s\nwant   %s", c.in, shown(got), c.want)
		}
	}
}
