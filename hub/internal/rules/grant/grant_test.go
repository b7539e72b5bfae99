package grant

import (
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/internal/payment"
)

func setOf(from, to tenant.GrantEnd) (Set, error) {
	written := tenant.Grant{
		Name: "g", Process: "flow", From: from, To: to, Most: "5", Limit: tenant.PayerLimit{Period: "day", Amount: "9", Currency: "USD"},
	}
	green := tenant.Tenant{
		ID: "green", Grants: []tenant.Grant{written}, EscrowAccounts: []string{"escrow"}, SuspenseAccounts: map[string]string{"USD": "held"},
	}
	return NewSet([]tenant.Tenant{green}, 90*24*time.Hour, nil)
}

func endOf(text string) tenant.GrantEnd {
	if account, isFixed := strings.CutPrefix(text, "#"); isFixed {
		return tenant.GrantEnd{Account: account}
	}
	return tenant.GrantEnd{Party: text}
}

func TestAGrantServesOneParty(t *testing.T) {
	for _, c := range []struct{ from, to, problem string }{
		{"#promotions", "payer", ""},
		{"#promotions", "payee.savings", ""},
		{"payer", "payer.savings", ""},
		{"payer.creditLine", "payer", ""},
		{"payee", "payee.creditLine", ""},
		{"payer", "#charity", "charge a fee"},
		{"#promotions", "#charity", "charge a fee"},
		{"payee", "payer", "serves one party"},
		{"payer.savings", "payee", "serves one party"},
		{"payer", "payer", "exactly one"},
		{"payer.savings", "payer.creditLine", "exactly one"},
		{"payee.savings", "payee", "only from the payment's credit"},
		{"promotions", "payer", "{account: ID}"},
		{"#promotions", "payer.", "is not payer"},
		{"#promotions", "", "is not payer"},
		{"#escrow", "payer", "an escrow account"},
		{"#held", "payer", "a suspense account"},
	} {
		_, err := setOf(endOf(c.from), endOf(c.to))
		if (err == nil) != (c.problem == "") || err != nil && !strings.Contains(err.Error(), c.problem) {
			t.Errorf("from %s to %s: got %v, want %q", c.from, c.to, err, c.problem)
		}
	}
}

func TestAnAttributeNamesAnAccountOfItsOwnSystem(t *testing.T) {
	payer := payment.AccountLeg(payment.Place{Tenant: "green", System: "core"}, payment.RolePayer, "core:1")
	payer.ID = payment.PayerLeg
	p := &payment.Payment{Terms: payment.Terms{Tenant: "green"}, Legs: []payment.Leg{payer}}
	p.Lookups.AccountAttributes = map[string]map[string]string{payment.PayerLeg: {"savings": "2"}}

	found, rejection := Set{}.Account(p, p.Terms.Owner(), End{Party: payment.PayerLeg, Attribute: "savings"})
	if rejection != nil || found.Account != "core:2" || found.Place != payer.Place {
		t.Errorf("the account is %s at %s: %v", found.Account, found.Place, rejection)
	}
}
