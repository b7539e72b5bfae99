package mpesa_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/payhub/payhub/connectors/mpesa"
	"github.com/payhub/payhub/flows/contract"
)

// silentV2 is a Daraja whose query never responds in version 2, and gives a result code in version 1.
type silentV2 struct {
	code  string
	delay time.Duration
}

func (d silentV2) RoundTrip(r *http.Request) (*http.Response, error) {
	if strings.Contains(r.URL.Path, "/v2/") {
		<-r.Context().Done()
	} else if r.Method == http.MethodPost {
		time.Sleep(d.delay)
	}
	if err := r.Context().Err(); err != nil {
		return nil, err
	}
	response := httptest.NewRecorder()
	fmt.Fprintf(response, `{"access_token":"t","expires_in":"3599","CheckoutRequestID":"C1","ResultCode":%q}`, d.code)
	return response.Result(), nil
}

func TestVersion1GivesTheOutcomeIfVersion2NeverResponds(t *testing.T) {
	for _, c := range []struct {
		daraja  silentV2
		queries int
		want    contract.Outcome
	}{
		{silentV2{"0", time.Second}, 1, contract.Done},
		{silentV2{"1101", time.Second}, 1, contract.Rejected},
		{silentV2{"0", 8 * time.Second}, 2, contract.Done},
	} {
		synctest.Test(t, func(t *testing.T) {
			client, err := mpesa.New(mpesa.Config{
				BaseURL: "https://daraja.test", CallbackURL: "https://hub.test", Shortcode: "1", Passkey: "p",
				ConsumerKey: "k", ConsumerSecret: "s", HTTP: &http.Client{Transport: c.daraja},
			})
			if err != nil {
				t.Fatal(err)
			}
			var got mpesa.Answer
			for range c.queries {
				ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second) // as in the hub
				got = client.Query(ctx, "C1")
				cancel()
			}
			if got.Outcome != c.want {
				t.Errorf("%+v gives %+v", c, got)
			}
		})
	}
}
