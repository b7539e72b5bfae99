//go:build integration || slow

package simhub

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
)

// Each kind of fault, put where it hurts, and what becomes of a payment of 10 USD.
func TestEveryFault(t *testing.T) {
	yes, no := true, false
	for _, c := range []struct {
		name            string
		fault           Fault
		reserve         bool
		state           string
		hub             string // state of the transfer; "" is none
		payer, held, in int64  // accounts, in minor units
		asked           int
		trace           []string
	}{
		{"the look-up is never answered", Fault{Kind: Lost, Method: "PUT", Resource: "parties"}, false, PaymentFailed, "", 100000, 0, 0, 0, nil},
		{"the terms come too late", Fault{Kind: Late, Method: "PUT", Resource: "quotes", Delay: "11s"}, false, PaymentFailed, "", 100000, 0, 0, 0, nil},
		{"the terms come late", Fault{Kind: Late, Method: "PUT", Resource: "quotes", Delay: "9s"}, false, PaymentCommitted, "COMMITTED", 99000, 0, 1000, 0, nil},
		{"the transfer comes twice", Fault{Kind: Double, Method: "POST", Resource: "transfers", Delay: "1s"}, false, PaymentCommitted, "COMMITTED", 99000, 0, 1000, 0, nil},
		{"the transfer never comes", Fault{Kind: Lost, Method: "POST", Resource: "transfers"}, false, PaymentFailed, "ABORTED", 100000, 0, 0, 0, nil},
		{"the fulfilment comes twice", Fault{Kind: Double, Method: "PUT", Resource: "transfers", To: "greenpeer"}, false, PaymentCommitted, "COMMITTED", 99000, 0, 1000, 0, nil},
		{"the fulfilment never comes", Fault{Kind: Lost, Method: "PUT", Resource: "transfers", To: "greenpeer"}, false, PaymentCommitted, "COMMITTED", 99000, 0, 1000, 1, nil},
		{"a wrong fulfilment comes", Fault{Kind: WrongFulfilment, To: "greenpeer"}, false, PaymentCommitted, "COMMITTED", 99000, 0, 1000, 1, nil},
		{
			"a wrong signature comes",
			Fault{Kind: WrongSignature, Method: "PUT", Resource: "transfers", To: "greenpeer"},
			false, PaymentCommitted, "COMMITTED", 99000, 0, 1000, 1,
			[]string{"delivered", fspiop.CodeInvalidSignature},
		},
		{
			"an error contradicts the end",
			Fault{Kind: Contradictory, Method: "PUT", Resource: "transfers", Error: &no, To: "greenpeer", Delay: "1s"},
			false, PaymentCommitted, "COMMITTED", 99000, 0, 1000, 0,
			[]string{"delivered", "switch>greenpeer", "/error"},
		},
		{"the hub says that it has expired", Fault{Kind: Expired, Delay: "10ms"}, false, PaymentFailed, "ABORTED", 100000, 0, 1000, 0, // a payee that books at once has booked
			[]string{"delivered", "switch>bluepeer", "/error"}},
		{
			"the hub says that it has expired, and the payee waited for it",
			Fault{Kind: Expired, Delay: "10ms"},
			true, PaymentFailed, "ABORTED", 100000, 0, 0, 0,
			[]string{"delivered", "switch>bluepeer", "PATCH"},
		},
		{"the notice never comes", Fault{Kind: Lost, Method: "PATCH"}, true, PaymentCommitted, "COMMITTED", 99000, 0, 1000, 0, nil}, // the payee asks again
		{"no notice ever comes", Fault{Kind: Lost, Method: "PATCH", Count: 9}, true, PaymentCommitted, "COMMITTED", 99000, 0, 0, 0, nil},
		{"the notice is contradicted", Fault{Kind: Contradictory, Method: "PATCH", Delay: "1s"}, true, PaymentCommitted, "COMMITTED", 99000, 0, 1000, 0, nil},
		{"only this amount", Fault{Kind: Lost, Method: "POST", Resource: "transfers", Amount: "13"}, false, PaymentCommitted, "COMMITTED", 99000, 0, 1000, 0, nil},
		{"only errors", Fault{Kind: Lost, Method: "PUT", Error: &yes}, false, PaymentCommitted, "COMMITTED", 99000, 0, 1000, 0, nil},
		{"nobody is told anything of it", Fault{Kind: Lost, Resource: "transfers", To: "greenpeer", Count: 9}, false, PaymentUnknown, "COMMITTED", 99000 - 0, 1000, 1000, 3, nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			b := blue()
			b.Reserve = c.reserve
			w := newWorld(t, Options{}, green(), b)
			if c.fault.Count == 0 {
				c.fault.Count = 1
			}
			if _, err := w.Faults().Add(c.fault); err != nil {
				t.Fatal(err)
			}
			id := w.pay("10")
			w.settle()
			p := w.payment(id)
			a, in := w.balance("greenpeer", "27710101999"), w.balance("bluepeer", "27713803912")
			if p.State != c.state || a.Balance != usd(c.payer) || a.Held != usd(c.held) || in.Balance != usd(c.in) || p.Asked != c.asked {
				t.Errorf("payment %s (asked %d), payer %s and %s held, payee %s\n%s", p.State, p.Asked, a.Balance, a.Held, in.Balance, w.dump())
			}
			if tr, _ := w.Transfer(id); tr.State != c.hub {
				t.Errorf("transfer %+v, want %q", tr, c.hub)
			}
			if c.trace != nil && w.saw(c.trace...) == 0 {
				t.Errorf("nothing with %v\n%s", c.trace, w.dump())
			}
		})
	}
}

