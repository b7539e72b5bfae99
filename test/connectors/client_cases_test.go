//go:build integration || slow

package connectors

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"github.com/payhub/payhub/internal/platform/freeport"
	"github.com/payhub/payhub/internal/testkit"
)

const (
	customerPhone = "27710101999"
	// The test numbers.
	payingWallet  = "254708374149"
	pendingWallet = "254700000003"
	slowWallet    = "254700990004"
	otpWallet     = "254700990011"
)

type object = map[string]any

// clientCases is what every client library must do. A driver makes at most three attempts, and reports these texts:
//
//	payment:  ID KIND STATE AMOUNT
//	entry:    PAYMENT SIDE AMOUNT
//	event:    TYPE and the id of its payment or batch, or "-"; after each page of the feed, "next CURSOR"
//	error:    "api STATUS CODE FIELDS", "unknown KEY", "timeout", "signature", or "other" and its text
var clientCases = []struct {
	name string
	run  func(driven)
}{
	{"lost responses are repeated with the same key", func(d driven) {
		sent := d.expect(d.payout("lost", payingWallet, "1.25"), "payout COMMITTED 1.25", dropResponse, truncate)
		if len(sent) != 3 || slices.ContainsFunc(sent, func(r seenRequest) bool { return r.key != "lost" }) {
			d.Errorf("the requests are %v", sent)
		}
	}},
	{"Retry-After is obeyed", func(d driven) {
		sent := d.expect(d.payout("busy", payingWallet, "1.25"), "COMMITTED", rejectWith(http.StatusTooManyRequests, "1"))
		if len(sent) != 2 || sent[1].at.Before(sent[0].at.Add(time.Second)) {
			d.Errorf("the requests are %v", sent)
		}
	}},
	{"an unknown outcome is a distinct error, and its key finds the payment", func(d driven) {
		order := d.payout("doubt", payingWallet, "1.25")
		d.expect(order, "unknown doubt", dropResponse, rejectWith(http.StatusBadGateway, ""), dropResponse)
		d.expect(order, "unknown doubt", dropResponse, dropKey)
		d.expect(order, "unknown doubt", rejectWith(http.StatusRequestTimeout, ""), dropKey)
		d.expect(order, "unknown doubt", dropResponse, rejectWith(http.StatusTooManyRequests, "3600"))
		d.expectList(clientCommand{Call: "payments", Query: map[string]string{"reference": d.prefix + "doubt"}}, d.idOf(order))
	}},
	{"only the hub's own response ends a doubt", func(d driven) {
		order := d.payout("proxied", payingWallet, "1.25")
		d.expect(order, "unknown proxied", dropResponse, rejectWith(http.StatusNotFound, ""))
		d.expect(order, "unknown proxied", dropResponse, rejectInJSON(http.StatusNotFound))
		d.expect(order, "unknown proxied", dropResponse, rejectInJSON(http.StatusConflict))
		d.expect(d.payout("proxied", payingWallet, "2.25"), "api 409 idempotency_key_reused", dropResponse)
	}},
	{"a stalled response times out", func(d driven) {
		order := d.payout("stalled", payingWallet, "1.25")
		order.Settings = &clientSettings{URL: d.settings.URL, Key: d.settings.Key, TimeoutMs: 1000}
		d.expect(order, "unknown stalled", stall, stall)
		d.expect(order, "unknown stalled", stayMute, stayMute)
	}},
	{"equal amounts are one request", func(d driven) {
		id := d.idOf(d.payout("scale", payingWallet, "10.5"))
		d.expect(d.payout("scale", payingWallet, "10.500000"), id)
		d.expect(d.payout("whole", payingWallet, "10.000"), "COMMITTED 10")
	}},
	{"a request that was never sent is a local error, without the key", func(d driven) {
		closed, err := freeport.Address("127.0.0.1")
		if err != nil {
			d.Fatal(err)
		}
		order := d.payout("unsent", payingWallet, "1.25")
		for url, key := range map[string]string{"http://" + closed: "hidden", closed: "hidden", d.settings.URL: "hidden\nline"} {
			order.Settings = &clientSettings{URL: url, Key: key, TimeoutMs: 30_000}
			if result, sent := d.do(order); !strings.HasPrefix(result.Error, "other") || strings.Contains(result.Error, "hidden") || sent != nil {
				d.Errorf("%s gives %+v after the requests %v", url, result, sent)
			}
		}
		order.Settings = &clientSettings{URL: d.settings.URL, Key: d.settings.Key + "\n", TimeoutMs: 30_000}
		d.expect(order, "payout")
	}},
	{"a batch is uploaded whole in each attempt, and its result is downloaded", func(d driven) {
		file := "request_id,payer_identifier_type,payer_identifier,payee_identifier_type,payee_identifier,payee_dfsp_id,amount,currency\n" +
			d.prefix + "row,MSISDN," + customerPhone + ",MSISDN," + payingWallet + ",simrail,0.35,USD\n"
		id := d.idOf(clientCommand{Call: "upload", Key: "file", Body: file}, dropResponse)
		d.expect(clientCommand{Call: "result", ID: id}, d.prefix+"row,MSISDN", dropResponse)
	}},
	{"a rejection is typed, and is not repeated", func(d driven) {
		sent := d.expect(d.payout("invalid", payingWallet, "1.255"), "api 400 invalid_request amount")
		sent = append(sent, d.expect(d.payout("lost", payingWallet, "2.25"), "api 409 idempotency_key_reused")...)
		sent = append(sent, d.expect(d.payout("denied", payingWallet, "1.25"), "api 401 unauthorized", dropKey)...)
		sent = append(sent, d.expect(clientCommand{Call: "wait", ID: "a/b?c", Seconds: 60}, "api 404 not_found")...)
		sent = append(sent, d.expect(d.payout("moved", payingWallet, "1.25"), "api 302", redirect)...)
		if len(sent) != 5 {
			d.Errorf("the requests are %v", sent)
		}
	}},
	{"what was never accepted, or only reads, has no unknown outcome", func(d driven) {
		busy, down := rejectWith(http.StatusTooManyRequests, "0"), rejectWith(http.StatusServiceUnavailable, "0")
		d.expect(d.payout("never", payingWallet, "1.25"), "api 429", busy, busy, busy)
		d.expect(clientCommand{Call: "balance", ID: "green-shop"}, "api 503", down, down, down)
		d.expect(clientCommand{Call: "balance", ID: "green-shop"}, "green-shop USD", down)
	}},
	{"amounts keep every digit", func(d driven) {
		d.expect(d.payout("large", payingWallet, "12345678901234567.89"), "ABORTED 12345678901234567.89")
	}},
	{"the fields and values of a later hub are accepted", func(d driven) {
		d.expect(d.payout("later", payingWallet, "1.25"), "barter COMMITTED 1.25", asLaterHub)
	}},
	{"wait returns the final state", func(d driven) {
		id := d.idOf(d.payout("pending", pendingWallet, "1.25"), dropPreference)
		d.expect(clientCommand{Call: "wait", ID: id, Seconds: 600}, "COMMITTED", dropPreference, dropResponse)
	}},
	{"wait ends at its timeout, and a payment is cancelled", func(d driven) {
		order := d.payout("quote", slowWallet, "1.25")
		order.Body.(object)["confirm"] = true
		id := d.idOf(order)
		d.expect(clientCommand{Call: "wait", ID: id, Seconds: 1}, "timeout")
		d.expect(clientCommand{Call: "cancel", ID: id}, "ABORTED", dropResponse)
		order.Key += "-confirmed"
		d.expect(clientCommand{Call: "confirm", ID: d.idOf(order), Body: object{}}, "payout", dropResponse)
	}},
	{"a collection is confirmed and refunded, and the statement has both", func(d driven) {
		id := d.idOf(clientCommand{Call: "create", Key: "otp", Body: object{
			"from": object{"type": "MSISDN", "id": otpWallet, "institution": "simrail"}, "to": object{"type": "ACCOUNT_ID", "id": "green-shop"},
			"amount": "3.75", "currency": "USD", "metadata": object{"order": "17"},
		}})
		confirmation := clientCommand{Call: "confirm", ID: id, Body: object{"otp": "123456"}}
		d.expect(confirmation, "unknown", dropResponse) // The repeat conflicts with what the lost attempt has done.
		d.expect(clientCommand{Call: "wait", ID: id, Seconds: 60}, "COMMITTED")
		d.expect(confirmation, "api 409 invalid_state")
		d.expect(clientCommand{Call: "refund", ID: id, Key: "nothing", Body: object{"amount": "0"}}, "api 400 invalid_request amount")
		refund := d.idOf(clientCommand{Call: "refund", ID: id, Key: "refund", Body: object{"amount": "0.75"}}, dropResponse)
		testkit.Eventually(d.T, "the statement has both payments", func() bool {
			entries, _ := d.do(clientCommand{Call: "statement", ID: "green-shop", Query: map[string]string{"limit": "5"}})
			return slices.Contains(entries.Values, id+" credit 3.75") && slices.Contains(entries.Values, refund+" debit 0.75")
		})
	}},
	{"a list goes through all pages", func(d driven) {
		var newestFirst []string
		for i := range 3 {
			order := d.payout("page"+strconv.Itoa(i), payingWallet, "0.25")
			order.Body.(object)["reference"] = d.prefix + "pages & more"
			newestFirst = slices.Insert(newestFirst, 0, d.idOf(order))
		}
		query := map[string]string{"reference": d.prefix + "pages & more", "limit": "1"}
		d.expectList(clientCommand{Call: "payments", Query: query}, newestFirst...)
	}},
	{"the feed goes through all pages, and continues at its cursor", func(d driven) {
		read := func(query map[string]string) (events []string, cursor string) {
			result, _ := d.do(clientCommand{Call: "events", Query: query})
			if len(result.Values) == 0 {
				d.Fatalf("the feed gives %+v", result)
			}
			return result.Values, strings.TrimPrefix(result.Values[len(result.Values)-1], "next ")
		}
		earlier := "payment.committed " + d.idOf(d.payout("lost", payingWallet, "1.25"))
		all, cursor := read(map[string]string{"limit": "7"})
		later := "payment.committed " + d.idOf(d.payout("feed", payingWallet, "1.25"))
		var rest []string
		testkit.Eventually(d.T, "the feed has the later payment", func() bool {
			rest, _ = read(map[string]string{"after": cursor})
			return slices.Contains(rest, later)
		})
		if !slices.Contains(all, earlier) || slices.Contains(rest, earlier) {
			d.Errorf("the feed has %v, and then %v", all, rest)
		}
	}},
	{"a webhook's signature is verified", func(d driven) {
		const batch = `{"id":"e","type":"batch.completed","timestamp":"2030-01-31T08:00:00Z",` +
			`"data":{"id":"lot-é","createdAt":"2030-01-31T08:00:00Z"}}`
		const later = `{"id":"e","type":"mandate.created","timestamp":"2030-01-31T08:00:00Z","data":[]}`
		d.expect(d.delivery(batch, batch, time.Now()), "batch.completed lot-é")
		d.expect(d.delivery(later, later, time.Now()), "mandate.created -")
		d.expect(d.delivery(batch, later, time.Now()), "signature")
		d.expect(d.delivery(batch, batch, time.Now().Add(-time.Hour)), "signature")
	}},
}

