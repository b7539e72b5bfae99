//go:build integration || slow

package upgrade

import (
	"encoding/json"
	"flag"
	"fmt"
	"strings"
	"testing"
	"time"
)

// strandedArchive was written by a03b6996. No later release leaves payments in these states, so -release does not record it.
const strandedArchive = "testdata/stranded5.tar.gz"

var strandedBy = flag.String("stranded-by", "", "record "+strandedArchive+" with this binary of a03b6996")

func writeStranded(t *testing.T, binary string) {
	h := &hub{t: t, binary: binary, dir: t.TempDir()}
	now := time.Now().UTC()
	s := stranded{Payments: map[string]string{}, OpenedAt: now}
	h.useRail("done").lender = newLender(t, now, nil)
	h.startStranded()
	h.leaveSpentDeposit(s.Payments)
	h.leaveLoans(s.Payments)
	h.leaveExchangedPayout(s.Payments)
	h.leaveSchemeRefund(s.Payments)
	h.leaveRow(now.AddDate(0, 0, -2).Format(time.DateOnly))
	h.await("^false$", func() string { // A run that is killed would keep its lease for a minute.
		return fmt.Sprint(strings.Contains(h.do("GET", "/api/v1/reconciliations", ""), "RUNNING"))
	})
	h.kill()
	s.Fineract = h.outside.lender.commands
	h.packWith(s, strandedArchive)
}

func TestStrandedMoneyOfTheReleaseHasAnExit(t *testing.T) {
	if *strandedBy != "" {
		writeStranded(t, *strandedBy)
	}
	t.Parallel()
	h, s := unpack[stranded](t, strandedArchive)
	h.useRail("done").lender = newLender(t, s.OpenedAt, s.Fineract)
	h.startStranded()

	for _, exit := range []struct {
		name string
		take func(*hub, stranded)
	}{
		{"a spent deposit is reversed", (*hub).exitSpentDeposit},
		{"a repayment is reversed", (*hub).exitRepayment},
		{"suspense is assigned to the wrong loan", (*hub).exitAssignment},
		{"an exchanged payout is returned", (*hub).exitExchangedPayout},
		{"a scheme's refund is credited twice", (*hub).exitSchemeRefund},
		{"a row is credited under two references", (*hub).exitRow},
	} {
		t.Run(exit.name, func(t *testing.T) {
			own := *h
			own.t = t
			exit.take(&own, s)
		})
	}
	h.awaitGet("/api/v1/work/items", `"items":\[\]`)
}

// takeOffer uses an offer of the item that mentions a text. fields begin with a comma.
func (h *hub) takeOffer(about, id, fields string) {
	h.t.Helper()
	var path string
	h.await("^offered$", func() string {
		list := h.do("GET", "/api/v1/work/items", "", "X-Operator", "ann")
		var page struct{ Items []json.RawMessage }
		must(h.t, json.Unmarshal([]byte(strings.TrimPrefix(list, "200 ")), &page))
		for _, text := range page.Items {
			var item struct {
				Offers []struct {
					ID, Path string
					Body     map[string]json.RawMessage
				}
			}
			must(h.t, json.Unmarshal(text, &item))
			for _, offer := range item.Offers {
				if offer.ID != id || !strings.Contains(string(text), about) {
					continue
				}
				for name, value := range offer.Body {
					fields += fmt.Sprintf(",%q:%s", name, value)
				}
				path = offer.Path
				return "offered"
			}
		}
		return list
	})
	h.act(path, fields)
}

// retry ends the pause between two attempts of a stuck debit. The hub rejects that if the pause has ended by itself.
func (h *hub) retry(id string) {
	h.send("POST", "/api/v1/transfers/"+id+"/decide", `{"reason":"test","decision":"retry"}`, "X-Operator", "ann")
	h.awaitGet("/api/v1/receivables", id)
}

