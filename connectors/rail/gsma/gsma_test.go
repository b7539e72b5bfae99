package gsma_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/rail/gsma"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

func TestAReversedTransactionIsAReturnOfAnUnknownAmount(t *testing.T) {
	provider := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case strings.HasPrefix(r.URL.Path, "/responses/"):
			fmt.Fprint(w, `{"link":"/transactions/T1"}`)
		case r.URL.Path == "/transactions/T1":
			fmt.Fprint(w, `{"transactionReference":"T1","transactionStatus":"reversed","amount":"10.00","currency":"KES"}`)
		default:
			http.NotFound(w, r)
		}
	}))
	defer provider.Close()
	r, err := gsma.New(gsma.Settings{URL: provider.URL, Account: "float"}, provider.Client())
	if err != nil {
		t.Fatal(err)
	}
	op := rail.Operation{Reference: "p:payout", ProviderReference: "T1", Kind: rail.Payout, Amount: money.Amount{Minor: 1000, Currency: "KES"}}
	if got := r.Query(t.Context(), op); got.State != rail.Returned || got.Return.Amount.Minor != 0 || got.ProviderReference != "T1" {
		t.Errorf("the query gives %+v", got)
	}
}

// slowWallets is a transport to a provider whose lookups take 12 seconds.
type slowWallets struct{}

func (slowWallets) RoundTrip(r *http.Request) (*http.Response, error) {
	time.Sleep(12 * time.Second)
	if err := r.Context().Err(); err != nil {
		return nil, err
	}
	response := httptest.NewRecorder()
	fmt.Fprint(response, `{"accountStatus":"available"}`)
	return response.Result(), nil
}

func TestASlowLookupSucceeds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, err := gsma.New(gsma.Settings{URL: "http://provider.test", Account: "float"}, &http.Client{Transport: slowWallets{}})
		if err != nil {
			t.Fatal(err)
		}
		if _, got := r.FindParty(t.Context(), contract.Party{Type: "MSISDN", ID: "254700000000"}); got.State != rail.Done {
			t.Errorf("the lookup gives %+v", got)
		}
	})
}
