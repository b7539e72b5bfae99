package cli

import (
	"context"
	"net/http/httptest"
	"strconv"
	"testing"

	"github.com/payhub/payhub/connectors/gsma"
	"github.com/payhub/payhub/flows/contract"
)

func TestSimGSMA(t *testing.T) {
	told := make(chan string, 1)
	callbacks := httptest.NewServer(gsma.Callbacks("/cb", func(_ context.Context, n gsma.Notification) error {
		told <- n.TransactionID
		return nil
	}))
	defer callbacks.Close()
	// pay sends a transfer, and waits for the callback when there will be one.
	pay := func(url, id string) gsma.Answer {
		client, err := gsma.New(gsma.Config{BaseURL: url, CallbackURL: callbacks.URL + "/cb", Tenant: "greenbank"})
		if err != nil {
			t.Fatal(err)
		}
		answer, err := client.Transfer(t.Context(), gsma.TransferRequest{
			Type: "transfer", TransactionID: id, CorrelationID: id, Payer: contract.Party{Type: "MSISDN", ID: "27710101999"},
			Payee: contract.Party{Type: "MSISDN", ID: "27713803912"}, Amount: contract.Amount{Value: "10.50", Currency: "USD"},
		})
		if err != nil {
			t.Fatal(err)
		}
		if answer.Outcome == contract.Unknown {
			if called := <-told; called != id {
				t.Errorf("%s was called back about %s", id, called)
			}
			answer = client.Became(t.Context(), id, answer.ServerCorrelationID)
		}
		return answer
	}
	url := startSimulator(t, "gsma")
	if answer := pay(url, "t-1"); answer.Outcome != contract.Done {
		t.Errorf("the payment ended %+v", answer)
	}
	goesWrong(t, url, "contradictory", "gsma/transfer")
	if answer := pay(url, "t-2"); answer.Outcome != contract.Rejected || !wentWrong(t, url, "contradictory", "gsma/transfer") {
		t.Errorf("what a callback claims against the provider's books ended %+v", answer)
	}
	repeats(t, "gsma", "[{kind: declined, target: gsma/transfer, share: 0.5}]", func(url string) {
		for i := range 10 {
			pay(url, strconv.Itoa(i))
		}
	})
}
