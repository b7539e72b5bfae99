package fineract_test

import (
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/adapters/ams/fineract"
	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
)

// problems returns the findings of a check that are not OK, one to a line.
func (f *fixture) problems() (lines []string) {
	findings, err := fineract.Check(f.Context(), f.options)
	must(f.T, err)
	for _, found := range findings {
		if found.Severity != fineract.OK {
			lines = append(lines, fmt.Sprintf("%s %s: %s; %s", found.Severity, found.Subject, found.Found, found.Fix))
		}
	}
	return lines
}

func TestACheckOfASoundSetupFindsNothingAndChangesNothing(t *testing.T) {
	f := newFixture(t, withPaymentTypes)
	var problems []string
	requests := f.during(func() { problems = f.problems() })
	writes := slices.DeleteFunc(requests, func(r string) bool { return strings.HasPrefix(r, "GET ") || r == "POST /authentication" })
	if len(problems)+len(writes) > 0 {
		t.Errorf("it found %q, and sent %q", problems, writes)
	}
}

func TestACheckNamesEachProblemWithItsFix(t *testing.T) {
	f := newFixture(t, withPaymentTypes)
	f.options.PaymentTypes = map[string]int64{fineract.Default: 1, "switch": 2, "wallet": 40}
	f.options.ClearingAccounts = map[string]int64{fineract.Default: 1, "switch": 5, "wallet": 40}
	f.SetBusinessDate("green", monday.AddDate(0, 0, -2))
	responses := map[string]string{
		"/authentication": `{"officeId":2,"permissions":["ALL_FUNCTIONS_READ","DEPOSIT_SAVINGSACCOUNT"]}`,
		"/savingsproducts/1": `{"name":"Basic","currency":{"code":"USD","decimalPlaces":0},"lockinPeriodFrequency":3,"accountingRule":{"id":2},
			"paymentChannelToFundSourceMappings":[{"paymentType":{"id":2},"fundSourceAccount":{"id":2}}]}`,
	}
	f.intercept(func(w http.ResponseWriter, r *http.Request) bool {
		response, replaced := responses[strings.TrimPrefix(r.URL.Path, fineractdouble.Root)]
		if replaced {
			_, _ = io.WriteString(w, response)
		}
		return replaced
	})
	problems := strings.Join(f.problems(), "\n")
	for _, want := range []string{
		"failed permissions: the user lacks permissions for payments with payment types; add WITHDRAWAL_SAVINGSACCOUNT, HOLDAMOUNT",
		"move the user to the head office",
		"failed maker-checker: payhub's commands would wait for an approval; turn maker-checker off for DEPOSIT_SAVINGSACCOUNT\n",
		"warning business date: it is 2026-01-03, 2 day(s) behind",
		"failed payment types: Fineract has no payment type 40; create it, or correct accountSystem.paymentTypes.wallet",
		"failed clearing accounts: ledger account 40 cannot be read",
		"stores multiples of 1.00 USD", "has a lock-in period",
		`"Basic" posts the payments of default to its reference account`,
		`failed savings product 1: "Basic" posts the payments of switch to ledger account 2, and clearingAccounts.switch is 5`,
	} {
		if !strings.Contains(problems, want) {
			t.Errorf("%q is not among\n%s", want, problems)
		}
	}
}

func TestACheckKnowsWhichPermissionsBypassMakerChecker(t *testing.T) {
	for permission, bypasses := range map[string]bool{"ALL_FUNCTIONS": true, "CHECKER_SUPER_USER": true, "ALL_FUNCTIONS_READ": false} {
		f := newFixture(t, withPaymentTypes)
		f.intercept(func(w http.ResponseWriter, r *http.Request) bool {
			isLogin := r.URL.Path == fineractdouble.Root+"/authentication"
			if isLogin {
				fmt.Fprintf(w, `{"officeId":1,"permissions":[%q]}`, permission)
			}
			return isLogin
		})
		if problems := strings.Join(f.problems(), "\n"); strings.Contains(problems, "maker-checker") == bypasses {
			t.Errorf("with %s it found %q", permission, problems)
		}
	}
}

func TestACheckWithAWrongPasswordDoesNotShowIt(t *testing.T) {
	f := newFixture(t, withPaymentTypes)
	f.options.Password = "geheim"
	problems := f.problems()
	if len(problems) != 1 || !strings.HasPrefix(problems[0], "failed login") || strings.Contains(problems[0], "geheim") {
		t.Errorf("it found %q", problems)
	}
}

func TestPaymentTypesAreValidated(t *testing.T) {
	for want, ids := range map[string][2]map[string]int64{
		`needs the key "default"`:   {{"switch": 2}},
		"paymentTypes.switch is -1": {{"default": 1, "switch": -1}},
		`for the key "switch"`:      {{"default": 1, "switch": 2}, {"default": 1}},
		`has the key "default"`:     {nil, {"default": 1}},
	} {
		_, err := fineract.New(fineract.Options{
			URL: "http://x", Tenant: "t", User: "u", Notes: guard.NewMemory(), PaymentTypes: ids[0],
			ClearingAccounts: ids[1],
		})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v: %v", ids, err)
		}
	}
}