func (h *hub) expectBalance(tenant, account, want string) {
	h.t.Helper()
	h.await(`"booked":"`+want+`"`, func() string {
		return h.send("GET", "/v1/accounts/ACCOUNT_ID/"+account+"/balance", "", "Platform-TenantId", tenant)
	})
}

func (h *hub) expectOwed(loan, want string) {
	h.t.Helper()
	h.await("^"+want+"$", func() string { return h.outside.lender.Outstanding("default", loan).Decimal() })
}

func (h *hub) exitSpentDeposit(s stranded) {
	h.retry(s.Payments["spent"])
	h.expectBalance("greenbank", "green-shop", "0.00")
	h.awaitGet("/api/v1/receivables", `"owed":\{"amount":"1.00"`)
	h.takeOffer(s.Payments["spent"], "write-off", "")
}

// exitRepayment records that staff have reversed the repayment in Fineract, so the hub must not touch the loan.
func (h *hub) exitRepayment(s stranded) {
	h.retry(s.Payments["repaid"])
	h.takeOffer(s.Payments["repaid"], "recover", `,"account":"loan:000000001","byHand":true`)
	h.sequel("lender", s.Payments["repaid"], "recovery", "COMMITTED")
	h.expectOwed("000000001", "70.00")
}

func (h *hub) exitAssignment(s stranded) {
	h.act("/api/v1/transfers/"+s.Payments["assigned"]+"/correct", `,"account":"loan:000000003","byHand":true`)
	h.expectOwed("000000003", "80.00")
	h.expectOwed("000000002", "80.00")
	h.expectBalance("lender", "suspense", "0.00")
}

func (h *hub) exitExchangedPayout(s stranded) {
	h.expectBalance("lender", "suspense-kes", "1290.00")
	h.takeOffer(s.Payments["shillings"], "assign", `,"account":"position-kes"`)
	h.act("/api/v1/transfers/"+s.Payments["exchanged"]+"/correct", `,"leg":"sold","account":"savings"`)
	balances := map[string]string{"savings": "100.00", "position-usd": "0.00", "position-kes": "2000.00", "suspense-kes": "0.00"}
	for account, want := range balances {
		h.expectBalance("lender", account, want)
	}

	// Today a return is changed back by itself, which leaves nothing to correct.
	payout := h.payFrom("lender", "savings", `{"type":"MSISDN","id":"254708374149","institution":"acme"}`, "9.00")
	h.act("/api/v1/transfers/"+payout+"/return", `,"returnId":"BACK-TODAY"`)
	h.sequel("lender", payout, "return", "COMMITTED")
	h.await("can take only 0.00 USD", func() string {
		return h.send("POST", "/api/v1/transfers/"+payout+"/correct", `{"reason":"test","leg":"sold","account":"savings"}`, "X-Operator", "ann")
	})
	h.expectBalance("lender", "savings", "100.00")
}

func (h *hub) exitSchemeRefund(s stranded) {
	h.expectBalance("greenbank", "green-1", "1101.00")
	h.act("/api/v1/transfers/"+s.Payments["credited twice"]+"/correct", `,"to":"position"`)
	h.expectBalance("greenbank", "green-1", "1001.00")
}

// exitRow reconciles the day of the credits. The first one has no row any longer, and so gets a break.
func (h *hub) exitRow(s stranded) {
	day := s.OpenedAt.Format(time.DateOnly)
	h.expectBalance("bluebank", "blue-1", "27.00")
	h.reconcile(day, "NOTIFIED", "1.00")
	h.takeOffer(`"13.00"`, "correct:position", "")
	h.expectBalance("bluebank", "blue-1", "14.00")
	h.await(`"13.00"`, func() string { return h.send("GET", "/v1/payments?kind=correction&state=COMMITTED", "", asBluebank...) })
	h.create("again", "/api/v1/reconciliations", fmt.Sprintf(`{"tenantId":"bluebank","date":%q}`, day), "id")
}
