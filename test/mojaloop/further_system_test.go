//go:build integration || slow

package mojaloop

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	lending "github.com/payhub/payhub/examples/account-systems/adapter"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// lender is a credit-only account system that knows every account.
type lender struct{ credits atomic.Int32 }

func (*lender) Validate(context.Context, lending.Payment) (lending.Holder, error) {
	return lending.Holder{Name: "Amina", Attributes: map[string]string{"amountDue": "500.00", "officer": "Branch 4"}}, nil
}

func (l *lender) Confirm(context.Context, lending.Payment) error {
	l.credits.Add(1)
	return nil
}

func TestAPartyAtAFurtherSystemShowsItsListedAttributesAndIsPaid(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		loans := &lender{}
		const systems = `accountSystems: [{id: loans, kind: http, url: %q, creditOnly: true, attributes: [amountDue], match: %q}]`
		p := startPlayed(t, "", fmt.Sprintf(systems, hubtest.NewServer(t, lending.Handler(loans, "USD")).URL, dev.Payee))
		p.say(http.MethodGet, "pinkbank", fspiop.Parties, "/MSISDN/"+dev.Payee, "")
		if party := p.hears("/parties/MSISDN/"+dev.Payee, `{"key":"amountDue","value":"500.00"}`); strings.Contains(party, "officer") {
			t.Errorf("an attribute that is not listed is shown: %s", party)
		}
		p.settle(p.pay("", "100", "RESERVED"), "COMMITTED")
		if credits := loans.credits.Load(); credits != 1 {
			t.Errorf("the lender has %d credits", credits)
		}
	})
}
