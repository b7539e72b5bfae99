//go:build slow

package live

import (
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
	"github.com/payhub/payhub/internal/sim/mpesasim"
	"github.com/payhub/payhub/internal/testkit/fineracttest"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// collection is an overdue payment of 10 shillings from a customer's phone to a shop's account.
type collection struct {
	overdue
	books *fineracttest.Subject
}

const customer = "254708374149"

// collectLate asks the customer, cancels the flow, and has the customer pay. The customer has an account at the institution too.
func collectLate(t *testing.T, policy contract.LatePolicy) *collection {
	flow, err := os.ReadFile("../testdata/mpesa-collection.bpmn")
	if err != nil {
		t.Fatal(err)
	}
	c := &collection{overdue: overdue{t: t}}
	if c.books, err = fineracttest.Make(fineractdouble.Options{}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.books.Server.Close)
	if err := c.books.Advance(time.Since(c.books.Now())); err != nil { // postings are dated by the hub's clock
		t.Fatal(err)
	}
	for account, alias := range map[ams.Account]ams.PartyID{"shop": {Type: "ACCOUNT_ID", Identifier: "4711"}, "customer": {Type: "MSISDN", Identifier: customer}} {
		if err := c.books.OpenAccount(account, "holder", money.Amount{Minor: 100_00, Currency: "KES"}, alias); err != nil {
			t.Fatal(err)
		}
	}
	mpesa := mpesasim.New()
	mpesa.Open(customer, 100)
	mpesa.Script(mpesasim.Pending)
	api := hubtest.NewServer(t, mpesa)
	t.Cleanup(mpesa.Close)
	t.Cleanup(api.Close)
	c.run(fmt.Sprintf(`latePolicy: %s, flows: {collection: mpesa_collection}, accountSystem: {kind: fineract, url: %q, tenant: %s, user: mifos, password: password},
		mpesa: {url: %q, callbackUrl: %q, shortcode: "174379", passkey: p, consumerKey: k, consumerSecret: s}`,
		policy, c.books.Server.URL+fineractdouble.Root, fineracttest.Tenant, api.URL, c.door()), flow)
	c.begin("/channel/collection", "collection",
		`{"payer":[{"key":"MSISDN","value":"`+customer+`"},{"key":"ACCOUNTID","value":"4711"}],"amount":{"amount":"10","currency":"KES"}}`, "mpesaTransactionId")
	c.becomes(contract.InDoubt)
	c.order(fmt.Sprintf("/instances/%d/cancel", c.instance))
	c.ends(contract.InDoubt)
	mpesa.Settle()
	return c
}

// is waits for a state, and says what the shop must have then. The customer's account is never touched.
func (c *collection) is(state contract.State, shop string) {
	c.t.Helper()
	c.becomes(state)
	for account, want := range map[ams.Account]string{"shop": shop, "customer": "100.00"} {
		if got, ok := c.books.System().Balance(c.t.Context(), account).Value(); !ok || got.Ledger.Decimal() != want || got.Held.Minor != 0 {
			c.t.Errorf("%s, and the %s has %+v, want %s", state, account, got, want)
		}
	}
	if state.Final() {
		c.ExpectReconciled(dev.PayerBank, "")
	}
}

// The customer pays when the flow has ended: the money is there, and what is missing is the credit.
func TestALateCollection(t *testing.T) {
	hubtest.Run(t, "by policy the account is credited", func(t *testing.T) {
		collectLate(t, contract.LateBook).is(contract.Committed, "110.00")
	})
	hubtest.Run(t, "there is no credit to reverse: a person has the account credited", func(t *testing.T) {
		c := collectLate(t, contract.LateReverse)
		message := c.atDesk("not done: the money was collected by a provider")
		c.is(contract.InDoubt, "100.00")
		c.order("/inbox/" + message + "/compensate")
		c.is(contract.Committed, "110.00")
	})
}
