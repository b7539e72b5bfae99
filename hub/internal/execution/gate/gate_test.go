package gate_test

import (
	"context"
	"fmt"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/execution/gate"
)

const slots = 4

type fixture struct {
	*gate.Gate
	t *testing.T
}

func withGate(t *testing.T, name string, test func(t *testing.T, g fixture)) {
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			test(t, fixture{gate.New(slots, time.Now, slog.New(slog.DiscardHandler)), t})
		})
	})
}

func kes(minor int64) money.Amount { return money.Amount{Minor: minor, Currency: "KES"} }

func payout(id string) gate.Call {
	return gate.Call{Payment: id, Ticket: id, Lane: "payout", Kind: "payout", Effect: gate.Begin, Accepted: time.Now(), Amount: kes(100)}
}

func query(id string) gate.Call { return gate.Call{Payment: id, Ticket: id, Lane: "query"} }

func (g fixture) call(c gate.Call, response gate.Response) {
	c.Invited = true
	slot, _ := g.Enter(g.t.Context(), c)
	slot.Leave(response, "HTTP 503")
}

func (g fixture) admits(c gate.Call) bool {
	slot, wait := g.Enter(g.t.Context(), c)
	slot.Cancel()
	return wait == nil
}

// fill takes every slot for payouts that is free.
func (g fixture) fill() (taken []*gate.Slot) {
	for {
		c := payout(fmt.Sprint("filler", len(taken)))
		c.NoLinger = true
		slot, wait := g.Enter(g.t.Context(), c)
		if wait != nil {
			return taken
		}
		taken = append(taken, slot)
	}
}

func (g fixture) bringDown() {
	for range 3 {
		g.call(payout("a"), gate.Unavailable)
	}
}

func TestWhatMakesAPlaceDown(t *testing.T) {
	type event struct {
		call     gate.Call
		response gate.Response
	}
	failed := func(id string) event { return event{payout(id), gate.Failed} }
	refused, throttled := event{payout("a"), gate.Unavailable}, event{payout("a"), gate.Throttled}
	for _, c := range []struct {
		name   string
		events []event
		down   bool
	}{
		{"three payments fail", []event{failed("a"), failed("b"), failed("c")}, true},
		{"one payment fails three times", []event{failed("a"), failed("a"), failed("a")}, false},
		{"three connections are refused", []event{refused, refused, refused}, true},
		{"three rate limits", []event{throttled, throttled, throttled}, false},
		{"a send succeeds between", []event{refused, refused, {payout("b"), gate.Responded}, refused}, false},
		{"only a query succeeds between", []event{refused, refused, {query("b"), gate.Responded}, refused}, true},
	} {
		withGate(t, c.name, func(t *testing.T, g fixture) {
			for _, e := range c.events {
				g.call(e.call, e.response)
			}
			if g.Down() != c.down {
				t.Errorf("the status is %+v", g.Status())
			}
		})
	}
}

func TestAnOutage(t *testing.T) {
	withGate(t, "a read ends it, and the pace then doubles", func(t *testing.T, g fixture) {
		upAt := time.Now().Add(time.Minute)
		go g.Watch(t.Context(), func(context.Context) gate.Response {
			if time.Now().Before(upAt) {
				return gate.Unavailable
			}
			return gate.Responded
		})
		g.bringDown()
		time.Sleep(50 * time.Second)
		if g.admits(payout("b")) || !g.Refuses(payout("b")) {
			t.Error("a payout is risked although the reads fail")
		}
		time.Sleep(15 * time.Second)
		for _, want := range []int{1, 2, 4, 4} {
			taken := g.fill()
			if len(taken) != want {
				t.Errorf("%d payouts run at once, want %d", len(taken), want)
			}
			for _, slot := range taken {
				slot.Leave(gate.Responded, "")
			}
		}
	})
	withGate(t, "operators see it until a send succeeds", func(t *testing.T, g fixture) {
		g.bringDown()
		time.Sleep(time.Minute)
		g.call(query("a"), gate.Responded)
		if s := g.Status(); s.State != gate.StateDown || !g.admits(payout("b")) {
			t.Errorf("after a query the status is %+v", s)
		}
		g.call(payout("b"), gate.Responded)
		if s := g.Status(); s.State != gate.StateUp {
			t.Errorf("after a payout the status is %+v", s)
		}
	})
	withGate(t, "without a read, one payment at a time is the probe", func(t *testing.T, g fixture) {
		g.bringDown()
		time.Sleep(time.Minute)
		if first, second := g.Refuses(payout("b")), g.Refuses(payout("b")); first || !second {
			t.Errorf("two new payments are refused: %t, %t", first, second)
		}
		if taken := g.fill(); len(taken) != 1 {
			t.Errorf("%d payouts are sent", len(taken))
		}
	})
}

