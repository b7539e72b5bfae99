package executor_test

import (
	"context"
	"math/rand/v2"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
)

// authority is what the tenants allow in one case. Its checks read only the books and the verdicts that were given, never the journal.
type authority struct {
	*rand.Rand
	rules payment.RulesVersion
	// verdict is that of the flow's hooks on the payee; empty if no hook is bound.
	verdict contract.Outcome
	// sanctioned is the account that screening rejects, and cleared has those that it has allowed.
	sanctioned string
	cleared    map[string]bool
	// maxFees is in cents; 0 is no bound.
	maxFees int64
	strict  bool
}

func drawAuthority(random *rand.Rand) *authority {
	a := &authority{Rand: random, rules: payment.CurrentRules, cleared: map[string]bool{}}
	if a.IntN(5) == 0 {
		a.rules = payment.FirstRules
	}
	a.verdict = []contract.Outcome{"", "", "", "", contract.Done, contract.Done, contract.Done, contract.Rejected}[a.IntN(8)]
	if a.verdict != "" {
		a.sanctioned = []string{"", "partner", "agent"}[a.IntN(3)]
	}
	a.maxFees = []int64{0, 0, 50}[a.IntN(3)]
	a.strict = a.maxFees > 0
	return a
}

func (a *authority) bind(terms payment.Terms) payment.Terms {
	terms.Rules, terms.Hooks = a.rules, a.verdict != ""
	terms.Strict = a.strict
	if a.strict {
		terms.RateBands = []money.RateBand{{From: "USD", To: "KES", Min: "100", Max: "150"}}
	}
	if terms.Hooks {
		terms.Screenings = []contract.HookCall{{Hook: contract.HookScreening}}
	}
	if a.maxFees > 0 {
		terms.MaxFees = money.Amount{Minor: a.maxFees, Currency: "USD"}
	}
	return terms
}

// closesPayee reports whether the payee's account rejects money from a rail. Random freezes seldom meet such a credit.
func (a *authority) closesPayee(terms payment.Terms) bool {
	return terms.PayerRail != "" && a.IntN(3) == 0
}

// screen is an executor.Screen that is sometimes slow or unavailable.
func (a *authority) screen(_ context.Context, _ *payment.Payment, l *payment.Leg) (contract.Result, error) {
	switch n := a.IntN(10); {
	case n == 0:
		return contract.Result{}, errNetwork
	case n == 1:
		return contract.Result{}, nil
	case a.sanctioned != "" && l.Account == a.sanctioned:
		return contract.Result{Outcome: contract.Rejected, Code: contract.CodeScreeningRejected}, nil
	}
	a.cleared[l.Tenant+"/"+l.Account] = true
	return contract.Result{Outcome: contract.Done}, nil
}

// violation returns what the books must not show at any moment; empty if they do not.
func (a *authority) violation(moved map[string]money.Amount) string {
	if a.rules == payment.FirstRules {
		return ""
	}
	var fees int64
	for account, amount := range moved {
		_, name, _ := strings.Cut(account, "/")
		mayBeCustomer := name == "partner" || name == "agent" || a.strict && name == "fees"
		switch {
		case amount.Minor < 0 || name == "suspense":
		case a.verdict == contract.Rejected:
			return account + " was credited although the hooks reject the payment"
		case a.verdict != "" && mayBeCustomer && !a.cleared[account]:
			return account + " was credited without screening"
		case name == "fees" && amount.Currency == "USD":
			fees += amount.Minor
		}
	}
	if a.maxFees > 0 && fees > a.maxFees {
		return "the fees exceed their bound"
	}
	return ""
}

// checkWhole holds that money from a rail which has not reached its payee is all in suspense.
func checkWhole(c *trial) {
	arrived := c.moved["rail"].Neg()
	paid := c.moved[c.terms.PayeeTenant+"/"+c.terms.Payee.ID]
	if c.authority.rules == payment.FirstRules || !arrived.IsPositive() || paid.IsPositive() {
		return
	}
	c.seen["suspense"]++
	if len(c.moved) != 2 || c.moved[c.terms.PayeeTenant+"/suspense"] != arrived {
		c.Fatalf("%s has arrived and the payee has none of it, so all of it must be in suspense", arrived)
	}
}

func countAuthority(c *trial, p *payment.Payment) {
	for event, happened := range map[string]bool{
		"first rules":    c.authority.rules == payment.FirstRules,
		"screened split": c.authority.verdict != "" && (c.authority.cleared["blue/partner"] || c.authority.cleared["green/agent"]),
		"rejected split": p.Failure != nil && p.Failure.Code == contract.CodeScreeningRejected,
		"dropped legs":   len(p.Dropped) > 0,
	} {
		if happened {
			c.seen[event]++
		}
	}
}
