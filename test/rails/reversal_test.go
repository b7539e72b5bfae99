//go:build integration || slow

package rails

import (
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// book books the row with a description, and returns its break.
func (h *hub) book(text, flags string) string {
	id := h.breakOfRow(text)
	h.approveAction(h.request(append([]string{"break", "book", id, "--as"}, strings.Fields(flags)...)...), "DONE")
	time.Sleep(5 * time.Second) // the day is reconciled again
	return id
}

func (h *hub) reverse(id string) {
	h.approveAction(h.request("break", "reverse", id), "DONE")
	time.Sleep(5 * time.Second)
}

func TestAReversedBookingOfASignedDayIsInOneJournal(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		o, first := startBackOffice(t), currentDay()
		o.till.post("LOST0001", "Lost paybill", 7_00)
		o.Reconcile("greenbank", o.till.statement(), "--rail", "till")
		o.expectRefusal("it has no booking", "break", "reverse", o.breakOfRow("Lost paybill"))
		o.reverse(o.book("Lost paybill", "write-off"))
		topUp := o.book("Lost paybill", "transfer")
		o.bookAndSign()

		o.whileStopped(func() { time.Sleep(24 * time.Hour) })
		second := o.request("break", "reverse", topUp)
		o.reverse(topUp)
		o.approveAction(second, "FAILED")
		o.rebuildStore()
		credit := o.book("Lost paybill", "credit --account green-shop")
		o.expectRefusal("payhub payment refund "+o.find("LOST0001"), "break", "reverse", credit)
		o.Reconcile("greenbank", o.till.statement(), "--rail", "till")
		o.bookAndSign()

		o.expectBooks("green-1 1000.00, green-shop 7.00")
		got := o.ledger(first)
		for account, want := range map[string]int64{"1320": 7_00, "customers": -7_00, "provider-transfers": 0, "write-offs": 0} {
			if got[account] != want {
				t.Errorf("the journals add %d to the account %s, want %d", got[account], account, want)
			}
		}
	})
}
