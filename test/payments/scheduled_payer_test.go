//go:build integration || slow

package payments_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// dollarFrom returns the fields of an order of /v1. The payer is written as TYPE:ID.
func dollarFrom(payer string) string {
	kind, id, _ := strings.Cut(payer, ":")
	return fmt.Sprintf(`"from":{"type":%q,"id":%q},"to":{"type":"MSISDN","id":%q},"amount":"1.00","currency":"USD"`, kind, id, dev.Payee)
}

// createAt posts to a collection of /v1, and returns the path of the object.
func createAt(t *testing.T, p *dev.Process, collection, key, body string) string {
	t.Helper()
	a := p.Ask(http.MethodPost, collection, body,
		"Platform-TenantId: "+dev.PayerBank, "Content-Type: application/json", "Idempotency-Key: "+key)
	if a.Status/100 != 2 {
		t.Fatalf("%s: %d %s", collection, a.Status, a.Body)
	}
	var created struct{ ID string }
	a.JSON(t, &created)
	return collection + "/" + created.ID
}

func expectAt(t *testing.T, p *dev.Process, path, want string) {
	t.Helper()
	if got := p.Ask(http.MethodGet, path, "", "Platform-TenantId: "+dev.PayerBank).Body; !strings.Contains(got, want) {
		t.Errorf("%s lacks %s: %s", path, want, got)
	}
}

// scheduleBoth schedules a payment and a batch of a dollar each.
func scheduleBoth(t *testing.T, p *dev.Process, payer string, due time.Time) (payment, batch string) {
	t.Helper()
	order, at := dollarFrom(payer), due.Format(time.RFC3339)
	payment = createAt(t, p, "/v1/payments", payer, fmt.Sprintf(`{%s,"executeAt":%q}`, order, at))
	batch = createAt(t, p, "/v1/batches", payer, fmt.Sprintf(`{"payments":[{%s}],"executeAt":%q}`, order, at))
	return payment, batch
}

// openPayer opens an account with ten dollars.
func openPayer(t *testing.T, p *dev.Process, account, number string) {
	t.Helper()
	run, common := shell(t, p), account+" --tenant greenbank --currency USD --reason new"
	run("account open "+common+" --holder Ada --alias MSISDN:"+number+" --alias ACCOUNT_ID:"+account, 0, "DONE")
	run("account fund "+common+" --amount 10.00 --reference "+account, 0, "DONE")
}

func TestThePayerOfAScheduledOrder(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "")
		// A number with a plus sign leads to the account without one, until an account has it exactly.
		const movedNumber = "+" + dev.Payer
		isPaid := map[string]bool{
			"ACCOUNT_ID:by-id":      true,
			"MSISDN:27710100002":    false,
			"MSISDN:" + movedNumber: true,
			"ACCOUNT_ID:never":      false,
			"MSISDN:27700000404":    false,
		}
		due, want := time.Now().Add(15*time.Second), map[string]string{}
		for payer, paid := range isPaid {
			payment, batch := scheduleBoth(t, p, payer, due)
			want[payment], want[batch] = "PARTY_NOT_FOUND", `"aborted":1,`
			if paid {
				want[payment], want[batch] = `"state":"COMMITTED"`, `"committed":1,`
			}
		}
		time.Sleep(2 * time.Second)
		openPayer(t, p, "by-id", "27710100001")
		openPayer(t, p, "by-number", "27710100002")
		openPayer(t, p, "stranger", movedNumber)
		createAt(t, p, "/v1/payments", "stranger", "{"+dollarFrom("MSISDN:"+movedNumber)+"}")

		time.Sleep(time.Until(due) + 5*time.Second)
		for path, part := range want {
			expectAt(t, p, path, part)
		}
		run := shell(t, p)
		run("account list --tenant greenbank", 0, "by-id Ada OPEN 8.00")
		run("account list --tenant greenbank", 0, "stranger Ada OPEN 9.00")
		p.CheckBooks()
	})
}

// The backup has both orders, and lacks the response of the account system.
func TestABoundPayerSurvivesARestore(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		d := &disaster{t: t, backups: t.TempDir()}
		p := dev.Start(t, "", "--backup.store", d.backups)
		setFaults(t, p, dev.Fault{Kind: "stall", Target: "greenbank/lookup-party", Share: 1, Delay: "3s"})
		due := time.Now().Add(20 * time.Second)
		payment, batch := scheduleBoth(t, p, "MSISDN:+"+dev.Payer, due)
		d.backUp(p)
		time.Sleep(8 * time.Second)
		openPayer(t, p, "stranger", "+"+dev.Payer)

		p = d.restore(p)
		time.Sleep(time.Until(due))
		d.recover(p, 0)
		time.Sleep(time.Minute)
		expectAt(t, p, payment, `"state":"COMMITTED"`)
		expectAt(t, p, batch, `"committed":1,`)
		shell(t, p)("account list --tenant greenbank", 0, "stranger Ada OPEN 10.00")
	})
}

func TestAScheduledPaymentDoesNotPayTheNextHolderOfANumber(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "")
		const movedNumber, laterNumber = "+27710100001", "27710100002"
		openPayer(t, p, "first", movedNumber[1:])
		due, want := time.Now().Add(15*time.Second), map[string]string{}
		for number, part := range map[string]string{movedNumber: "PARTY_CHANGED", laterNumber: `"state":"COMMITTED"`} {
			order := strings.Replace(dollarFrom("MSISDN:"+dev.Payer), dev.Payee, number+`","institution":"greenbank`, 1)
			want[createAt(t, p, "/v1/payments", number, fmt.Sprintf(`{%s,"executeAt":%q}`, order, due.Format(time.RFC3339)))] = part
		}
		time.Sleep(2 * time.Second)
		openPayer(t, p, "stranger", movedNumber)
		openPayer(t, p, "newcomer", laterNumber)

		time.Sleep(time.Until(due) + 5*time.Second)
		for path, part := range want {
			expectAt(t, p, path, part)
		}
		shell(t, p)("account list --tenant greenbank", 0, "stranger Ada OPEN 10.00")
	})
}
