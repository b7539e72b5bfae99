package blnk_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/blnk/blnktest"
	"github.com/payhub/payhub/flows/contract/money"
)

// withAlice is a simulated Blnk with one balance.
func withAlice(t *testing.T, opening int64) *blnktest.Subject {
	t.Helper()
	subject, err := blnktest.New()
	if err == nil {
		t.Cleanup(func() { _ = subject.Close() })
		err = subject.OpenAccount("alice", "Alice A", money.Amount{Minor: opening, Currency: "USD"}, ams.PartyID{})
	}
	if err != nil {
		t.Fatal(err)
	}
	return subject.(*blnktest.Subject)
}

func TestAReferenceWithASlashIsBooked(t *testing.T) {
	system, amount := withAlice(t, 1000).System(), money.Amount{Minor: 100, Currency: "USD"}
	system.Hold(t.Context(), ams.HoldRequest{Reference: "a/b:hold", Account: "alice", Amount: amount})
	if err := system.Book(t.Context(), ams.BookRequest{Reference: "a/b:book", Hold: "a/b:hold", Amount: amount}).Err(); err != nil {
		t.Error(err)
	}
}

// 100.00 at precision 10000 must not be read as 10,000.00.
func TestABalanceOfAnotherPrecisionIsRejected(t *testing.T) {
	subject := withAlice(t, 0)
	subject.Double.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest(http.MethodPost, "/transactions", strings.NewReader(
		`{"precise_amount":1000000,"precision":10000,"reference":"open","source":"@world","destination":"alice","currency":"USD","allow_overdraft":true}`)))
	held := subject.System().Hold(t.Context(), ams.HoldRequest{Reference: "t:hold", Account: "alice", Amount: money.Amount{Minor: 500000, Currency: "USD"}})
	if no, _ := held.Rejection(); no.Code != ams.CodeUnsupported {
		t.Errorf("the hold is %s", held)
	}
}
