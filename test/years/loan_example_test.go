//go:build slow

package years

import (
	"crypto/tls"
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/flows/contract/money"
	sample "github.com/payhub/payhub/internal/sim/amskit/bank"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// withSchedule gives the loan 1042 two instalments: 700.00 next year, and tomorrow whatever else it has outstanding.
func withSchedule(fineract *fineractdouble.Server) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Query().Get("associations") != "repaymentSchedule" {
			fineract.ServeHTTP(w, r)
			return
		}
		due := fineract.Outstanding("default", "1042")
		due.Minor -= 700_00
		const period = `{"period":%d,"dueDate":[%s],"totalOutstandingForPeriod":%s}`
		in := func(d time.Duration) string { return time.Now().Add(d).Format("2006,1,2") }
		fmt.Fprintf(w, `{"repaymentSchedule":{"periods":[`+period+`,`+period+`]}}`, 1, in(day), due.Decimal(), 2, in(365*day), "700")
	}
}

func TestTheLoanExampleRunsOnTheHubOfInit(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		const example = "../../examples/loan-and-savings"
		fineract := fineractdouble.New(fineractdouble.Options{Tenants: []string{"default"}, User: "mifos", Password: "password"})
		fineract.OpenLoan("default", "1042", "Amina Otieno", money.Amount{Minor: 760_00, Currency: "USD"})
		savings := sample.NewCore()
		_, err := savings.Open("1042", sample.Account{Name: "Amina Otieno", Currency: "USD", Balance: "0.0000"})
		must(t, err)
		rail := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			fmt.Fprint(w, `{"operations":["payout"],"issuer":"acme"}`)
		})
		text, err := os.ReadFile(example + "/payhub.yaml")
		must(t, err)
		_, settings, _ := strings.Cut(string(text), "- id: greenbank\n")
		settings, _, _ = strings.Cut(settings, "- bluebank")
		settings = strings.NewReplacer(
			"http://127.0.0.1:9200", hubtest.NewServer(t, withSchedule(fineract)).URL,
			"http://127.0.0.1:9201", hubtest.NewServer(t, sample.Handler(savings, false)).URL,
			"http://127.0.0.1:9202", hubtest.NewServer(t, rail).URL,
		).Replace(strings.TrimSpace(settings))

		s := newSite(t, "")
		s.run("", "flow test", example+"/flows")
		must(t, os.WriteFile(s.path("node-0/payhub.yaml"), s.withTenantSettings(settings), 0o600))
		s.start()
		s.act("account open suspense --tenant greenbank --holder Greenbank --currency USD --alias ALIAS:suspense")
		s.runApproved(admin, "deploy "+example+"/flows/loan-and-savings.bpmn")

		for i, step := range []struct{ amount, loan, savings string }{
			{"25.00", "735.00", "0.0000"}, {"100.00", "700.00", "65.0000"}, {"10.00", "700.00", "75.0000"},
		} {
			const report = `{"providerReference":"R%d","payer":{"partyIdType":"MSISDN","partyIdentifier":"254708374149"},` +
				`"account":"L1042","amount":{"amount":%q,"currency":"USD"}}`
			response := s.send(&tls.Config{}, http.MethodPost, "https://"+httpAddress+"/rails/incoming/greenbank/acme",
				fmt.Sprintf(report, i, step.amount), "Authorization", "Bearer 0123456789abcdef0123456789abcdef", "Content-Type", "application/json")
			s.until(uuid.FindString(response), operator, "transfer list --state COMMITTED -o json")
			testkit.Succeeds(t, "the books after "+step.amount, func() error {
				saved, err := savings.Account("1042")
				if owed := fineract.Outstanding("default", "1042").Decimal(); owed != step.loan || saved.Balance != step.savings {
					return fmt.Errorf("the loan has %s and the savings %s, want %+v", owed, saved.Balance, step)
				}
				return err
			})
		}
		s.expectReconciled(today())
	})
}
