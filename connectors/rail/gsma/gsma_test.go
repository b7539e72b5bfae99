package gsma_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/rail/gsma"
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
