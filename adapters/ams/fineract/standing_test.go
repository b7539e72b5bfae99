package fineract_test

import (
	"net/http"
	"regexp"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/fineract"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
)

func TestAOneWayBlockActsOneWay(t *testing.T) {
	for command, open := range map[string]int64{"blockDebit": 100, "blockCredit": -100} {
		for name, configure := range routes {
			t.Run(command+" by the "+name, func(t *testing.T) {
				f := newFixture(t, configure)
				post(t, f, "/savingsaccounts/1?command="+command, "{}")
				p := f.payment("t", "switch")
				party, _ := f.system.LookupParty(p.call(), ams.PartyID{Type: "MSISDN", Identifier: "27"}).Value()
				if party.Standing != ams.StandingOpen {
					t.Errorf("the party is %+v", party)
				}
				if _, err := p.lookUp("alice", -open); err == nil || err.(ams.Rejection).Code != ams.CodeAccountFrozen {
					t.Errorf("the blocked direction: %v", err)
				}
				if op := p.do(p.leg("alice", open)); open < 0 {
					p.do(p.next(ams.OperationBook, op))
				}
				f.expect("alice", 1000+open, 0)
			})
		}
	}
}

func TestALoanIsRepaidOnTheBusinessDate(t *testing.T) {
	f := newFixture(t, func(*fineract.Options) {})
	f.OpenLoan("green", "7", "Bob", usd(500))
	f.SetBusinessDate("green", monday.AddDate(0, 0, -1))
	must(t, f.system.Credit(t.Context(), ams.CreditRequest{Reference: "t:credit", Account: ams.LoanAccount("7"), Amount: usd(200)}).Err())
	if owed := f.Outstanding("green", "7"); owed != usd(300) {
		t.Errorf("Bob owes %s", owed)
	}
}

func TestACachedBusinessDateRejectsNothing(t *testing.T) {
	f := newFixture(t, withPaymentTypes)
	p := f.payment("t", "switch")
	credit := p.leg("bob", 100)
	f.SetBusinessDate("green", monday.AddDate(0, 0, -1))
	p.do(credit)
	f.expect("bob", 100, 0)
}

func TestALockInPeriodEndsByTheBusinessDate(t *testing.T) {
	f := newFixture(t, func(*fineract.Options) {})
	f.SetBusinessDate("green", monday)
	f.open(fineractdouble.Account{ExternalID: "carol", Opening: usd(1000), Product: fineractdouble.Product{LockinDays: 1}})
	f.advance(48 * time.Hour)
	expectRefusal(t, f.system.Hold(t.Context(), ams.HoldRequest{Reference: "t:hold", Account: "carol", Amount: usd(100)}),
		ams.CodeAccountFrozen)
}

func TestAClosedAccountingPeriodIsNoLimit(t *testing.T) {
	for name, configure := range routes {
		f := newFixture(t, configure)
		f.CloseAccounting("green", true)
		p := f.payment("t", "switch")
		no, _ := p.send(p.leg("bob", 100)).Rejection()
		if no.Code != ams.CodeOther || ams.SystemCode(no.Reason) != "error.msg.glJournalEntry.invalid.accounting.closed" {
			t.Errorf("%s: %v", name, no)
		}
	}
}

func TestWhatFineractCannotServeIsRejectedAtOnce(t *testing.T) {
	f := newFixture(t, func(*fineract.Options) {})
	group := ams.PartyID{Type: "MSISDN", Identifier: "28"}
	f.open(fineractdouble.Account{ExternalID: "group", Group: true, Aliases: []ams.PartyID{group}})
	credit := func(account ams.Account) ams.Code {
		return codeOf(f.system.Credit(t.Context(), ams.CreditRequest{Reference: ams.Reference(account), Account: account, Amount: usd(1)}))
	}
	for what, c := range map[string][2]ams.Code{
		"a group's account":   {codeOf(f.system.LookupParty(t.Context(), group)), ams.CodeUnsupported},
		"an unknown type":     {codeOf(f.system.LookupParty(t.Context(), ams.PartyID{Type: "WALLET", Identifier: "1"})), ams.CodePartyNotFound},
		"no external id":      {credit("savings-id:2"), ams.CodeUnsupported},
		"no clearing account": {credit(feeIncome), ams.CodeUnsupported},
	} {
		if c[0] != c[1] {
			t.Errorf("%s: %q, expected %q", what, c[0], c[1])
		}
	}
}

func TestAnOlderFineractIsReadByItsList(t *testing.T) {
	f := newFixture(t, func(*fineract.Options) {})
	f.intercept(func(w http.ResponseWriter, r *http.Request) bool {
		missing := newerRoutes.MatchString(r.URL.Path)
		if missing {
			w.WriteHeader(http.StatusNotFound)
		}
		return missing
	})
	f.pay("t")
	f.expect("alice", 700, 0)
	f.expectPostings(monday, "t:book book alice -300", "t:credit credit bob 300")
}

var newerRoutes = regexp.MustCompile(`savingsaccounts/external-id|template|authentication`)

func TestASecondLookupSeesANewBlock(t *testing.T) {
	for _, configure := range routes {
		f := newFixture(t, configure)
		lookUpAroundBlocks(f.payment("t", "switch"), "alice", func(command string) { post(t, f, "/savingsaccounts/1?command="+command, "{}") })
	}
}

func lookUpAroundBlocks(p *payment, account ams.Account, send func(command string)) {
	cases := []struct {
		command string
		cents   int64
	}{
		{"block", -100},
		{"block", 100},
		{"blockDebit", -100},
		{"blockCredit", 100},
	}
	for _, c := range cases {
		p.leg(account, c.cents)
		send(c.command)
		_, err := p.lookUp(account, c.cents)
		if no, _ := err.(ams.Rejection); no.Code != ams.CodeAccountFrozen {
			p.Errorf("the lookup for %d cents after %s: %v", c.cents, c.command, err)
		}
		send("un" + c.command)
	}
}
