package rail_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/rail/gsma"
	railhttp "github.com/payhub/payhub/connectors/rail/http"
	"github.com/payhub/payhub/connectors/rail/mpesa"
	"github.com/payhub/payhub/connectors/rail/mtn"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

func TestTheReasonOfEveryRailHasItsProvidersWords(t *testing.T) {
	const words, masked = "No service for 254700000000", "No service for ****000"
	for _, c := range []struct {
		name, body string
		open       func(url string) (rail.Rail, error)
	}{
		{"mpesa", `{"errorCode":"1","errorMessage":%q}`, func(url string) (rail.Rail, error) {
			return mpesa.New(mpesa.Settings{URL: url, ConsumerKey: "k", ConsumerSecret: "s", Shortcode: "1", Passkey: "p"}, nil)
		}},
		{"mtn", `{"code":"X","message":%q}`, func(url string) (rail.Rail, error) {
			credentials := mtn.Credentials{SubscriptionKey: "s", APIUser: "u", APIKey: "k"}
			return mtn.New(mtn.Settings{URL: url, Environment: "sandbox", Collection: credentials}, &http.Client{})
		}},
		{"gsma", `{"errorCategory":"internal","errorCode":"x","errorDescription":%q}`, func(url string) (rail.Rail, error) {
			return gsma.New(gsma.Settings{URL: url, Account: "1"}, nil)
		}},
		{"http", `{"reason":%q}`, func(url string) (rail.Rail, error) { return railhttp.New(railhttp.Options{URL: url}) }},
	} {
		for _, status := range []int{http.StatusBadRequest, http.StatusUnauthorized, http.StatusInternalServerError} {
			for _, issuesTokens := range []bool{true, false} {
				provider := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
					if issuesTokens && (r.URL.Path == "/oauth/v1/generate" || r.URL.Path == "/collection/token/") {
						fmt.Fprint(w, `{"access_token":"t","expires_in":"3599"}`)
						return
					}
					http.Error(w, fmt.Sprintf(c.body, words), status)
				}))
				defer provider.Close()
				r, err := c.open(provider.URL)
				if err != nil {
					t.Fatal(err)
				}
				op := rail.Operation{
					Reference: "p:collect", Kind: rail.Collect, CallbackURL: provider.URL, ProviderReference: "C1",
					Party: contract.Party{Type: "MSISDN", ID: "254700000000"}, Amount: money.Amount{Minor: 1000, Currency: "KES"},
				}
				for _, result := range []rail.Result{r.Send(t.Context(), op), r.Query(t.Context(), op)} {
					if !strings.Contains(result.Reason, masked) || strings.Contains(result.Reason, "127.0.0.1") {
						t.Errorf("%s, HTTP %d, issues tokens %t: the reason is %q", c.name, status, issuesTokens, result.Reason)
					}
				}
			}
		}
	}
}
