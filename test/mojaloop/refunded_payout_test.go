//go:build integration || slow

package mojaloop

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/simhub"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// refunded is a payout of 10.00 to pinkbank, from an account that had 1000.00.
type refunded struct {
	*scheme
	t  *testing.T
	id string
}

func newRefunded(t *testing.T, settings map[string]any, flags ...string) refunded {
	return payPinkbank(t, newScheme(t, settings, nil, flags...))
}

func payPinkbank(t *testing.T, s *scheme) refunded {
	s.addOutside(t)
	p := refunded{s, t, s.Begin("out", strings.Replace(dev.TransferBody("10", "USD"), dev.Payee, outsider, 1))}
	s.awaitShown(t, p.id, "COMMITTED")
	return p
}

// refund has pinkbank send some of the payout back to its payer, and returns the transfer's id.
func (p refunded) refund(amount string) string { return p.refundBy("pinkbank", outsider, p.id, amount) }

func (p refunded) refundBy(fsp, customer, original, amount string) string {
	return p.transfer(fsp, simhub.PaymentOrder{
		Payer: phone(customer), Payee: phone(dev.Payer), Amount: fspiop.Money{Amount: amount, Currency: "USD"}, RefundOf: original,
	})
}

func phone(number string) fspiop.PartyIDInfo {
	return fspiop.PartyIDInfo{PartyIDType: "MSISDN", PartyIdentifier: number}
}

func (p refunded) transfer(fsp string, order simhub.PaymentOrder) string {
	p.t.Helper()
	sent, err := p.hub.Pay(fsp, order)
	if err != nil {
		p.t.Fatal(err)
	}
	p.awaitTransfer(p.t, sent.TransferID, fspiop.StateCommitted)
	time.Sleep(5 * time.Second)
	return sent.TransferID
}

// act sends an operator's request, has it approved if it needs that, and returns the action as it has ended.
func (p refunded) act(path string, body map[string]any) string {
	p.t.Helper()
	request := map[string]any{"reason": "test"}
	maps.Copy(request, body)
	text, _ := json.Marshal(request) // It has only strings.
	var started struct {
		State  string
		Action struct{ ID string }
	}
	got := p.Ask(http.MethodPost, path, string(text), "Content-Type: application/json", "X-Operator: grace")
	if got.Status/100 != 2 {
		p.t.Fatalf("POST %s: %d %s", path, got.Status, got.Body)
	}
	got.JSON(p.t, &started)
	action := "/api/v1/actions/" + started.Action.ID
	if started.State == "WAITING" {
		p.Ask(http.MethodPost, action+"/approve", `{"reason":"checked"}`, "Content-Type: application/json", "X-Operator: alan")
	}
	time.Sleep(5 * time.Second)
	return p.Ask(http.MethodGet, action, "").Body
}

func (p refunded) reportReturn(id, amount, want string) {
	p.t.Helper()
	if got := p.act("/api/v1/transfers/"+p.id+"/return", map[string]any{"returnId": id, "amount": amount}); !strings.Contains(got, want) {
		p.t.Errorf("the return %s of %s: want %q in %s", id, amount, want, got)
	}
}

type workOffer struct {
	ID, Path string
	Body     map[string]any
}

type workItem struct{ Offers []workOffer }

func (p refunded) work() []workItem {
	time.Sleep(40 * time.Second) // A message waits for a flow before it is an exception.
	var list struct{ Items []workItem }
	p.Ask(http.MethodGet, "/api/v1/work/items", "", "X-Operator: grace").JSON(p.t, &list)
	return list.Items
}

// take uses an offer of the only item. inputs alternate names and values.
func (p refunded) take(id string, inputs ...string) {
	p.t.Helper()
	items := p.work()
	if len(items) != 1 {
		p.t.Fatalf("want one item that offers %s: %+v", id, items)
	}
	i := slices.IndexFunc(items[0].Offers, func(o workOffer) bool { return o.ID == id })
	if i < 0 {
		p.t.Fatalf("%s is not among %+v", id, items[0].Offers)
	}
	offer := items[0].Offers[i]
	for input := range slices.Chunk(inputs, 2) {
		offer.Body[input[0]] = input[1]
	}
	if got := p.act(offer.Path, offer.Body); !strings.Contains(got, `"state":"DONE"`) {
		p.t.Fatalf("the offer %s: %s", id, got)
	}
}

