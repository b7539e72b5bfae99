//go:build integration || slow

package rails

import (
	"io"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// M-PESA's query has no amount, so the payment is credited before its callback shows one.
func TestALateCallbackWithAnotherAmountReopensACollection(t *testing.T) {
	for decision, want := range map[string]struct{ state, books string }{
		"done":     {"COMMITTED", "green-1 1000.00, loan-7 100.00"},
		"rejected": {"ABORTED", "green-1 1000.00"},
	} {
		hubtest.Run(t, decision, func(t *testing.T) {
			callbacks := make(chan [2]string, 1)
			slow := hubtest.NewServer(t, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
				body, _ := io.ReadAll(r.Body) // the hub rejects a part of it
				if strings.Contains(string(body), "stkCallback") {
					callbacks <- [2]string{r.URL.EscapedPath(), string(body)}
				}
			}))
			provider, rail := mpesaRail(t, 0, "")
			front := hubtest.NewServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				body, _ := io.ReadAll(r.Body) // the simulator rejects a part of it
				r.Body = io.NopCloser(strings.NewReader(regexp.MustCompile(`http://[^/]+`).ReplaceAllString(string(body), slow.URL)))
				provider.ServeHTTP(w, r)
			}))
			h := startKenya(t, 0, regexp.MustCompile(`http://[^"]+`).ReplaceAllString(rail, front.URL), "")
			id := h.collectLoan("mpesa", "254700000008", 100)
			h.await(id, "COMMITTED")
			h.expectBooks("green-1 1000.00, loan-7 100.00")

			late := testkit.Receive(t, "the callback", callbacks)
			for range 2 {
				if a := h.Ask(http.MethodPost, late[0], late[1], asJSON); a.Status != http.StatusOK {
					t.Fatalf("the callback gets %d %s", a.Status, a.Body)
				}
			}
			time.Sleep(10 * time.Second)
			if now := h.Show(id); !inDoubt("101.00")(now) {
				t.Fatalf("the payment is %s: %+v", now.TransferState, now.ErrorInformation)
			}
			h.expectAt("/api/v1/inbox?open=true", "rail.other-amount", id)
			h.expectAt("/api/v1/transfers?state=IN_DOUBT", id)
			body := `{"decision":"` + decision + `","reason":"the statement shows it"}`
			if a := h.Ask(http.MethodPost, "/api/v1/transfers/"+id+"/decide", body, asJSON, "X-Operator: grace"); a.Status/100 != 2 {
				t.Fatalf("the decision gets %d %s", a.Status, a.Body)
			}
			h.await(id, want.state)
			h.expectBooks(want.books)
			if prompts := len(provider.Transactions()); prompts != 1 {
				t.Errorf("the customer got %d prompts", prompts)
			}
		})
	}
}
