package cli

import (
	"context"
	"net/http/httptest"
	"strconv"
	"testing"

	"github.com/payhub/payhub/connectors/mpesa"
	"github.com/payhub/payhub/flows/contract"
)

func TestSimMPESA(t *testing.T) {
	told := make(chan mpesa.Notification, 1)
	callbacks := httptest.NewServer(mpesa.Callbacks("/cb", func(_ context.Context, n mpesa.Notification) error {
		told <- n
		return nil
	}))
	defer callbacks.Close()
	// collect asks a customer to pay, and gives what M-PESA says after its callback.
	collect := func(url, id string) mpesa.Answer {
		client, err := mpesa.New(mpesa.Config{
			BaseURL: url, CallbackURL: callbacks.URL + "/cb", Tenant: "greenbank", Shortcode: "174379", Passkey: "p", ConsumerKey: "k", ConsumerSecret: "s",
		})
		if err != nil {
			t.Fatal(err)
		}
		request := mpesa.PushRequest{TransactionID: id, Phone: "254708374149", Amount: contract.Amount{Value: "10", Currency: "KES"}}
		if _, err := client.Push(t.Context(), request); err != nil {
			t.Fatal(err)
		}
		return client.Query(t.Context(), (<-told).CheckoutRequestID)
	}
	url := startSimulator(t, "mpesa")
	if answer := collect(url, "t-1"); answer.Outcome != contract.Done {
		t.Errorf("the customer paid, and it ended %+v", answer)
	}
	goesWrong(t, url, "contradictory", "mpesa/push")
	if answer := collect(url, "t-2"); answer.Outcome != contract.Rejected || !wentWrong(t, url, "contradictory", "mpesa/push") {
		t.Errorf("the customer cancelled, and it ended %+v", answer)
	}
	repeats(t, "mpesa", "[{kind: cancelled, target: mpesa/push, share: 0.5}]", func(url string) {
		for i := range 10 {
			collect(url, strconv.Itoa(i))
		}
	})
}
