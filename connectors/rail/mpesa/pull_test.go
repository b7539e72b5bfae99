package mpesa_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/rail/mpesa"
	"github.com/payhub/payhub/internal/sim/darajasim"
)

// pullAll returns how many payments a rail finds at a Daraja.
func pullAll(t *testing.T, daraja http.Handler) (int, error) {
	server := httptest.NewServer(daraja)
	defer server.Close()
	r, err := mpesa.New(mpesa.Settings{
		URL: server.URL, ConsumerKey: "k", ConsumerSecret: "s", Shortcode: "600000", C2B: true, PullFrom: "2000-01-01T00:00:00Z",
	}, server.Client())
	if err != nil {
		t.Fatal(err)
	}
	payments, err := r.Received(t.Context(), time.Time{}, time.Date(2999, 1, 1, 0, 0, 0, 0, time.UTC))
	return len(payments), err
}

func TestAPullFindsEveryPaymentWhateverTheOffsetCounts(t *testing.T) {
	for _, countsPages := range []bool{false, true} {
		daraja := darajasim.New(0)
		defer daraja.Close()
		daraja.OffsetCountsPages = countsPages
		for paid := range 23 {
			if found, err := pullAll(t, daraja); found != paid || err != nil {
				t.Errorf("it finds %d of %d payments (%v), and OffsetCountsPages is %t", found, paid, err, countsPages)
			}
			daraja.PayBill("254700000006", "alice", 10, false) // Its confirmation is lost.
		}
	}
}

func TestAPullReportsAGap(t *testing.T) {
	found, err := pullAll(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, `{"access_token":"t","ResponseCode":"1000","TotalRecords":"3","Response":[[{"transactionId":"R1","amount":10}]]}`)
	}))
	if found != 1 || err == nil || !strings.Contains(err.Error(), "counts 3 payments in the period, and has listed only 1") {
		t.Errorf("it finds %d payments, and the error is %v", found, err)
	}
}
