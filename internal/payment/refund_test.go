package payment

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

type legEdit struct {
	step    contract.Step
	request string
}

var (
	withPayerFee = legEdit{contract.StepFee, `{"amount":1.5,"account":"fees"}`}
	withPayeeFee = legEdit{contract.StepFee, `{"amount":2,"account":"commission","bearer":"PAYEE","id":"commission"}`}
	withSplit    = legEdit{contract.StepSplit, `{"amount":33.33,"account":"partner"}`}
	withExchange = legEdit{contract.StepExchange, `{"amount":12917,"currency":"JPY","sourceAccount":"usd","targetAccount":"jpy"}`}
	withYenSplit = legEdit{contract.StepSplit, `{"amount":1001,"account":"agent","id":"agent"}`}
)

// paidHundred returns a COMMITTED payment of 100 USD from green to blue.
func paidHundred(t *testing.T, change func(*Terms), edits ...legEdit) *Payment {
	t.Helper()
	p := &Payment{Terms: Terms{
		TransactionID: "original", Tenant: "green", PayeeTenant: "blue", Amount: contract.Amount{Value: "100.00", Currency: "USD"},
		Payer: contract.Party{Type: "MSISDN", ID: "1"}, Payee: contract.Party{Type: "MSISDN", ID: "2"},
	}}
	if change != nil {
		change(&p.Terms)
	}
	var err error
	if p.Legs, err = p.Terms.firstLegs(); err != nil {
		t.Fatal(err)
	}
	for _, e := range edits {
		if rejection := p.Edit(e.step, []byte(`{"request":`+e.request+`}`)); rejection != nil {
			t.Fatal(rejection)
		}
	}
	for i := range p.Legs {
		if l := &p.Legs[i]; l.Account == "" && !l.OnRail() {
			l.Account = l.ID
		}
	}
	p.Operations = []*Operation{{Kind: Transfer, State: Done}}
	return p
}

func refundOfCents(cents int64, fees bool) Refund {
	return Refund{TransactionID: "request", TransferID: "transfer", Amount: money.Amount{Minor: cents, Currency: "USD"}, Fees: fees}
}

func TestARefundReversesTheRecordedLegs(t *testing.T) {
	collected := func(t *Terms) { t.Tenant, t.PayerRail = "blue", "acme" }
	for name, c := range map[string]struct {
		original *Payment
		refund   Refund
		want     string
	}{
		"a part":       {paidHundred(t, nil), refundOfCents(4000, false), "-40.00 blue payee, 40.00 green payer"},
		"fees stay":    {paidHundred(t, nil, withPayerFee, withPayeeFee), refundOfCents(10000, false), "-100.00 blue payee, 100.00 green payer"},
		"a split":      {paidHundred(t, nil, withSplit), refundOfCents(5000, false), "-33.33 blue payee, 50.00 green payer, -16.67 blue partner"},
		"a collection": {paidHundred(t, collected), refundOfCents(4000, false), "-40.00 blue payee, 40.00 blue/acme"},
		"fees return": {
			paidHundred(t, nil, withPayerFee, withPayeeFee), refundOfCents(1000, true),
			"-8.00 blue payee, 11.50 green payer, -1.50 green fees, -2.00 green commission",
		},
		"an exchange": {
			paidHundred(t, nil, withExchange), refundOfCents(1000, false), "-1292 blue payee, 10.00 green payer, -10.00 green usd, 1292 green jpy",
		},
	} {
		r, rejection := PlanRefund(c.original, c.refund, nil)
		if rejection != nil {
			t.Errorf("%s: %+v", name, rejection)
			continue
		}
		terms := RefundTerms(c.original, r)
		var legs []string
		for _, l := range terms.Legs {
			legs = append(legs, strings.TrimSpace(fmt.Sprint(l.signed().Decimal(), " ", l.Place, " ", l.Account)))
		}
		if got := strings.Join(legs, ", "); got != c.want || terms.Validate() != nil {
			t.Errorf("%s: got %s (%v), want %s", name, got, terms.Validate(), c.want)
		}
		if terms.Owner() != "blue" || terms.RefundOf != "original" || terms.PayeeRail != c.original.Terms.PayerRail {
			t.Errorf("%s: the terms are %+v", name, terms)
		}
	}
}

func TestRefundsThatCannotBePlanned(t *testing.T) {
	unpaid := paidHundred(t, nil)
	unpaid.Operations = nil
	payout := paidHundred(t, func(t *Terms) { t.PayeeTenant, t.PayeeRail = "", "acme" })
	euros := Refund{Amount: money.Amount{Minor: 1, Currency: "EUR"}}
	for want, c := range map[string]struct {
		original *Payment
		refund   Refund
		others   []Refund
	}{
		"only a COMMITTED payment":       {unpaid, refundOfCents(1, false), nil},
		"is a payout":                    {payout, refundOfCents(1, false), nil},
		"the refund is EUR":              {paidHundred(t, nil), euros, nil},
		"the refund exceeds":             {paidHundred(t, nil), refundOfCents(10001, false), nil},
		"the total would exceed":         {paidHundred(t, nil), refundOfCents(3001, false), []Refund{refundOfCents(7000, false)}},
		"has returned the payment's fee": {paidHundred(t, nil, withPayerFee), refundOfCents(1, true), []Refund{refundOfCents(1, true)}},
		"too small":                      {paidHundred(t, nil, withPayeeFee), refundOfCents(200, true), nil},
	} {
		if _, rejection := PlanRefund(c.original, c.refund, c.others); rejection == nil || !strings.Contains(rejection.Reason, want) {
			t.Errorf("got %+v, want %q", rejection, want)
		}
	}
}

func TestPartialRefundsAddUpToEachLegExactly(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	p := paidHundred(t, nil, withPayerFee, withPayeeFee, withSplit, withExchange, withYenSplit)
	for range 200 {
		var made []Refund
		net := map[string]int64{}
		for _, l := range p.Legs {
			net[l.Account] = l.signed().Minor
		}
		for left := int64(10000); left > 0; {
			cents := 400 + random.Int64N(1500)
			if left-cents < 400 {
				cents = left
			}
			r, rejection := PlanRefund(p, refundOfCents(cents, len(made) == 2), made)
			if rejection != nil {
				t.Fatalf("after %+v: %+v", made, rejection)
			}
			terms := RefundTerms(p, r)
			if err := terms.Validate(); err != nil {
				t.Fatal(err)
			}
			for _, l := range terms.Legs {
				net[l.Account] += l.signed().Minor
			}
			made, left = append(made, r), left-cents
			if len(made) > 3 && random.IntN(10) == 0 { // an aborted refund is freed
				for _, l := range RefundTerms(p, made[3]).Legs {
					net[l.Account] -= l.signed().Minor
				}
				left += made[3].Amount.Minor
				made = append(made[:3], made[4:]...)
			}
		}
		for account, minor := range net {
			if minor != 0 {
				t.Fatalf("account %s keeps %d after %+v", account, minor, made)
			}
		}
	}
}

func TestAFeeTaskChargesASchemesRefundOnlyIfItSaysSo(t *testing.T) {
	asRefund := func(t *Terms) { t.Rules, t.Evidence.RefundedTransfer = CurrentRules, "earlier" }
	for fields, legs := range map[string]int{"": 2, `,"refunds":false`: 2, `,"refunds":true`: 3} {
		fee := legEdit{contract.StepFee, `{"amount":1,"account":"fees"` + fields + `}`}
		if p := paidHundred(t, asRefund, fee); len(p.Legs) != legs {
			t.Errorf("%s gives the legs %+v", fee.request, p.Legs)
		}
	}
}
