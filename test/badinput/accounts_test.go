//go:build slow

package badinput_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/payhub/payhub/test/payments/dev"
)

// Whether an account is there is what the tenant's ledger says; no address of the caller's is asked.
func TestAccountsAreValidated(t *testing.T) {
	t.Parallel()
	p := dev.Start(t, "")
	const in = `{"customData":[{"key":"currency","value":%q},{"key":"amount","value":"1.00"}]}`
	for i, c := range []struct {
		identifier, currency string
		reconciled           bool
		code                 string
	}{
		{"msisdn/" + dev.Payer, "USD", true, ""},
		{"msisdn/27000000000", "USD", false, "PayeeNotFound"},
		{"msisdn/" + dev.Payer, "EUR", false, "PayeeCurrencyInvalid"},
		{"accountid/nobody", "USD", false, "PayeeNotFound"},
	} {
		a := p.Ask(http.MethodPost, "/accounts/validate/"+c.identifier, fmt.Sprintf(in, c.currency), headers(fmt.Sprint("validate-", i), "")...)
		var got struct {
			Reconciled       bool
			ErrorInformation struct{ ErrorCode string }
		}
		if a.Status != http.StatusOK {
			t.Errorf("%+v: %d %s", c, a.Status, a.Body)
			continue
		}
		if a.JSON(t, &got); got.Reconciled != c.reconciled || got.ErrorInformation.ErrorCode != c.code {
			t.Errorf("%+v: %s", c, a.Body)
		}
	}
	expectProblem(t, "an address", p.Ask(http.MethodPost, "/accounts/validate/msisdn/"+dev.Payer, fmt.Sprintf(in, "USD"),
		append(headers("validate-url", ""), "amsUrl: http://169.254.169.254/")...), 400, "amsUrl")
	var list struct{ Items []any }
	if p.Ask(http.MethodGet, "/api/v1/transfers", "").JSON(t, &list); len(list.Items) != 0 {
		t.Errorf("the operations list shows validations as payments: %v", list.Items)
	}
	expectUntouched(t, p)
}
