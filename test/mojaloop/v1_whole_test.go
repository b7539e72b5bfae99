//go:build integration || slow

package mojaloop

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/sim/simhub"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// v1Caller calls /v1 with an API key, and with a new idempotency key each time.
type v1Caller struct {
	t    *testing.T
	s    *scheme
	key  string
	sent int
}

// newV1Caller issues a key that is limited to an account, unless that is empty. The hub must run with --keys.
func newV1Caller(t *testing.T, s *scheme, tenant, account string) *v1Caller {
	t.Helper()
	name := tenant + strings.ToLower(strings.NewReplacer("/", "-", "_", "-").Replace(account))
	command := []string{"apikey", "create", name, "--tenant", tenant, "--file", s.Data + "/api-keys.json", "-o", "json"}
	if account != "" {
		command = append(command, "--account", account)
	}
	var issued struct{ Key string }
	if code, out, errs := s.Command(command...); code != 0 || json.Unmarshal([]byte(out), &issued) != nil {
		t.Fatal(out, errs)
	}
	time.Sleep(2 * time.Second) // The hub reads the file again.
	return &v1Caller{t: t, s: s, key: issued.Key}
}

func (c *v1Caller) send(request, body string) dev.Answer {
	c.sent++
	method, path, _ := strings.Cut(request, " ")
	return c.s.Ask(method, "/v1"+path, body,
		"Authorization: Bearer "+c.key, "Content-Type: application/json", fmt.Sprint("Idempotency-Key: ", c.sent), "Prefer: wait=8")
}

// expect sends a request such as "GET /payments", and returns the id of a response that contains some texts.
func (c *v1Caller) expect(request, body string, want ...string) (id string) {
	c.t.Helper()
	a := c.send(request, body)
	for _, text := range want {
		if !strings.Contains(a.Body, text) {
			c.t.Fatalf("%s %s: the response lacks %s: %d %s", request, body, text, a.Status, a.Body)
		}
	}
	var shown struct{ ID string }
	a.JSON(c.t, &shown)
	return shown.ID
}

// await repeats a GET until its response contains a text.
func (c *v1Caller) await(path, want string) {
	c.t.Helper()
	testkit.Contains(c.t, want, func() string { return c.send("GET "+path, "").Body })
}

const (
	v1Committed = `"state":"COMMITTED"`
	v1Request   = `{"from":{"type":"MSISDN","id":"` + dev.Payer + `","institution":"greenbank"},` +
		`"to":{"type":"MSISDN","id":"` + dev.Payee + `"},"amount":"10.50","currency":"USD","description":"Bread"`
	v1Conversion = `{"from":{"type":"MSISDN","id":"` + dev.Payer + `"},"to":{"type":"MSISDN","id":"` + abroad + `"},` +
		`"amount":"125","currency":"KES","payerCurrency":"USD"`
)

func TestV1ConvertsACurrency(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newConvertingScheme(t, map[string]any{"version": "2.0"}, nil, "--keys")
		payer, stranger := newV1Caller(t, s, dev.PayerBank, "MSISDN/"+dev.Payer), newV1Caller(t, s, dev.PayerBank, "ACCOUNT_ID/7")
		later := `,"executeAt":"` + time.Now().Add(time.Hour).UTC().Format(time.RFC3339) + `"}`
		payer.expect("POST /payments", v1Conversion+later, `"field":"payerCurrency"`)
		payer.expect("POST /payments", strings.Replace(v1Conversion, "USD", "ZZZ", 1)+"}", `"field":"payerCurrency"`)
		stranger.expect("POST /payments", v1Conversion+"}", "forbidden")

		const quote = `"total":{"amount":"10.00","currency":"USD"},"payeeAmount":{"amount":"125.00","currency":"KES"}`
		declined := payer.expect("POST /payments", v1Conversion+"}", `"type":"confirm"`, quote)
		payer.expect("POST /payments/"+declined+"/cancel", "", `"state":"ABORTED"`)
		id := payer.expect("POST /payments", v1Conversion+"}", quote)
		stranger.expect("POST /payments/"+id+"/confirm", "", "not_found")
		payer.expect("POST /payments/"+id+"/confirm", "", v1Committed)
		expectConversions(t, s, 1)
	})
}

func TestV1RejectsAConversionThatItCouldNotConfirm(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newSwitch(t, map[string]any{"version": "2.0"}, nil, "--keys")
		s.Process = dev.StartWithoutLegs(t, "", s.flags...)
		newV1Caller(t, s, dev.PayerBank, "").expect("POST /payments", v1Conversion+"}", "not_supported", "no money tasks")
	})
}

func TestV1RespondsToARequestFromTheScheme(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newScheme(t, nil, nil, "--keys")
		payer, stranger := newV1Caller(t, s, dev.PayerBank, "MSISDN/"+dev.Payer), newV1Caller(t, s, dev.PayerBank, "ACCOUNT_ID/7")
		bank, payee := newV1Caller(t, s, dev.PayerBank, ""), newV1Caller(t, s, dev.PayeeBank, "")

		declined := payee.expect("POST /payments", v1Request+"}", `"kind":"request"`)
		payer.await("/payments?state=RECEIVED", declined)
		payer.expect("GET /payments/"+declined, "", `"type":"confirm"`, `"institution":"bluebank"`, `"amount":"10.5"`, "Bread")
		for _, request := range []string{"GET /payments/%s", "POST /payments/%s/confirm", "POST /payments/%s/cancel"} {
			stranger.expect(fmt.Sprintf(request, declined), "", "not_found")
		}
		stranger.expect("GET /payments", "", `"items":[]`)
		payee.expect("POST /payments/"+declined+"/confirm", "", "invalid_state")
		bank.expect("POST /payments/"+declined+"/cancel", "", `"state":"ABORTED"`, "PAYER_REJECTED")
		payer.expect("POST /payments/"+declined+"/confirm", "", "invalid_state")
		payee.await("/payments/"+declined, `"state":"ABORTED"`)
		awaitMoney(t, s, unpaid)

		id := payee.expect("POST /payments", v1Request+"}", `"kind":"request"`)
		for range 2 {
			payer.expect("POST /payments/"+id+"/confirm", "", `{"id":"`+id, v1Committed)
		}
		payee.await("/payments/"+id, v1Committed)
		time.Sleep(2 * time.Second) // Lists lag.
		if listed := bank.send("GET /payments", "").Body; strings.Count(listed, `{"id":"`+id) != 1 || !strings.Contains(listed, declined) {
			t.Errorf("the payer's tenant lists %s", listed)
		}
		awaitMoney(t, s, paid)
		s.CheckBooks()
	})
}

