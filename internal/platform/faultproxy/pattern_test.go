package faultproxy

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
)

// message is the header Idempotency-Key, the body, and the provider's status and body.
type message struct {
	key, body string
	status    int
	response  string
}

func (m message) exchange() Exchange {
	header := http.Header{"Idempotency-Key": {m.key}}
	body := []byte(`{"amount":"37",` + m.body + `}`)
	return Exchange{Method: "POST", URL: "https://p.test/pay", Header: header, Body: body, Status: m.status, Response: []byte(m.response)}
}

func TestASecondPaymentIsToldFromACopy(t *testing.T) {
	const a, b, usual = `"payoutId":"A"`, `"payoutId":"B"`, `{"merchantId":"M","receipt":"R0"}`
	for name, c := range map[string]struct {
		first, second message
		evidence      string
	}{
		"a copy that the provider names": {
			message{"", a, 200, `{"payoutId":"A","status":"ACCEPTED"}`}, message{"", a, 200, `{"payoutId":"A","status":"DUPLICATE"}`}, "",
		},
		"a copy that it refuses": {message{"K1", a, 202, ""}, message{"K1", a, 409, ""}, ""},
		"a copy with a new time and a new key that the provider ignores": {
			message{"K1", a + `,"sentTime":"1"`, 200, `{"receipt":"R1","requestId":"1"}`},
			message{"K2", a + `,"sentTime":"2"`, 200, `{"receipt":"R1","requestId":"2"}`},
			"",
		},
		"a copy after a timeout": {message{"", a, 504, ""}, message{"", a, 200, `{"receipt":"R1"}`}, ""},
		"a new id in the body": {
			message{"", a, 200, `{"payoutId":"A","status":"ACCEPTED"}`}, message{"", b, 200, `{"payoutId":"B","status":"ACCEPTED"}`}, "payoutId",
		},
		"a new key beside the same reference": {message{"K1", a, 202, ""}, message{"K2", a, 202, ""}, "Idempotency-Key"},
		"a new id after a timeout":            {message{"", a, 504, ""}, message{"", b, 200, ""}, "payoutId"},
		"a provider that drops no copy": {
			message{"", a, 200, `{"merchantId":"M","payoutId":"A","receipt":"R1"}`},
			message{"", a, 200, `{"merchantId":"M","payoutId":"A","receipt":"R2"}`},
			"receipt",
		},
	} {
		amount := Amount{Minor: 3700, Places: 2}
		pattern, err := learn(amount, []Exchange{message{"K0", `"payoutId":"0"`, 200, usual}.exchange()})
		if err != nil {
			t.Fatal(err)
		}
		err = pattern.CheckOnce([]Exchange{c.first.exchange(), c.second.exchange()}, amount)
		if (err != nil) != (c.evidence != "") || err != nil && !strings.HasSuffix(err.Error(), c.evidence) {
			t.Errorf("%s: %v, want %q", name, err, c.evidence)
		}
	}
}

func TestTheHostIsKeptForASignature(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { w.Header().Set("Seen", r.Host) }))
	defer server.Close()
	address, _ := url.Parse(server.URL)
	for keepHost, want := range map[bool]string{true: "signed.test", false: address.Host} {
		response := httptest.NewRecorder()
		new(Proxy).To(address, keepHost).ServeHTTP(response, httptest.NewRequest(http.MethodPost, "http://signed.test/hook", nil))
		if got := response.Header().Get("Seen"); got != want {
			t.Errorf("keepHost %t: the server has got %q, want %q", keepHost, got, want)
		}
	}
}