// expectEnd checks the payer's balance, the payments that book the payout's returns, and that no work is left.
func (p refunded) expectEnd(balance string, returns ...string) {
	p.t.Helper()
	if items := p.work(); len(items) > 0 {
		p.t.Errorf("work is left: %+v", items)
	}
	awaitMoney(p.t, p.scheme, fmt.Sprintf("green %s (held 0.00), blue 0.00", balance))
	p.CheckBooks()
	if got := p.bookedReturns(); !slices.Equal(got, returns) {
		p.t.Errorf("the returns are booked by %v, want %v", got, returns)
	}
}

func (p refunded) bookedReturns() (payments []string) {
	var shown struct {
		Returns []struct{ State, Payment string }
	}
	p.Ask(http.MethodGet, "/v1/payments/"+p.id, "", "Platform-TenantId: "+dev.PayerBank).JSON(p.t, &shown)
	for _, r := range shown.Returns {
		if r.State == "booked" {
			payments = append(payments, r.Payment)
		}
	}
	return payments
}

func TestRefundsAreRecordedAsThePayoutsReturns(t *testing.T) {
	for name, settings := range map[string]map[string]any{"FSPIOP": nil, "ISO 20022": {"format": "iso20022", "version": "2.0"}} {
		hubtest.Run(t, name, func(t *testing.T) {
			p := newRefunded(t, settings)
			p.fault(t, simhub.Fault{Kind: simhub.Double, Resource: "transfers", To: dev.PayerBank, Share: 1, Delay: "1s"})
			first, second := p.refund("5"), p.refund("5")
			p.reportReturn(first, "5", "books the return")
			p.expectEnd("1000.00", first, second)
		})
	}
}

func TestThePayeesHookChargesNoRefundFromAScheme(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newScheme(t, nil, map[string]any{
			"hooks": map[string]any{"payee": map[string]any{"fees": map[string]any{"process": "payee-fee"}}},
			"fees":  map[string]any{"accounts": map[string]any{"USD": "fees"}},
		}, "--flows", payeeHooks())
		s.run(t, openFeeAccount)
		p := payPinkbank(t, s)
		p.expectEnd("1000.00", p.refund("10"))
	})
}

func TestAReturnUnderAnotherIDDoesNotCreditARefundAgain(t *testing.T) {
	for name, c := range map[string]struct{ refunded, reported, balance string }{
		"all of it": {"10", "10", "1000.00"}, "a part": {"4", "4", "994.00"}, "another amount": {"4", "5", "994.00"},
	} {
		hubtest.Run(t, name, func(t *testing.T) {
			p := newRefunded(t, nil)
			back := p.refund(c.refunded)
			p.reportReturn("RT-1", c.reported, "no money has moved")
			p.take("settle:dismiss")
			p.expectEnd(c.balance, back)
		})
	}
}

func TestARefundAfterAnOperatorsReturnOffersToTakeThatBack(t *testing.T) {
	for name, c := range map[string]struct{ reported, refunded, balance string }{
		"all of it": {"10", "10", "1000.00"}, "another amount": {"4", "5", "995.00"},
	} {
		hubtest.Run(t, name, func(t *testing.T) {
			p := newRefunded(t, nil)
			p.reportReturn("RT-1", c.reported, "no incoming transfer has this id")
			p.take("return")
			back := p.refund(c.refunded)
			p.take("correct:position")
			p.take("return")
			p.expectEnd(c.balance, back)
		})
	}
}

