//go:build integration || slow

package payments_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func expectOutput(t *testing.T, p *dev.Process, command string, parts ...string) {
	t.Helper()
	_, out, errs := p.Command(strings.Fields(command)...)
	got := strings.Join(strings.Fields(out+errs), " ")
	for _, part := range parts {
		if !strings.Contains(got, part) {
			t.Errorf("%s lacks %q:\n%s%s", command, part, out, errs)
		}
	}
}

func TestStaffSeeAHooksFeeAndTheTotalDebited(t *testing.T) {
	for name, start := range map[string]func(*testing.T) hookHub{
		"with legs":    func(t *testing.T) hookHub { return startHooks(t, feeHook, "") },
		"without legs": func(t *testing.T) hookHub { return startFeeWithoutLegs(t, bindsLocalTransfer) },
	} {
		hubtest.Run(t, name, func(t *testing.T) {
			h := start(t)
			id := h.Begin("fee", dev.TransferBody("50.00", "USD"))
			expectListed(t, h.Process, id, "COMMITTED")
			expectOutput(t, h.Process, "transfer show "+id,
				"payer debit 50.75 USD greenbank green-1 done", "payee credit 50.00 USD bluebank blue-1 done", "credit 0.75 USD greenbank fees done")
			for path, want := range map[string]string{
				"/api/v1/transfers.csv": ",0.75,USD,50.75,USD,", "/api/v1/transfers": `"debit":{"amount":"50.75","currency":"USD"}`,
				"/api/v1/transfers?page=0&size=10": `"payerFee":"0.75"`,
			} {
				var header []string
				if strings.Contains(path, "page") {
					header = []string{"Platform-TenantId: greenbank"}
				}
				if got := h.Ask(http.MethodGet, path, "", header...).Body; !strings.Contains(got, want) {
					t.Errorf("%s lacks %s: %s", path, want, got)
				}
			}
			time.Sleep(time.Second)
			totals := h.ExpectReconciled("greenbank", "").Result.Totals[0]
			if totals.HubDebits.Amount != "50.75" || totals.BooksDebits != totals.HubDebits || totals.BooksFees.Amount != "0.75" {
				t.Errorf("the totals are %+v", totals)
			}
		})
	}
}

func TestAnOperatorCancelsAndDecidesAPaymentWithLegs(t *testing.T) {
	for decision, want := range map[string]struct {
		fault, state string
		moved        int
	}{"done": {"answer-lost-after-commit", "COMMITTED", 700}, "rejected": {"error-5xx", "ABORTED", 0}} {
		hubtest.Run(t, decision, func(t *testing.T) {
			p := dev.Start(t, "")
			testkit.Contains(t, "payment-between-accounts", p.Log)
			setFaults(t, p, dev.Fault{Kind: want.fault, Target: "bluebank/credit", Count: 1},
				dev.Fault{Kind: "error-5xx", Target: "bluebank/status", Share: 1})
			id := p.Begin("doubt", dev.TransferBody("7.00", "USD"))
			decide := "transfer decide " + id + " " + decision + " --reason seen"
			expectListed(t, p, id, "RESERVED")
			expectOutput(t, p, decide, "none of its operations has an unknown outcome after its deadline")
			expectOutput(t, p, "transfer decide "+id+" retry --reason impatient", "is in the payment's journal")
			expectListed(t, p, id, "IN_DOUBT")

			var shown struct {
				ops.Transfer
				Instances []ops.Instance
			}
			p.Ask(http.MethodGet, "/api/v1/transfers/"+id, "").JSON(t, &shown)
			expectOutput(t, p, fmt.Sprintf("instance cancel %d --dry-run --reason stuck", shown.InstanceKey), "no money is lost")
			act(t, p, fmt.Sprintf("instances/%d/cancel", shown.InstanceKey), `{"reason":"stuck"}`, "grace")
			testkit.Eventually(t, "the payment has its settlement", func() bool {
				p.Ask(http.MethodGet, "/api/v1/transfers/"+id, "").JSON(t, &shown)
				return len(shown.Instances) == 2
			})
			if shown.State != "IN_DOUBT" || shown.EndedAt != 0 || shown.Details.FailedAttempts != 0 {
				t.Errorf("the cancelled payment is %+v", shown.Transfer)
			}
			expectOutput(t, p, fmt.Sprintf("instance cancel %d --reason stuck", shown.Instances[1].Key), "settles a payment")
			expectOutput(t, p, decide+" --operation hold", "the operation in doubt is credit, not hold")
			expectOutput(t, p, decide, "is in the payment's journal")
			expectListed(t, p, id, want.state)
			expectMoney(t, p, money(want.moved))
			expectOutput(t, p, "transfer decide "+id+" retry --reason again", "the payment is "+want.state)
			time.Sleep(time.Second)
			p.ExpectReconciled(dev.PayerBank, "")
		})
	}
}

func TestAnAtomicTransferReconciles(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startHooks(t, feeHook, "")
		expectOutput(t, h.Process, "account open green-2 --tenant greenbank --holder Ada --currency USD --reason test --alias MSISDN:"+dev.Payee,
			"green-2")
		id := h.Begin("atomic", dev.TransferBody("50.00", "USD"), "X-PayeeDFSP-ID: greenbank")
		expectListed(t, h.Process, id, "COMMITTED")
		expectOutput(t, h.Process, "transfer show "+id, "transfer done "+id+":transfer")
		time.Sleep(time.Second)
		totals := h.ExpectReconciled("greenbank", "").Result.Totals[0]
		if totals.BooksDebits.Amount != "50.75" || totals.BooksCredits.Amount != "50.00" || totals.BooksFees.Amount != "0.75" {
			t.Errorf("the totals are %+v", totals)
		}
	})
}
