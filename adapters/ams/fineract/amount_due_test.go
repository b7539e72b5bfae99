package fineract_test

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/fineract"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
)

func TestTheAmountDueHasTheArrearsAndTheCurrentInstalment(t *testing.T) {
	const schedule = `{"repaymentSchedule":{"periods":[
		{"dueDate":[2025,11,1],"totalOutstandingForPeriod":9},
		{"period":1,"dueDate":[2025,12,1],"totalOutstandingForPeriod":0.500000},
		{"period":2,"dueDate":[2026,1,1],"totalOutstandingForPeriod":2.000000},
		{"period":3,"dueDate":[2026,2,1],"totalOutstandingForPeriod":2.500000}]}}`
	for today, want := range map[string]string{
		"2025-11-20": "map[amountDue:0.50 dueDate:2025-12-01]",
		"2026-01-01": "map[amountDue:2.50 dueDate:2026-01-01]",
		"2026-01-02": "map[amountDue:5.00 dueDate:2026-02-01]",
		"2026-06-01": "map[amountDue:5.00 dueDate:2026-02-01]",
	} {
		date, _ := time.Parse(time.DateOnly, today)
		now := func() time.Time { return date }
		system := bank(t, fineractdouble.Options{User: "mifos", Password: "password", Now: now}, func(h http.Handler) http.Handler {
			h.(*fineractdouble.Server).OpenLoan("green", "alice", "Bob", usd(500))
			return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if r.URL.Query().Get("associations") == "repaymentSchedule" {
					fmt.Fprint(w, schedule)
					return
				}
				h.ServeHTTP(w, r)
			})
		}, func(o *fineract.Options, url string) {
			basic(o, url)
			o.Now, o.Attributes = now, []string{"amountDue", "dueDate"}
		})
		party, _ := system.LookupParty(t.Context(), ams.PartyID{Type: "ACCOUNT_ID", Identifier: "alice", SubID: "LOAN"}).Value()
		request := ams.QuoteRequest{Reference: "q", Account: bobsLoan, Direction: ams.DirectionCredit, Amount: usd(100)}
		quote, _ := system.Quote(t.Context(), request).Value()
		for _, details := range []*ams.PartyDetails{party.Details, quote.Details} {
			if details == nil || fmt.Sprint(details.Attributes) != want {
				t.Errorf("on %s the loan shows %+v, want %s", today, details, want)
			}
		}
	}
}