func TestARefundThatDoesNotFitOpensAnItem(t *testing.T) {
	hubtest.Run(t, "beyond the remainder", func(t *testing.T) {
		p := newRefunded(t, nil)
		first := p.refund("6")
		p.refund("6")
		p.take("refund")
		p.take("settle:dismiss")
		p.expectEnd("996.00", first)
	})
	hubtest.Run(t, "of no payout", func(t *testing.T) {
		p := newRefunded(t, nil)
		p.refundBy("pinkbank", outsider, "7d0c2a52-5b0e-4f0b-8a57-3c1f4a9e6b11", "10")
		p.take("refund")
		p.take("settle:dismiss")
		p.expectEnd("990.00")
	})
	hubtest.Run(t, "from another institution", func(t *testing.T) {
		p := newRefunded(t, nil)
		const customer = "27735550199"
		account := simhub.PeerAccount{PartyIDType: "MSISDN", PartyIdentifier: customer, Balance: money.Amount{Minor: 1000, Currency: "USD"}}
		if _, err := p.hub.AddPeer(simhub.PeerOptions{FSPID: "fxbank", Accounts: []simhub.PeerAccount{account}}); err != nil {
			t.Fatal(err)
		}
		back := p.refundBy("fxbank", customer, p.id, "10")
		p.take("return")
		p.expectEnd("1000.00", back)
	})
	hubtest.Run(t, "to another account", func(t *testing.T) {
		p := newRefunded(t, nil)
		p.hub.RegisterParty("ACCOUNT_ID", "green-shop", "", dev.PayerBank)
		back := p.transfer("pinkbank", simhub.PaymentOrder{
			Payer: phone(outsider), Payee: fspiop.PartyIDInfo{PartyIDType: "ACCOUNT_ID", PartyIdentifier: "green-shop"},
			Amount: fspiop.Money{Amount: "10", Currency: "USD"}, RefundOf: p.id,
		})
		p.take("correct", "account", "green-1")
		p.take("return")
		p.expectEnd("1000.00", back)
	})
}

func TestARefundWaitsForThePayoutsOutcome(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newScheme(t, nil, nil)
		s.addOutside(t)
		s.fault(t, simhub.Fault{Kind: simhub.Lost, Method: http.MethodPut, Resource: "transfers", To: dev.PayerBank})
		p := refunded{s, t, s.Begin("out", strings.Replace(dev.TransferBody("10", "USD"), dev.Payee, outsider, 1))}
		s.awaitTransfer(t, p.id, fspiop.StateCommitted)
		p.expectEnd("1000.00", p.refund("10"))
	})
}

// The paused exporter keeps the refund from being recorded until the hub is killed, because that needs a current store.
func TestTheRefundOfAnExpiredPayoutIsRecordedAfterACrash(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := newRefunded(t, nil, "--engine.idempotency.retention", "2m")
		time.Sleep(4 * time.Minute)
		if got := p.Ask(http.MethodGet, "/api/v1/transfers/"+p.id+"/record", "").Body; !strings.Contains(got, `"journalExpired":true`) {
			t.Fatalf("the payout has not expired: %s", got)
		}
		p.exporting("pause")
		p.refund("10")
		time.Sleep(5 * time.Second)
		if !strings.Contains(p.Log(), "a refund cannot be recorded at its payout yet") {
			t.Fatal("the refund was recorded before the crash")
		}
		p.restart(t, syscall.SIGKILL)
		p.exporting("resume")
		if items := p.work(); len(items) > 0 {
			t.Errorf("work is left: %+v", items)
		}
		p.reportReturn("RT-1", "10", "exceeds the 10.00 USD that has moved")
		awaitMoney(t, p.scheme, "green 1000.00 (held 0.00), blue 0.00")
	})
}

func (p refunded) exporting(verb string) {
	p.t.Helper()
	response, err := http.Post("http://"+p.Addresses.Management+"/actuator/exporting/"+verb, "application/json", nil)
	if err != nil {
		p.t.Fatal(err)
	}
	if response.Body.Close(); response.StatusCode/100 != 2 {
		p.t.Fatalf("exporting does not %s: %s", verb, response.Status)
	}
}