func TestMessagesOvertakeEachOther(t *testing.T) {
	w := newWorld(t, Options{})
	if _, err := w.Faults().Add(Fault{Kind: Reordered, Method: "PUT", Resource: "quotes", Count: 1}); err != nil {
		t.Fatal(err)
	}
	first, second := w.pay("10"), w.pay("20")
	w.settle()
	if a, b := w.payment(first), w.payment(second); a.State != PaymentCommitted || b.State != PaymentCommitted {
		t.Fatalf("%+v %+v", a, b)
	}
	var order []string
	for _, e := range w.Trace().Events(0) {
		if e.What == "delivered" && e.Method == http.MethodPut && strings.HasPrefix(e.Path, "/quotes/") {
			order = append(order, strings.TrimPrefix(e.Path, "/quotes/"))
		}
	}
	if len(order) != 2 || order[0] != w.payment(second).QuoteID {
		t.Errorf("%v\n%s", order, w.dump())
	}
	w = newWorld(t, Options{})
	if _, err := w.Faults().Add(Fault{Kind: Reordered, Method: "PUT", Resource: "quotes", Count: 1, Delay: "3s"}); err != nil {
		t.Fatal(err)
	}
	id := w.pay("10") // nothing comes that could overtake
	w.settle()
	if p := w.payment(id); p.State != PaymentCommitted {
		t.Errorf("%+v\n%s", p, w.dump())
	}
}

func TestFaultsThatAreNone(t *testing.T) {
	plan := newPlan(1)
	for name, f := range map[string]Fault{
		"kind": {Kind: "sleepy", Count: 1}, "neither": {Kind: Lost}, "both": {Kind: Lost, Share: 0.5, Count: 1}, "share": {Kind: Lost, Share: 1.5},
		"delay": {Kind: Late, Count: 1, Delay: "soon"}, "resource": {Kind: Lost, Count: 1, Resource: "transfer"}, "method": {Kind: Lost, Count: 1, Method: "put"},
	} {
		if got, err := plan.Add(f); err == nil {
			t.Errorf("%s: %+v", name, got)
		}
	}
	if _, err := plan.Add(Fault{ID: "a", Kind: Lost, Count: 1}); err != nil {
		t.Fatal(err)
	}
	if _, err := plan.Add(Fault{ID: "a", Kind: Lost, Count: 1}); err == nil {
		t.Error("two faults with one id")
	}
	if err := plan.Replace([]Fault{{Kind: Lost, Count: 1}, {Kind: "x"}}); err == nil || len(plan.List()) != 1 {
		t.Errorf("a plan that is half wrong: %v, %v", err, plan.List())
	}
	if !plan.Remove("a") || plan.Remove("a") || len(plan.List()) != 0 {
		t.Error("a fault is not removed once")
	}
}

