package payments_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// legsOf returns a payment's state and legs in one line, once it is final.
func legsOf(t *testing.T, p *dev.Process, id string) string {
	t.Helper()
	var shown struct {
		dev.Transfer
		Legs []struct {
			ID, State string
			Amount    struct{ Amount string }
		}
	}
	p.Ask(http.MethodGet, "/channel/transfer/"+id, "", "Platform-TenantId: "+dev.PayerBank, "Prefer: wait=8").JSON(t, &shown)
	text := strings.TrimSpace(shown.TransferState + " " + shown.Code())
	for _, l := range shown.Legs {
		text += fmt.Sprintf(", %s %s %s", l.ID, l.Amount.Amount, l.State)
	}
	return text
}

const paidLegs = "COMMITTED, payer 10.50 done, payee 10.50 done"

func openAccount(t *testing.T, p *dev.Process, account, tenant, currency string) {
	t.Helper()
	args := fmt.Sprintf("account open %s --tenant %s --holder Holder --currency %s --alias ACCOUNT_ID:%[1]s --reason test",
		account, tenant, currency)
	if code, out, errs := p.Command(strings.Fields(args)...); code != 0 {
		t.Fatal(out, errs)
	}
}

func toAccount(account, tenant, amount string) string {
	return strings.Replace(dev.TransferBody(amount, "USD"), fmt.Sprintf(`"MSISDN","partyIdentifier":%q`, dev.Payee),
		fmt.Sprintf(`"ACCOUNT_ID","partyIdentifier":%q,"fspId":%q`, account, tenant), 1)
}

func TestAPaymentKeepsItsBudget(t *testing.T) {
	for _, c := range []struct {
		name   string
		flags  func(*testing.T) []string
		inside bool
		budget dev.Budget
	}{
		{"two ledgers", func(*testing.T) []string { return nil }, false, dev.Budget{Commands: 5, Records: 70}},
		{"two Fineract tenants", onFineract, false, dev.Budget{Commands: 5, Records: 70}},
		{"one ledger", func(*testing.T) []string { return nil }, true, dev.Budget{Commands: 3, Records: 55}},
	} {
		hubtest.Run(t, c.name, func(t *testing.T) {
			export, body := t.TempDir(), dev.TransferBody("10.50", "USD")
			p := dev.Start(t, "", slices.Concat(c.flags(t), dev.ExportTo(export))...)
			if c.inside {
				openAccount(t, p, "other", dev.PayerBank, "USD")
				body = toAccount("other", dev.PayerBank, "10.50")
			}
			p.ExpectBudget(export, c.budget, func(n int) int {
				if got := legsOf(t, p, p.Begin(fmt.Sprint(n), body)); got != paidLegs {
					t.Errorf("the payment is %s", got)
				}
				return 1
			})
		})
	}
}

// Every fault at every operation leaves the payment made once, on both kinds of account system.
func TestLegsAreExecutedOnceUnderFaults(t *testing.T) {
	for name, flags := range map[string]func(*testing.T) []string{"ledger": func(*testing.T) []string { return nil }, "Fineract": onFineract} {
		hubtest.Run(t, name, func(t *testing.T) {
			p := dev.Start(t, "", flags(t)...)
			paid := 0
			for _, target := range []string{"greenbank/hold", "bluebank/credit", "greenbank/book"} {
				for _, kind := range []string{"answer-lost-after-commit", "error-5xx", "stall", "wrong-id", "duplicate-answer"} {
					faults := []dev.Fault{
						{Kind: kind, Target: target, Count: 2}, {Kind: "error-5xx", Target: strings.Split(target, "/")[0] + "/status", Count: 1},
					}
					if kind == "stall" {
						faults[0].Delay = "15s"
					}
					setFaults(t, p, faults...)
					if end, _ := p.AwaitEnd(p.Begin(kind+target, dev.TransferBody("10.00", "USD"))); end.TransferState != "COMMITTED" {
						t.Errorf("%s at %s: the payment is %s (%s)", kind, target, end.TransferState, end.Code())
					}
					paid++
				}
			}
			setFaults(t, p)
			// The payer had 1,000.00, so exactly the rest can still be paid.
			rest := fmt.Sprintf("%d.00", 1000-10*paid)
			if end, _ := p.AwaitEnd(p.Begin("rest", dev.TransferBody(rest, "USD"))); end.TransferState != "COMMITTED" {
				t.Errorf("a payment was debited twice, or its hold remains: the rest is %s", end.Code())
			}
			if end, _ := p.AwaitEnd(p.Begin("more", dev.TransferBody("0.01", "USD"))); end.Code() != "PayerInsufficientBalance" {
				t.Errorf("a payment was not debited: one more cent is %s", end.TransferState)
			}
			if name == "ledger" {
				expectMoney(t, p, "green 0.00 (held 0.00), blue 1000.00")
			}
		})
	}
}

func TestAChargeOfTheAccountSystemIsAPairOfLegs(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "", onFineractCharging(t, 25)...)
		want := paidLegs + ", payer-charge 0.25 done, payer-income 0.25 done"
		if got := legsOf(t, p, p.Begin("charged", dev.TransferBody("10.50", "USD"))); got != want {
			t.Errorf("the payment is %s, want %s", got, want)
		}
	})
}

func TestAnUnknownCreditIsInDoubtAndOutlivesItsFlow(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startLegs(t, "", "")
		setFaults(t, h.Process,
			dev.Fault{Kind: "answer-lost-after-commit", Target: "bluebank/credit", Share: 1},
			dev.Fault{Kind: "error-5xx", Target: "bluebank/status", Share: 1})
		id := h.Begin("unknown", dev.TransferBody("10.50", "USD"))
		h.Await(id, func(shown dev.Transfer) bool { return shown.Code() == "IN_DOUBT" })
		h.cancel(id)
		time.Sleep(5 * time.Minute)
		if got := legsOf(t, h.Process, id); got != "RESERVED IN_DOUBT, payer 10.50 held, payee 10.50 open" {
			t.Errorf("after the cancellation the payment is %s", got)
		}
		setFaults(t, h.Process)
		time.Sleep(time.Minute)
		if got := legsOf(t, h.Process, id); got != paidLegs {
			t.Errorf("once the account system responds the payment is %s", got)
		}
		expectMoney(t, h.Process, "green 989.50 (held 0.00), blue 10.50")
	})
}
