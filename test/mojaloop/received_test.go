//go:build integration || slow

package mojaloop

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// shown is a payment as operators see it.
type shown struct {
	TransactionID      string
	ProcessInstanceKey string
	State              string
	TenantID           string
	PayeeTenantID      string
	Payer, Payee       string
	EndedAt            int64
}

// list asks for payments by a filter.
func (s *scheme) list(t *testing.T, name, value string) (found []shown) {
	t.Helper()
	var page struct{ Items []shown }
	a := s.Ask(http.MethodGet, "/api/v1/transfers?"+name+"="+url.QueryEscape(value), "")
	a.JSON(t, &page)
	return page.Items
}

// awaitMetric waits until payhub's metrics have a line.
func (s *scheme) awaitMetric(t *testing.T, line string) {
	t.Helper()
	for range 300 {
		if strings.Contains(s.Manage("/metrics").Body, "\n"+line+"\n") {
			return
		}
		sleep()
	}
	t.Errorf("the metrics never have %s", line)
}

// "My customer was sent money": operators find a transfer of the scheme by whatever they have in hand, see that nobody knows whether it
// is credited, and decide.
func TestOperatorsFindWhatTheSchemeBrings(t *testing.T) {
	hubtest.Test(t, testOperatorsFindWhatTheSchemeBrings)
}

func testOperatorsFindWhatTheSchemeBrings(t *testing.T) {
	s := newScheme(t, nil, nil)
	s.Ask(http.MethodPost, "/sim/faults", `{"kind":"answer-lost-after-commit","target":"bluebank/credit","count":1}`)
	s.Ask(http.MethodPost, "/sim/faults", `{"kind":"error-5xx","target":"bluebank/status","share":1}`)
	id := s.payFromOutside(t, "10m")
	time.Sleep(30 * time.Second) // the credit's deadline
	s.awaitShown(t, id, "IN_DOUBT")
	s.awaitMetric(t, `payhub_payments_accepted_total{tenant="bluebank"} 1`)
	s.awaitMetric(t, `payhub_payments_open{state="IN_DOUBT",tenant="bluebank"} 1`)
	if a := s.Ask(http.MethodPost, "/api/v1/transfers/"+id+"/decide", `{"decision":"done","reason":"seen in the books"}`, "Content-Type: application/json", "X-Operator: grace"); a.Status != http.StatusOK {
		t.Fatalf("%d %s", a.Status, a.Body)
	}
	s.awaitShown(t, id, "COMMITTED")
	s.awaitMetric(t, `payhub_payment_duration_seconds_count{state="COMMITTED",tenant="bluebank"} 1`)
	awaitMoney(t, s, credited)
	for _, by := range [][2]string{
		{"reference", id}, {"payer", outsider}, {"payee", dev.Payee}, {"amount", "10.50"}, {"payeeTenant", dev.PayeeBank}, {"state", "COMMITTED"},
	} {
		found := s.list(t, by[0], by[1])
		if len(found) != 1 || found[0].TransactionID != id || found[0].TenantID != "" || found[0].PayeeTenantID != dev.PayeeBank ||
			found[0].Payer != "MSISDN:"+outsider || found[0].Payee != "MSISDN:"+dev.Payee {
			t.Errorf("%s=%s finds %+v", by[0], by[1], found)
		}
	}
	for _, text := range []string{id[:8], outsider, "10.5 USD"} {
		if a := s.Ask(http.MethodGet, "/api/v1/search?q="+url.QueryEscape(text), ""); !strings.Contains(a.Body, id) {
			t.Errorf("a search for %q finds %s", text, a.Body)
		}
	}
}

// With both institutions at one payhub, each has its own side of the payment, and operators can look at either.
func TestBothSidesOfAPaymentAreSeen(t *testing.T) { hubtest.Test(t, testBothSidesOfAPaymentAreSeen) }

func testBothSidesOfAPaymentAreSeen(t *testing.T) {
	s := newScheme(t, nil, nil)
	id := s.Begin("both", dev.TransferBody("10.50", "USD"))
	s.AwaitEnd(id)
	var sides []shown
	for range 300 {
		if sides = s.list(t, "reference", id); len(sides) == 2 && sides[0].EndedAt > 0 && sides[1].EndedAt > 0 {
			break
		}
		sleep()
	}
	for _, side := range sides {
		var got shown
		if s.Ask(http.MethodGet, "/api/v1/transfers/"+side.ProcessInstanceKey, "").JSON(t, &got); got != side || got.State != "COMMITTED" {
			t.Errorf("%+v is shown as %+v", side, got)
		}
	}
	var payer shown
	if s.Ask(http.MethodGet, "/api/v1/transfers/"+id, "").JSON(t, &payer); len(sides) != 2 || payer.TenantID != dev.PayerBank {
		t.Errorf("%+v is shown, of %+v", payer, sides)
	}
}