func TestTheQueue(t *testing.T) {
	withGate(t, "a completion does not wait behind new work", func(t *testing.T, g fixture) {
		g.fill()
		if !g.admits(gate.Call{Lane: "book", Effect: gate.Repeat}) {
			t.Error("it waits")
		}
	})
	withGate(t, "a batch row leaves the slot to a single payment", func(t *testing.T, g fixture) {
		row := payout("row")
		row.Yields = true
		taken := g.fill()
		_, wait := g.Enter(t.Context(), payout("single"))
		g.Remember(payout("single"), *wait)
		if s := g.Status(); s.Backlog != 1 || s.Oldest.TransactionID != "single" {
			t.Errorf("the status is %+v", s)
		}
		taken[0].Leave(gate.Responded, "")
		if got := fmt.Sprint(g.admits(row), g.admits(payout("single")), g.admits(row)); got != "false true true" {
			t.Errorf("the row, the single payment and the row again are admitted: %s", got)
		}
	})
	withGate(t, "the next rows at a slow place return soon, and one after another", func(t *testing.T, g fixture) {
		g.fill()
		time.Sleep(10 * time.Second)
		var waits []time.Duration
		for _, id := range []string{"a", "b", "c", "a", "b", "c"} {
			row := payout(id)
			row.Yields = true
			_, wait := g.Enter(t.Context(), row)
			g.Remember(row, *wait)
			waits = append(waits, wait.For)
		}
		if got := fmt.Sprint(waits); got != "[1s 2s 3s 1s 2s 3s]" {
			t.Errorf("they wait for %s", got)
		}
	})
	withGate(t, "a kept slot is for its ticket, until it lapses", func(t *testing.T, g fixture) {
		taken := g.fill()
		taken[0].Keep()
		taken[1].Keep()
		if g.admits(payout("other")) || !g.admits(payout("filler0")) {
			t.Error("the slot was not kept")
		}
		time.Sleep(time.Minute)
		if free := len(g.fill()); free != 2 {
			t.Errorf("%d slots are free", free)
		}
	})
	withGate(t, "a rate limit halves the pace", func(t *testing.T, g fixture) {
		for _, slot := range g.fill() {
			slot.Leave(gate.Throttled, "")
		}
		resting := len(g.fill())
		time.Sleep(time.Second)
		if after := len(g.fill()); resting != 0 || after != slots/2 {
			t.Errorf("%d payouts go at once, and %d after a second", resting, after)
		}
	})
}

func TestAShortageHoldsBackOnlyWhatItCovers(t *testing.T) {
	for _, c := range []struct {
		name, kind string
		from       money.Amount
		then       func(fixture)
		admitted   bool
	}{
		{"a larger payout did not fit", "payout", kes(101), func(fixture) {}, true},
		{"an equal payout did not fit", "payout", kes(100), func(fixture) {}, false},
		{"refunds lack a permission", "refund", money.Amount{}, func(fixture) {}, true},
		{"payouts lack a permission, whatever the float", "payout", money.Amount{}, func(g fixture) { g.SetFloat(kes(500)) }, false},
		{"a top-up", "payout", kes(50), func(g fixture) { g.SetFloat(kes(100)) }, true},
		{"too small a top-up", "payout", kes(50), func(g fixture) { g.SetFloat(kes(99)) }, false},
		{"a later payout is executed", "payout", kes(50), func(g fixture) { g.Executed("payout", kes(50), time.Now()) }, true},
		{"an operator resumes", "payout", kes(50), func(g fixture) { g.Resumed(time.Now()) }, true},
		{"a backoff", "payout", kes(50), func(fixture) { time.Sleep(time.Minute) }, true},
	} {
		withGate(t, c.name, func(t *testing.T, g fixture) {
			g.HoldBack(c.kind, c.from, time.Now(), "it is short")
			time.Sleep(time.Second)
			c.then(g)
			if got := g.admits(payout("a")); got != c.admitted {
				t.Errorf("a payout of 100 is admitted: %t", got)
			}
		})
	}
}

func TestBatchRowsYieldAContendedAccount(t *testing.T) {
	row := payout("row")
	row.Yields = true
	single := payout("single").OnAccounts("rent", "wages")
	for name, end := range map[string]func(fixture){
		"until the single payment has had its turn": func(g fixture) { g.call(single, gate.Responded) },
		"until it seems to have gone":               func(fixture) { time.Sleep(time.Minute) },
	} {
		withGate(t, name, func(t *testing.T, g fixture) {
			g.call(single, gate.Contended)
			if !g.admits(payout("other").OnAccounts("shop")) || !g.admits(row.OnAccounts("shop")) {
				t.Error("the calls of another account wait")
			}
			if g.admits(row.OnAccounts("wages")) {
				t.Error("a row of the account is admitted")
			}
			end(g)
			if !g.admits(row.OnAccounts("wages")) {
				t.Error("the row still waits")
			}
		})
	}
}
