package mpesa_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/rail/mpesa"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// railAt returns a rail whose Daraja issues tokens, and gives every other request to a handler.
func railAt(t *testing.T, daraja http.HandlerFunc) *mpesa.Rail {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet {
			fmt.Fprint(w, `{"access_token":"t","expires_in":"3599"}`)
			return
		}
		daraja(w, r)
	}))
	t.Cleanup(server.Close)
	r, err := mpesa.New(mpesa.Settings{
		URL: server.URL, ConsumerKey: "k", ConsumerSecret: "s", Shortcode: "600000", Passkey: "p", Initiator: "i", SecurityCredential: "c",
	}, server.Client())
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestAPromptIsQueriedInVersion2AndOtherwiseInVersion1(t *testing.T) {
	const paid = `{"CheckoutRequestID":"C1","ResultCode":"0"`
	withReceipt := rail.Result{State: rail.Done, ProviderReference: "RKT1"}
	withoutReceipt := rail.Result{State: rail.Done, ProviderReference: "C1", NoReceipt: true}
	pending := rail.Result{State: rail.Pending, ProviderReference: "C1", NoReceipt: true}
	for _, c := range []struct {
		name   string
		status int
		body   string
		want   rail.Result
		// triedAgain is true if the next query uses version 2 too.
		triedAgain bool
	}{
		{"it has the receipt", 200, paid + `,"MpesaReceiptNumber":"RKT1"}`, withReceipt, true},
		{"it has none", 200, paid + `}`, withoutReceipt, true},
		{"it is pending", 500, `{"errorCode":"500.001.1001","errorMessage":"The transaction is being processed"}`, pending, true},
		{"it fails", 500, `{"errorCode":"500.001.1001","errorMessage":"Error"}`, withoutReceipt, true},
		{"it does not exist", 404, `<html>`, withoutReceipt, false},
		{"the app lacks it", 401, `{"errorCode":"401.003.01","errorMessage":"no apiproduct match found"}`, withoutReceipt, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			var triedV2 atomic.Bool
			r := railAt(t, func(w http.ResponseWriter, r *http.Request) {
				if r.URL.Path == "/mpesa/stkpushquery/v1/query" {
					fmt.Fprint(w, paid+"}")
					return
				}
				triedV2.Store(r.URL.Path == "/mpesa/stkpushquery/v2/query")
				http.Error(w, c.body, c.status)
			})
			first := r.Query(t.Context(), rail.Operation{Kind: rail.Collect, ProviderReference: "C1"})
			triedV2.Store(false)
			second := r.Query(t.Context(), rail.Operation{Kind: rail.Collect, ProviderReference: first.ProviderReference, ProviderRequestID: "C1"})
			if first != c.want || second != c.want || triedV2.Load() != c.triedAgain {
				t.Errorf("the results are %+v and %+v, and version 2 was tried again: %t", first, second, triedV2.Load())
			}
		})
	}
}

func operation(kind rail.Kind) rail.Operation {
	return rail.Operation{
		Reference: "p:1", Kind: kind, CallbackURL: "https://hub.example/c", ProviderReference: "C1",
		Party: contract.Party{Type: "MSISDN", ID: "254700000000"}, Amount: money.Amount{Minor: 1000, Currency: "KES"},
	}
}

func TestAPayoutHasTheNationalIDOfItsPayee(t *testing.T) {
	for id, want := range map[string]string{"": "<nil> <nil>", "01234567": "01 01234567"} {
		bodies := make(chan map[string]any, 1)
		r := railAt(t, func(w http.ResponseWriter, r *http.Request) {
			var body map[string]any
			if err := json.NewDecoder(r.Body).Decode(&body); err != nil {
				t.Error(err)
			}
			bodies <- body
			fmt.Fprint(w, `{"ResponseCode":"0"}`)
		})
		op := operation(rail.Payout)
		op.Instruction = &contract.Instruction{
			Payer: contract.PartyDetails{Attributes: map[string]string{"nationalId": "the payer's"}},
			Payee: contract.PartyDetails{Attributes: map[string]string{"nationalId": id}},
		}
		result, body := r.Send(t.Context(), op), <-bodies
		if got := fmt.Sprintf("%v %v", body["IDType"], body["IDNumber"]); got != want || result.State != rail.Pending {
			t.Errorf("the id %q is sent as %s, with the result %+v", id, got, result)
		}
	}
}

func TestEveryFailureHasSafaricomsWords(t *testing.T) {
	const words, masked = "No service for 254700000000", `"No service for ****000"`
	for body, status := range map[string]int{
		`{"errorCode":"400.002.02","errorMessage":%q}`:                                                  400,
		`{"errorCode":"500.003.1001","errorMessage":%q}`:                                                500,
		`{"errorCode":"404.001.03","errorMessage":%q}`:                                                  404,
		`{"ResponseCode":"9","ResponseDescription":%[1]q,"CheckoutRequestID":"C1","ResultDesc":%[1]q}`:  200,
		`{"ResponseDescription":%[1]q,"CheckoutRequestID":"C1","ResultCode":"1032","ResultDesc":%[1]q}`: 200,
	} {
		r := railAt(t, func(w http.ResponseWriter, _ *http.Request) { http.Error(w, fmt.Sprintf(body, words), status) })
		for _, kind := range []rail.Kind{rail.Collect, rail.Payout} {
			for _, result := range []rail.Result{r.Send(t.Context(), operation(kind)), r.Query(t.Context(), operation(kind))} {
				if !strings.HasSuffix(result.Reason, masked) {
					t.Errorf("%s of a %s gives %+v", body, kind, result)
				}
			}
		}
	}
}
