//go:build integration || slow

package rails

import (
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func TestAConfirmationIsCreditedOnlyOnceItIsVerified(t *testing.T) {
	for _, c := range []struct {
		name, receipt, amount, state, books string
	}{
		{"it is true", "SIM0000001", "10", "COMMITTED", "green-1 1000.00, loan-7 10.00"},
		{"it has another amount", "SIM0000001", "900", "IN_DOUBT", "green-1 1000.00"},
		{"its receipt is that of a payout", "SIM0000002", "10", "IN_DOUBT", "green-1 1000.00"},
		{"its receipt does not exist", "SIM0000009", "10", "IN_DOUBT", "green-1 1000.00"},
	} {
		hubtest.Run(t, c.name, func(t *testing.T) {
			provider, rail := mpesaRail(t, 10, `, pullFrom: "2100-01-01T00:00:00Z", maxPending: 20s`)
			h := startKenya(t, 10, rail, "")
			provider.PayBill("254700000006", "loan-7", 10, false) // its own confirmation is lost
			h.await(h.payWage("mpesa", "254700000000", 10), "COMMITTED")

			body := fmt.Sprintf(`{"TransID":%q,"TransAmount":%q,"BillRefNumber":"loan-7","MSISDN":"254700000006"}`, c.receipt, c.amount)
			if a := h.Ask(http.MethodPost, "/rails/events/"+incomingKey+"/confirmation", body, asJSON); a.Status != http.StatusOK {
				t.Fatalf("the confirmation gets %d", a.Status)
			}
			h.expectAt("/api/v1/transfers?state="+c.state, `"kind":"incoming"`)
			h.expectBooks(c.books)
		})
	}
}

func TestVerificationsContinueWhenTheRailIsResumedAfterALockedCredential(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		provider, rail := mpesaRail(t, 10, `, pullFrom: "2100-01-01T00:00:00Z"`)
		h := startKenya(t, 10, rail, "")
		events := "/rails/events/" + incomingKey
		h.Ask(http.MethodPost, events+"/balance", `{"Result":{"ResultCode":8006}}`, asJSON)
		provider.PayBill("254700000006", "loan-7", 10, false)
		confirmation := `{"TransID":"SIM0000001","TransAmount":"10","BillRefNumber":"loan-7","MSISDN":"254700000006"}`
		h.Ask(http.MethodPost, events+"/confirmation", confirmation, asJSON)
		time.Sleep(time.Minute)
		h.expectAt("/api/v1/transfers?state=RECEIVED", `"kind":"incoming"`)

		h.onRail("resume", "mpesa")
		time.Sleep(time.Minute)
		h.expectAt("/api/v1/transfers?state=COMMITTED", `"kind":"incoming"`)
	})
}

// The payout then takes its next rail, so no further request to M-PESA starts the queries again.
func TestALateCredentialFailureDoesNotUndoAResumption(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		provider, first := mpesaRail(t, 0, `, pullFrom: "2100-01-01T00:00:00Z"`)
		_, second := mtnRail(t, 10, "")
		provider.CallBackThrough(lateLock{})
		h := startKenya(t, 10, first+", "+second, `, routes: [{prefix: "2547", rails: [mpesa, mtn]}]`)
		h.onRail("register", "mpesa")
		wage := h.payWage("", "254700000000", 10)
		time.Sleep(time.Second)
		h.onRail("pause", "mpesa")
		h.onRail("resume", "mpesa")
		provider.PayBill("254700000000", "loan-7", 10, false)
		h.await(wage, "COMMITTED")

		provider.PayBill("254700000000", "loan-7", 20, false)
		h.expectBooks("green-1 1000.00, loan-7 30.00")
	})
}

// lateLock delays the result of each payout, and gives it the code of a locked credential.
type lateLock struct{}

func (lateLock) RoundTrip(r *http.Request) (*http.Response, error) {
	if !strings.HasSuffix(r.URL.Path, "/result") {
		return http.DefaultTransport.RoundTrip(r)
	}
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return nil, err
	}
	time.Sleep(20 * time.Second)
	locked := regexp.MustCompile(`"ResultCode":[^,}]+`).ReplaceAllString(string(body), `"ResultCode":8006`)
	return http.Post(r.URL.String(), "application/json", strings.NewReader(locked))
}
