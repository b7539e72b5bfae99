// Package fakes simulates three account systems and an SMS gateway. Each system posts every request that it gets, also a repeated one.
package fakes

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/flows/contract/money"
)

// The last digit of an account selects a fault of its first credit.
const (
	slow        = "7" // It is posted, and the response takes a minute.
	reset       = "8" // It is posted, and the connection is reset.
	unavailable = "9" // It is not posted, and the response is 503.
)

// due is what each loan has outstanding.
var due = money.Amount{Minor: 500_00, Currency: "KES"}

// Systems has the books of all of them. The zero value is ready.
type Systems struct {
	mu       sync.Mutex
	log      []string
	credited []string
	verified []string // the ids of the lender's verifications
	// Down makes the three systems return 503 to every request.
	Down atomic.Bool
}

// Log lists the postings, as "SYSTEM ACCOUNT[/LOAN] AMOUNT RECEIPT", and the messages, as "sms ACCOUNT TEXT".
func (s *Systems) Log() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.log)
}

func (s *Systems) record(words ...string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.log = append(s.log, strings.Join(words, " "))
}

func (s *Systems) isFirstCredit(account string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.credited = append(s.credited, account)
	return slices.Index(s.credited, account) == len(s.credited)-1
}

func (s *Systems) noteVerification(id string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.verified = append(s.verified, id)
}

func (s *Systems) isVerified(id string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return id != "" && slices.Contains(s.verified, id)
}

// ServeHTTP serves the systems, and the log at /log.
func (s *Systems) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var body map[string]string
	text, _ := io.ReadAll(io.LimitReader(r.Body, 1<<16))
	_ = json.Unmarshal(text, &body) // another body names no account
	switch {
	case r.URL.Path == "/log":
		fmt.Fprintln(w, strings.Join(s.Log(), "\n"))
	case r.URL.Path == "/sms":
		s.record("sms", body["account"], body["text"])
	case s.Down.Load():
		w.WriteHeader(http.StatusServiceUnavailable)
	case r.URL.Path == "/shop/ping":
	case !strings.HasPrefix(body["account"], "10"):
		http.Error(w, `{"error":"unknown account"}`, http.StatusBadRequest)
	case r.URL.Path == "/loans/verification":
		if amount, err := money.Parse(body["amount"], "KES"); err == nil && amount.Minor > due.Minor {
			http.Error(w, `{"error":"more than is due"}`, http.StatusBadRequest)
			return
		}
		s.noteVerification(body["id"])
		fmt.Fprintf(w, `{"name":"Amina Otieno","amountDue":%q,"officer":"Branch 4"}`, due.Decimal())
	case r.URL.Path == "/solar/validate":
		fmt.Fprint(w, `{"name":"Brian Kiptoo"}`)
	case r.URL.Path == "/loans/confirmation" && !s.isVerified(body["id"]):
		http.Error(w, `{"error":"no verification has this id"}`, http.StatusBadRequest)
	case r.URL.Path == "/loans/confirmation":
		s.credit(w, r, "loans", body, body["receiptId"])
	case r.URL.Path == "/solar/payments":
		s.credit(w, r, "solar", body, body["transactionId"])
	case r.URL.Path == "/shop/payments":
		s.credit(w, r, "shop", body, body["mpesaCode"])
	default:
		http.NotFound(w, r)
	}
}

func (s *Systems) credit(w http.ResponseWriter, r *http.Request, system string, body map[string]string, receipt string) {
	account := body["account"]
	var fault string
	if s.isFirstCredit(system + " " + account) {
		fault = account[len(account)-1:]
	}
	if fault == unavailable {
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	if loan := body["loanId"]; loan != "" {
		account += "/" + loan
	}
	s.record(system, account, body["amount"], receipt)
	switch fault {
	case reset:
		panic(http.ErrAbortHandler)
	case slow:
		select {
		case <-time.After(time.Minute):
		case <-r.Context().Done():
		}
	}
}