// chaos makes payments while everything goes wrong a little, and gives the trace.
func chaos(t testing.TB, seed uint64, payments int) *world {
	b := blue()
	b.Reserve = seed%2 == 0
	w := newWorld(t, Options{Seed: seed}, green(), b)
	for _, kind := range deliveryKinds {
		if _, err := w.Faults().Add(Fault{Kind: kind, Share: 0.04, Delay: "700ms"}); err != nil {
			t.Fatal(err)
		}
	}
	for i := range payments {
		w.pay(fmt.Sprintf("%d.%d5", i+1, i%10))
		w.until(time.Duration(i) * 150 * time.Millisecond)
	}
	w.settle()
	return w
}

func TestTheSameSeedGivesTheSameTrace(t *testing.T) {
	first, again, other := chaos(t, 7, 40), chaos(t, 7, 40), chaos(t, 8, 40)
	if a, b := first.dump(), again.dump(); a != b {
		t.Errorf("two traces of one seed:\n%s\n\n%s", a, b)
	}
	if first.dump() == other.dump() {
		t.Error("two seeds have one trace")
	}
	hits := 0
	for _, f := range first.Faults().List() {
		hits += f.Hit
	}
	t.Logf("%d events, %d faults", len(first.Trace().Events(0)), hits)
	if hits < 10 {
		t.Errorf("only %d faults", hits)
	}
}

// Whatever goes wrong: the scheme's books sum to zero, are those of its committed transfers, and nothing stays reserved; a payer never
// loses more than it paid and knows no end that the hub does not know.
func TestTheBooksHoldWhateverGoesWrong(t *testing.T) {
	transfers, hits := 0, 0
	rapid.Check(t, func(rt *rapid.T) {
		w := chaos(t, rapid.Uint64().Draw(rt, "seed"), rapid.IntRange(1, 12).Draw(rt, "payments"))
		committed := usd(0)
		for _, tr := range w.Transfers() {
			transfers++
			if !tr.final() {
				rt.Fatalf("transfer %+v has no end", tr)
			}
			if tr.State == fspiop.StateCommitted {
				committed, _ = committed.Add(tr.value)
			}
		}
		for _, f := range w.Faults().List() {
			hits += f.Hit
		}
		for _, p := range w.Positions() {
			want := committed
			if p.FSPID == "greenpeer" {
				want = committed.Neg()
			}
			if p.Net != want || p.Reserved.Minor != 0 {
				rt.Fatalf("%+v, committed %s", p, committed)
			}
		}
		a, paid, held := w.balance("greenpeer", "27710101999"), usd(0), usd(0)
		payments, _ := w.Payments("greenpeer")
		for _, p := range payments {
			tr, _ := w.Transfer(p.TransferID)
			switch {
			case p.State == PaymentCommitted:
				paid, _ = paid.Add(p.Held)
				if tr.State != fspiop.StateCommitted {
					rt.Fatalf("the payer believes in %s, the hub says %s", p.TransferID, tr.State)
				}
			case p.open():
				held, _ = held.Add(p.Held)
			}
		}
		if a.Held != held || a.Balance.Minor != 100000-paid.Minor-held.Minor {
			rt.Fatalf("payer has %s and %s held; it paid %s and does not know about %s", a.Balance, a.Held, paid, held)
		}
	})
	t.Logf("%d transfers, %d faults", transfers, hits)
}
