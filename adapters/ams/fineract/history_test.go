package fineract_test

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/fineract"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
)

// rewriting is a Fineract whose answers to reads are changed, and whose answer to the first hold was lost.
func rewriting(t *testing.T, rewrite func([]byte) []byte) ams.System {
	t.Helper()
	var lost atomic.Bool
	system := bank(t, fineractdouble.Options{User: "mifos", Password: "password"}, func(h http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			answer := httptest.NewRecorder()
			h.ServeHTTP(answer, r)
			if r.URL.Query().Has("action") && !lost.Swap(true) {
				answer.Code = http.StatusBadGateway
			}
			w.WriteHeader(answer.Code)
			_, _ = w.Write(rewrite(answer.Body.Bytes()))
		})
	}, func(o *fineract.Options, url string) {
		basic(o, url)
		o.Timeout = time.Minute
	})
	if outcome := hold(system, t); outcome.Kind() != ams.KindUnknown {
		t.Fatalf("the hold: %s", outcome)
	}
	return system
}

const listBegins = `"content":[`

func TestAHistoryOfAnyLengthIsRead(t *testing.T) {
	for name, searchable := range map[string]bool{"in pages": true, "from a Fineract without the search": false} {
		t.Run(name, func(t *testing.T) { readLongHistory(t, searchable) })
	}
}

// readLongHistory has 600 transactions follow a hold whose response was lost.
func readLongHistory(t *testing.T, searchable bool) {
	var double http.Handler
	var lost atomic.Bool
	system := bank(t, mifos, func(h http.Handler) http.Handler {
		double = h
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			switch {
			case r.URL.Query().Has("action") && !lost.Swap(true):
				h.ServeHTTP(httptest.NewRecorder(), r)
				w.WriteHeader(http.StatusBadGateway)
			case searchable && r.URL.Query().Get("associations") == "transactions":
				w.WriteHeader(http.StatusGatewayTimeout)
			case !searchable && strings.HasSuffix(r.URL.Path, "/search"):
				w.WriteHeader(http.StatusNotFound)
			default:
				h.ServeHTTP(w, r)
			}
		})
	}, basic)
	hold(system, t)
	for range 600 {
		post(t, double, "/savingsaccounts/1/transactions?command=deposit", `{"transactionAmount":1}`)
	}
	status := system.Status(t.Context(), "t:hold")
	if got, _ := status.Value(); got.State != ams.StateHeld {
		t.Errorf("the status is %s", status)
	}
	holds := system.(ams.HoldLister).HeldBefore(t.Context(), time.Now().Add(48*time.Hour), 10)
	if got, _ := holds.Value(); len(got) != 1 {
		t.Errorf("the holds are %s", holds)
	}
	statement := system.Statement(t.Context(), ams.StatementRequest{Account: "alice", Limit: 1000})
	if got, _ := statement.Value(); len(got.Lines) != 601 || got.Lines[600].Balance != usd(61000) {
		t.Errorf("the statement has %d lines: %v", len(got.Lines), statement.Err())
	}
}

// What is missing from half a history has not been shown not to be there.
func TestAHistoryThatBreaksOffIsNoAnswer(t *testing.T) {
	system := rewriting(t, func(body []byte) []byte {
		if head, _, found := bytes.Cut(body, []byte(listBegins)); found {
			return append(head, listBegins+"{}"...)
		}
		return body
	})
	if status := system.Status(t.Context(), "t:hold"); status.Kind() != ams.KindNotSent {
		t.Errorf("the status is %s", status)
	}
}

func TestAnAnswerThatIsTooLongIsCalledSo(t *testing.T) {
	system := bank(t, mifos, replacing(`"Wallet"`, `"`+strings.Repeat("x", 16<<20)+`"`), basic)
	if err := system.Balance(t.Context(), "alice").Err(); err == nil || !strings.Contains(err.Error(), "16 MiB") {
		t.Errorf("the balance: %v", err)
	}
}
