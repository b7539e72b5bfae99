package mojaloop

import (
	"net/http"
	"strings"
	"syscall"
	"testing"

	"github.com/payhub/payhub/adapters/mojaloop/simhub"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

const (
	paid   = "green 989.50 (held 0.00), blue 10.50"
	unpaid = "green 1000.00 (held 0.00), blue 0.00"
	doubt  = "green 1000.00 (held 10.50), blue 10.50"
)

// Whatever the scheme does to one message, the payment ends as the scheme's own books say, and both ledgers say the same.
func TestOneMessageGoesWrong(t *testing.T) {
	put := func(resource string) simhub.Fault {
		return simhub.Fault{Method: http.MethodPut, Resource: resource, To: dev.PayerBank, Error: new(bool)}
	}
	with := func(f simhub.Fault, kind, delay string) *simhub.Fault {
		f.Kind, f.Delay = kind, delay
		return &f
	}
	post := func(resource string) simhub.Fault {
		return simhub.Fault{Method: http.MethodPost, Resource: resource, To: dev.PayeeBank}
	}
	sent := func(method, resource, from string) simhub.Fault {
		return simhub.Fault{Method: method, Resource: resource, From: from}
	}
	for _, c := range []struct {
		name    string
		reserve bool
		fault   *simhub.Fault
	}{
		{"nothing", false, nil},
		{"nothing, and the payee reserves first", true, nil},
		{"the party's answer is lost", false, with(put("parties"), simhub.Lost, "")},
		{"the party's answer comes twice", false, with(put("parties"), simhub.Double, "")},
		{"the quote is lost on its way to the payee", false, with(post("quotes"), simhub.Lost, "")},
		{"the quote is lost on its way back", false, with(put("quotes"), simhub.Lost, "")},
		{"the quote comes twice to the payee", false, with(post("quotes"), simhub.Double, "")},
		{"the quote comes with a wrong signature", false, with(put("quotes"), simhub.WrongSignature, "")},
		{"the transfer comes twice to the payee", false, with(post("transfers"), simhub.Double, "")},
		{"the transfer's answer is lost", false, with(put("transfers"), simhub.Lost, "")},
		{"the transfer's answer comes twice", false, with(put("transfers"), simhub.Double, "100ms")},
		{"the transfer's answer comes late", false, with(put("transfers"), simhub.Late, "2s")},
		{"the transfer's answer has a wrong fulfilment", false, with(put("transfers"), simhub.WrongFulfilment, "")},
		{"the payer's transfer is not answered by the hub", false, with(sent(http.MethodPost, "transfers", dev.PayerBank), simhub.Unanswered, "")},
		{"the payee's answer is not answered by the hub", false, with(sent(http.MethodPut, "transfers", dev.PayeeBank), simhub.Unanswered, "")},
		{"the hub is not available for the payee's answer", false, with(sent(http.MethodPut, "transfers", dev.PayeeBank), simhub.Unavailable, "")},
	} {
		hubtest.Run(t, c.name, func(t *testing.T) {
			s := newSchemeWithoutLegs(t, map[string]any{"reserve": c.reserve})
			if c.fault != nil {
				s.fault(t, *c.fault)
			}
			id := s.Begin("one", dev.TransferBody("10.50", "USD"))
			if end, states := s.AwaitEnd(id); end.TransferState != "COMMITTED" {
				t.Errorf("went %v and ended %+v, want COMMITTED", states, end.ErrorInformation)
			}
			awaitMoney(t, s, paid)
			s.CheckBooks()
			if c.fault != nil && s.hub.Faults().List()[0].Hit == 0 {
				t.Error("the fault hit nothing")
			}
		})
	}
}

// One wrong fulfilment is mended by asking the scheme. While every answer has one, the payment is in doubt and its money held.
func TestAWrongFulfilmentIsNeverSuccess(t *testing.T) {
	hubtest.Test(t, testAWrongFulfilmentIsNeverSuccess)
}

func testAWrongFulfilmentIsNeverSuccess(t *testing.T) {
	s := newSchemeWithoutLegs(t, nil)
	s.fault(t, simhub.Fault{Kind: simhub.WrongFulfilment, To: dev.PayerBank, Share: 1})
	id := s.Begin("wrong", dev.TransferBody("10.50", "USD"))
	now, states := s.Await(id, func(now dev.Transfer) bool {
		askedAgain := s.hub.Faults().List()[0].Hit >= 2
		return now.CompletedTimestamp != nil || askedAgain && now.ErrorInformation != nil
	})
	if now.TransferState != "RESERVED" {
		t.Errorf("went %v with %+v, want RESERVED", states, now.ErrorInformation)
	}
	awaitMoney(t, s, doubt)
}

// awaitMoney waits until both ledgers say so: a payee that reserved credits after the payer knows.
func awaitMoney(t *testing.T, s *scheme, want string) {
	t.Helper()
	for range 100 {
		if s.Money() == want {
			return
		}
		sleep()
	}
	t.Errorf("the money is: %s, want %s", s.Money(), want)
}

// A payer whose customer is unknown to the scheme, or whose payee's ledger refuses, gets nothing taken.
func TestRefusedPaymentsTakeNothing(t *testing.T) { hubtest.Test(t, testRefusedPaymentsTakeNothing) }

func testRefusedPaymentsTakeNothing(t *testing.T) {
	s := newSchemeWithoutLegs(t, nil)
	body := strings.Replace(dev.TransferBody("10.50", "USD"), dev.Payee, "27999999999", 1)
	if end, _ := s.AwaitEnd(s.Begin("nobody", body)); end.TransferState != "ABORTED" || end.Code() != "PayeeNotFound" {
		t.Errorf("a payment to nobody ends %+v %+v", end, end.ErrorInformation)
	}
	if end, _ := s.AwaitEnd(s.Begin("too much", dev.TransferBody("1000.01", "USD"))); end.TransferState != "ABORTED" || end.Code() != "PayerInsufficientBalance" {
		t.Errorf("a payment of too much ends %+v %+v", end, end.ErrorInformation)
	}
	if s.Money() != unpaid {
		t.Errorf("the money is: %s", s.Money())
	}
}

// A hub that is killed while a payment is on its way finishes it when it is back: nothing of it was in memory alone.
func TestKilledInTheMiddle(t *testing.T) { hubtest.Test(t, testKilledInTheMiddle) }

func testKilledInTheMiddle(t *testing.T) {
	s := newSchemeWithoutLegs(t, nil)
	s.fault(t, simhub.Fault{Kind: simhub.Late, Delay: "1s", Method: http.MethodPut, Resource: "transfers", To: dev.PayerBank})
	id := s.Begin("killed", dev.TransferBody("10.50", "USD"))
	awaitMoney(t, s, doubt) // the payee is credited, and the payer has not heard of it
	s.restart(t, syscall.SIGKILL)
	if end, states := s.AwaitEnd(id); end.TransferState != "COMMITTED" {
		t.Errorf("went %v and ended %+v", states, end)
	}
	awaitMoney(t, s, paid)
	s.CheckBooks()
}