func redirect(w http.ResponseWriter, r *http.Request, _ http.Handler) {
	http.Redirect(w, r, "/v1/payments", http.StatusFound)
}

func (d driven) payout(key, wallet, amount string) clientCommand {
	return clientCommand{Call: "create", Key: key, Body: object{
		"from": object{"type": "MSISDN", "id": customerPhone}, "to": object{"type": "MSISDN", "id": wallet, "institution": "simrail"},
		"amount": amount, "currency": "USD", "reference": d.prefix + key,
	}}
}

// delivery verifies a body with the signature of a text. Its Key is the secret, and its Query has the headers.
func (d driven) delivery(signed, body string, at time.Time) clientCommand {
	const secret = "whsec_MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY="
	signer, err := standardwebhooks.NewWebhook(secret)
	if err != nil {
		d.Fatal(err)
	}
	signature, err := signer.Sign("e", at, []byte(signed))
	if err != nil {
		d.Fatal(err)
	}
	headers := map[string]string{"Webhook-Id": "e", "Webhook-Timestamp": fmt.Sprint(at.Unix()), "Webhook-Signature": signature}
	return clientCommand{Call: "verify", Key: secret, Body: body, Query: headers}
}

// expect checks that a command's value or error has a text, and returns the requests that it has sent.
func (d driven) expect(c clientCommand, want string, faults ...fault) []seenRequest {
	d.Helper()
	result, sent := d.do(c, faults...)
	if got := strings.Join(result.Values, "\n") + result.Error; !strings.Contains(got, want) {
		d.Errorf("%s %s gives %q, want %q", c.Call, c.Key, got, want)
	}
	return sent
}

// idOf returns the id of the payment that a command gives.
func (d driven) idOf(c clientCommand, faults ...fault) string {
	d.Helper()
	result, _ := d.do(c, faults...)
	if len(result.Values) != 1 {
		d.Fatalf("%s %s gives %+v", c.Call, c.Key, result)
	}
	return strings.Fields(result.Values[0])[0]
}

// expectList waits until a list has exactly some payments, in order.
func (d driven) expectList(c clientCommand, ids ...string) {
	d.Helper()
	testkit.Succeeds(d.T, "the list", func() error {
		result, _ := d.do(c)
		if !slices.EqualFunc(result.Values, ids, strings.HasPrefix) {
			return fmt.Errorf("it has %+v, want %v", result, ids)
		}
		return nil
	})
}
