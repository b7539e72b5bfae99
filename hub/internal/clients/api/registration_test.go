package api_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/enginepb"
)

// Whoever registers a party, takes it back or asks who holds it is told what became of that, in one place.
func TestWhatBecameOfARegistration(t *testing.T) {
	const one, many = `{"idType":"MSISDN","idValue":"27710101999"}`,
		`{"parties":[{"accountId":"a-1","idType":"MSISDN","idValue":"27710101999"},{"accountId":"a-2","idType":"ALIAS","idValue":"bakery"}]}`
	for name, c := range map[string]struct {
		path, body string
		knows      map[string]string // variables of the flow
		ended      bool
		want       string
	}{
		"on its way":            {"/removal", one, nil, false, `"registrationState":"RECEIVED"`},
		"told, not yet over":    {"/removal", one, map[string]string{"registration": `{"outcome":"done"}`}, false, `"registrationState":"RECEIVED"`},
		"done":                  {"/removal", one, map[string]string{"registration": `{"outcome":"done","fspId":"bluebank"}`}, true, `"registrationState":"DONE"`},
		"refused":               {"/removal", one, map[string]string{"registration": `{"outcome":"rejected","code":"PARTY_NOT_FOUND","reason":"no"}`}, true, `"errorInformation":{"errorCode":"PayeeNotFound","errorDescription":"no"},"registrationState":"REJECTED"`},
		"nobody said":           {"/removal", one, map[string]string{"registration": `{"outcome":"unknown","reason":"silence"}`}, true, `"errorInformation":{"errorCode":"IN_DOUBT","errorDescription":"silence"},"registrationState":"UNKNOWN"`},
		"a flow that says less": {"", `{"accountId":"a-1",` + one[1:], nil, true, `"errorInformation":{"errorCode":"IN_DOUBT","errorDescription":"the flow ended without a result"},"registrationState":"UNKNOWN"`},
		"held by":               {"/holder", one, map[string]string{"registration": `{"outcome":"done","fspId":"pinkbank"}`}, true, `"fspId":"pinkbank","registrationState":"DONE"`},
		"one of two": {"/bulk", many, map[string]string{
			"registration":  `{"outcome":"done"}`,
			"registrations": `[{"party":{"partyIdType":"ALIAS","partyIdentifier":"bakery"},"outcome":"rejected","code":"ACCOUNT_NOT_FOUND","reason":"no"}]`,
		}, true, `"parties":[{"idType":"MSISDN","idValue":"27710101999","registrationState":"DONE"},` +
			`{"errorInformation":{"errorCode":"PayeeNotFound","errorDescription":"no"},"idType":"ALIAS","idValue":"bakery","registrationState":"REJECTED"}],"registrationState":"DONE"`},
		"one is refused, the other on its way": {"/bulk", many, map[string]string{
			"registration":  `{"outcome":"done"}`,
			"registrations": `[{"party":{"partyIdType":"ALIAS","partyIdentifier":"bakery"},"outcome":"rejected","code":"ACCOUNT_NOT_FOUND","reason":"no"}]`,
		}, false, `"parties":[{"idType":"MSISDN","idValue":"27710101999","registrationState":"RECEIVED"},` +
			`{"errorInformation":{"errorCode":"PayeeNotFound","errorDescription":"no"},"idType":"ALIAS","idValue":"bakery","registrationState":"REJECTED"}],"registrationState":"RECEIVED"`},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHub(t)
			id, _ := h.call("POST", "/channel/partyRegistration"+c.path, c.body).json["transactionId"].(string)
			for name, value := range c.knows {
				h.set(t, name, value)
			}
			if c.ended {
				h.end(t, enginepb.InstanceState_INSTANCE_STATE_COMPLETED)
			}
			got := h.call("GET", "/channel/partyRegistration/"+id, "")
			delete(got.json, "transactionId")
			if text, _ := json.Marshal(got.json); got.status != 200 || string(text) != "{"+c.want+"}" {
				t.Errorf("%d %s\nwant {%s}", got.status, text, c.want)
			}
			if got := h.call("GET", "/channel/partyRegistration/"+id, "", "Platform-TenantId: bluebank"); got.status != 404 {
				t.Errorf("another tenant sees it: %d %s", got.status, got.text)
			}
		})
	}
}

// All that is wrong with a list is said at once, each with its place in it.
func TestTheMistakesInAListOfParties(t *testing.T) {
	got := newHub(t).call("POST", "/channel/partyRegistration/bulk",
		`{"parties":[{"accountId":"a-1","idType":"ALIAS","idValue":"bakery"},{"idType":"MSISDN","idValue":"x"},{"accountId":"a-2","idType":"ALIAS","idValue":"bakery"}]}`)
	for _, field := range []string{"parties[1].accountId", "parties[1].idValue", "parties[2].idValue"} {
		if got.status != 400 || !strings.Contains(got.text, `{"key":"field","value":"`+field+`"}`) {
			t.Errorf("%s is not named: %d %s", field, got.status, got.text)
		}
	}
	tooMany := `{"parties":[` + strings.Repeat(`{"accountId":"a-1","idType":"ALIAS","idValue":"b"},`, 100) + `{"accountId":"a-1","idType":"ALIAS","idValue":"b"}]}`
	if got := newHub(t).call("POST", "/channel/partyRegistration/bulk", tooMany); got.status != 400 || !strings.Contains(got.text, "at most 100") {
		t.Errorf("%d %s", got.status, got.text)
	}
}
