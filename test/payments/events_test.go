//go:build integration || slow

package payments_test

import (
	"fmt"
	"net/http"
	"slices"
	"syscall"
	"testing"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

type feedEvent struct {
	ID, Type string
	Data     struct{ ID, Kind, State string }
}

// awaitEvents reads a tenant's feed until it has some events of a payment, and returns their types.
func awaitEvents(t *testing.T, p *dev.Process, tenant, payment, last string) (types []string) {
	t.Helper()
	cursor := ""
	testkit.Succeeds(t, "the feed has "+last, func() error {
		var page struct {
			Items []feedEvent
			Next  string
		}
		p.Ask(http.MethodGet, "/v1/events?limit=2&after="+cursor, "", "Platform-TenantId: "+tenant).JSON(t, &page)
		for _, e := range page.Items {
			if e.Data.ID == payment {
				types = append(types, e.Type)
			}
		}
		if cursor = page.Next; !slices.Contains(types, last) {
			return fmt.Errorf("it has %v", types)
		}
		return nil
	})
	return types
}

func TestTheFeedHasEachStateForBothSides(t *testing.T) {
	starts := map[string]func(testing.TB, string, ...string) *dev.Process{"with legs": dev.Start, "without legs": dev.StartWithoutLegs}
	for name, start := range starts {
		hubtest.Run(t, name, func(t *testing.T) {
			p := start(t, "")
			paid, rejected := p.Begin("paid", dev.TransferBody("10.50", "USD")), p.Begin("rejected", dev.TransferBody("5000.00", "USD"))
			p.AwaitEnd(paid)
			p.AwaitEnd(rejected)
			p = p.Again(syscall.SIGKILL)
			for _, c := range []struct {
				tenant, payment string
				want            []string
			}{
				{dev.PayerBank, paid, []string{"payment.received", "payment.reserved", "payment.committed"}},
				{dev.PayeeBank, paid, []string{"payment.received", "payment.reserved", "payment.committed"}},
				{dev.PayerBank, rejected, []string{"payment.received", "payment.aborted"}},
			} {
				if got := awaitEvents(t, p, c.tenant, c.payment, c.want[len(c.want)-1]); !slices.Equal(got, c.want) {
					t.Errorf("%s gets %v, want %v", c.tenant, got, c.want)
				}
			}
		})
	}
}

func TestARefundIsReceivedOnce(t *testing.T) {
	starts := map[string]func(testing.TB, string, ...string) *dev.Process{"with legs": dev.Start, "without legs": dev.StartWithoutLegs}
	for name, start := range starts {
		hubtest.Run(t, name, func(t *testing.T) {
			p := start(t, "")
			paid := p.Begin("paid", dev.TransferBody("10.50", "USD"))
			p.AwaitEnd(paid)
			var refund struct{ TransactionID string }
			p.Ask(http.MethodPost, "/channel/transfer/"+paid+"/refund", "{}",
				"Content-Type: application/json", "Platform-TenantId: "+dev.PayeeBank, "X-CorrelationID: refund").JSON(t, &refund)
			want := []string{"payment.received", "payment.reserved", "payment.committed"}
			if got := awaitEvents(t, p, dev.PayeeBank, refund.TransactionID, "payment.committed"); !slices.Equal(got, want) {
				t.Errorf("the refund has the events %v, want %v", got, want)
			}
		})
	}
}

func TestACursorOfAnotherLogIsGone(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		var page struct{ Next string }
		for _, want := range []int{http.StatusOK, http.StatusGone} {
			p := dev.Start(t, "")
			awaitEvents(t, p, dev.PayerBank, p.Begin("paid", dev.TransferBody("1.00", "USD")), "payment.committed")
			a := p.Ask(http.MethodGet, "/v1/events?after="+page.Next, "", "Platform-TenantId: "+dev.PayerBank)
			if a.Status != want {
				t.Fatalf("got %d %s, want %d", a.Status, a.Body, want)
			}
			if want == http.StatusOK {
				a.JSON(t, &page)
			}
			p.End(syscall.SIGTERM)
		}
	})
}

func TestAPayerLearnsOfARequestFromTheFeed(t *testing.T) {
	const request = `{"from":{"type":"MSISDN","id":"` + dev.Payer + `","institution":"greenbank"},
		"to":{"type":"MSISDN","id":"` + dev.Payee + `"},"amount":"1.00","currency":"USD"}`
	hubtest.Test(t, func(t *testing.T) {
		payee := &merchant{Process: dev.Start(t, ""), t: t}
		for decision, last := range map[string]string{"cancel": "payment.aborted", "confirm": "payment.committed"} {
			var created struct{ ID string }
			payee.call("POST /v1/payments", decision, request, http.StatusCreated, &created)
			awaitEvents(t, payee.Process, dev.PayerBank, created.ID, "payment.updated")
			payee.Ask(http.MethodPost, "/v1/payments/"+created.ID+"/"+decision, "", "Platform-TenantId: "+dev.PayerBank)
			if got := awaitEvents(t, payee.Process, dev.PayeeBank, created.ID, last); slices.Contains(got[1:], "payment.received") {
				t.Errorf("the request is received twice: %v", got)
			}
		}
	})
}