func TestV1CarriesThePayersPassword(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		sent := make(chan string, 10)
		phone := hubtest.NewServer(t, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			var event struct{ Data struct{ OTP string } }
			if json.NewDecoder(r.Body).Decode(&event) == nil {
				sent <- event.Data.OTP
			}
		}))
		s := newScheme(t, map[string]any{"passwords": phone.URL}, nil, "--keys", "--connectors.webhook.key", strings.Repeat("k", 32))
		shop, stranger := newV1Caller(t, s, dev.PayeeBank, "MSISDN/"+dev.Payee), newV1Caller(t, s, dev.PayeeBank, "ACCOUNT_ID/7")
		payer := newV1Caller(t, s, dev.PayerBank, "")
		const order = v1Request + `,"authenticationType":"OTP"}`
		payer.expect("POST /payments", order, `"field":"authenticationType"`) // It is a payout there.

		declined := shop.expect("POST /payments", order, `"type":"otp"`, `"retriesLeft":3`, `"total":{"amount":"10.5"`)
		shop.expect("POST /payments/"+declined+"/cancel", "", `"state":"ABORTED"`)
		<-sent

		confirm := "POST /payments/" + shop.expect("POST /payments", order, `"type":"otp"`) + "/confirm"
		password := `{"otp":"` + <-sent + `"}`
		stranger.expect(confirm, password, "not_found")
		payer.expect(confirm, "", "invalid_state")
		shop.expect(confirm, "", "invalid_state")
		shop.expect(confirm, `{"otp":"abc"}`, `"field":"otp"`)
		shop.expect(confirm, `{"otp":"123","resend":true}`, `"field":"resend"`)
		shop.expect(confirm, `{"resend":true}`, `"retriesLeft":3`)
		<-sent
		shop.expect(confirm, `{"otp":"000000"}`, `"retriesLeft":2`)
		shop.expect(confirm, password, v1Committed)
		shop.expect(confirm, password, "invalid_state")
		awaitMoney(t, s, paid)
		s.CheckBooks()
	})
}

func TestV1RegistersAndRemovesParties(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newScheme(t, nil, nil, "--keys")
		bank, other := newV1Caller(t, s, dev.PayeeBank, ""), newV1Caller(t, s, dev.PayerBank, "")
		limited := newV1Caller(t, s, dev.PayeeBank, "MSISDN/"+dev.Payee)
		const create, party, lookup = "POST /registrations", `{"type":"MSISDN","id":"` + dev.Payee + `"`, "GET /parties/MSISDN/" + dev.Payee
		const isDone, removal = party + `,"state":"DONE"}`, `{"remove":true,"parties":[` + party + `}]}`
		account := fmt.Sprintf(`,"account":%q}`, s.AccountOf(dev.PayeeBank).Account)

		limited.expect(create, removal, "forbidden")
		id := bank.expect(create, removal, isDone)
		other.expect(lookup, "", "not_found")
		bank.expect("GET /registrations/"+id, "", isDone)
		limited.expect("GET /registrations/"+id, "", "forbidden")
		other.expect("GET /registrations/"+id, "", "not_found")

		bank.sent = 0
		bank.expect(create, removal, id)
		bank.sent = 0
		bank.expect(create, `{"parties":[`+party+account+`]}`, "idempotency_key_reused")

		bank.expect(create, `{"parties":[`+party+`}]}`, `"field":"parties.0.account"`)
		bank.expect(create, `{"parties":[`+party+account+`,`+party+account+`]}`, `"field":"parties.1.id"`)
		bank.expect(create, `{"remove":true,"parties":[`+party+account+`]}`, `"field":"parties"`)
		bank.expect(create, `{"parties":[`+party+`,"account":"another"}]}`, `"state":"REJECTED","failure":{"code":`)
		bank.expect(create, `{"parties":[`+party+account+`,{"type":"ALIAS","id":"bakery"`+account+`]}`, isDone, `"bakery","state":"REJECTED"`)
		other.expect(lookup, "", `"institution":"bluebank"`)
	})
}

func TestV1OrdersTheAmountThatThePayeeReceives(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newScheme(t, nil, nil, "--keys")
		s.addPayee(t, simhub.PeerOptions{Fee: "2", Commission: "1"})
		request := v1Request + `,"amountType":"RECEIVE"}`
		newV1Caller(t, s, dev.PayeeBank, "").expect("POST /payments", request, `"field":"amountType"`)
		payout := strings.NewReplacer(dev.Payee, abroad, "10.50", "100").Replace(request)
		newV1Caller(t, s, dev.PayerBank, "").expect("POST /payments", payout, v1Committed)
		awaitMoney(t, s, "green 899.00 (held 0.00), blue 0.00")
	})
}
