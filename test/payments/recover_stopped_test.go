//go:build integration || slow

package payments_test

import (
	"fmt"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// delayedFlow pays after ten seconds. With a step before its timer, it holds the money first.
const delayedFlow = `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:z="http://camunda.org/schema/zeebe/1.0"
targetNamespace="t"><process id="delayed" isExecutable="true"><startEvent id="s"/><sequenceFlow id="a" sourceRef="s" targetRef="first"/>
<serviceTask id="first"><extensionElements><z:taskDefinition type="payhub.payment.%s"/></extensionElements></serviceTask>
<sequenceFlow id="b" sourceRef="first" targetRef="wait"/>
<intermediateCatchEvent id="wait"><timerEventDefinition><timeDuration>PT10S</timeDuration></timerEventDefinition></intermediateCatchEvent>
<sequenceFlow id="c" sourceRef="wait" targetRef="pay"/>
<serviceTask id="pay"><extensionElements><z:taskDefinition type="payhub.payment.transfer"/></extensionElements></serviceTask>
</process></definitions>`

const delayingTenants = "[{id: greenbank, defaultPayee: bluebank, flows: {payment-transfer: delayed}}, bluebank]"

func startDelaying(t *testing.T, firstStep string) (*disaster, *dev.Process) {
	d, model := &disaster{t: t, backups: t.TempDir()}, filepath.Join(t.TempDir(), "delayed.bpmn")
	p := dev.Start(t, "", "--backup.store", d.backups, "--hub.tenants", delayingTenants)
	if err := os.WriteFile(model, fmt.Appendf(nil, delayedFlow, firstStep), 0o600); err != nil {
		t.Fatal(err)
	}
	if r := dev.Run(t, nil, "deploy", model, "--address", p.Addresses.GRPC, "--http-address", p.Addresses.HTTP); r.Code != 0 {
		t.Fatalf("%+v", r)
	}
	return d, p
}

func expectMoneyNow(t *testing.T, p *dev.Process, want string) {
	t.Helper()
	if got := p.Money(); got != want {
		t.Fatalf("the books have %s, want %s", got, want)
	}
}

func TestAPaymentThatWasCancelledAfterTheBackupStaysCancelled(t *testing.T) {
	for _, firstStep := range []string{"prepare", "reserve"} {
		hubtest.Run(t, firstStep, func(t *testing.T) {
			d, p := startDelaying(t, firstStep)
			cancelled, wanted := p.Begin("cancelled", dev.TransferBody("300.00", "USD")), p.Begin("wanted", dev.TransferBody("1.00", "USD"))
			time.Sleep(time.Second)
			d.backUp(p)
			cancelAt(t, p, "transfers/"+cancelled)
			p.AwaitEnd(cancelled)
			before := p.Money()

			p = d.restore(p, "--hub.tenants", delayingTenants)
			time.Sleep(15 * time.Second)
			expectMoneyNow(t, p, before)
			d.recover(p, 0)
			if end, _ := p.AwaitEnd(cancelled); end.TransferState != "ABORTED" {
				t.Errorf("the cancelled payment is %+v", end)
			}
			p.AwaitEnd(wanted)
			expectMoney(t, p, money(100))
		})
	}
}

func TestPayrollsThatWereStoppedAfterTheBackupStayStopped(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		d := &disaster{t: t, backups: t.TempDir()}
		p := dev.Start(t, "", "--backup.store", d.backups, "--hub.tenants", holdingTenants)
		setFaults(t, p, dev.Fault{Kind: "stall", Target: "bluebank/credit", Share: 1, Delay: "3s"})
		ones, twos := payroll(slices.Repeat([]int{1}, 200)...), payroll(slices.Repeat([]int{2}, 200)...)
		early, held := sendBatch(t, p, "early", ones), sendBatch(t, p, "held", ones)
		d.backUp(p)
		late := sendBatch(t, p, "late", twos)
		cancelAt(t, p, "batches/"+path.Base(early))
		cancelAt(t, p, "batches/"+path.Base(late))
		act(t, p, "batches/"+path.Base(held)+"/reject", `{"reason":"a duplicate"}`, "ada")
		setFaults(t, p)
		expectBatch(t, p, sendBatch(t, p, "paid", payroll(7, 8)), "COMPLETED")
		time.Sleep(5 * time.Second)
		before := p.Money()

		p = d.restore(p, "--hub.tenants", holdingTenants)
		time.Sleep(20 * time.Second)
		expectMoneyNow(t, p, before)
		if _, _, errs := p.Command("batch", "approve", path.Base(held), "--tenant", dev.PayerBank); !strings.Contains(errs, "backup recover") {
			t.Errorf("an approval before the recovery: %q", errs)
		}
		d.recover(p, 0)
		sendBatch(t, p, "late", twos) // its caller's retry
		for _, batch := range []string{early, held, late} {
			expectBatch(t, p, batch, "CANCELLED")
		}
		expectBatch(t, p, sendBatch(t, p, "paid again", payroll(8, 9)), "HELD", `"duplicateRows":1,`)
		time.Sleep(time.Minute)
		expectMoneyNow(t, p, before)
	})
}

func TestEarlierPaymentsAreNotRefundedBeforeTheRecovery(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		d := &disaster{t: t, backups: t.TempDir()}
		p := dev.Start(t, "", "--backup.store", d.backups)
		payWithLegs(t, p, "so that the payee could afford more", "50.00")
		early := payWithLegs(t, p, "early", "10.00")
		d.backUp(p)
		lost := payWithLegs(t, p, "lost", "10.00")
		for _, id := range []string{early, lost} {
			expectRefund(t, p, id, "first of "+id, "7.00", "COMMITTED")
		}

		p = d.restore(p)
		time.Sleep(time.Second)
		for _, key := range []string{"lost", "new"} {
			if got := p.Post(key, dev.TransferBody("10.00", "USD")); got.Status != http.StatusServiceUnavailable {
				t.Errorf("the payment %q gets %+v", key, got)
			}
		}
		for _, id := range []string{early, lost} {
			p.Ask(http.MethodPost, "/channel/transfer/"+id+"/refund", `{"amount":{"amount":"7.00","currency":"USD"}}`,
				"Platform-TenantId: "+dev.PayeeBank, "X-CorrelationID: second of "+id, "Content-Type: application/json")
		}
		time.Sleep(5 * time.Second)
		expectMoneyNow(t, p, money(5600))
		d.recover(p, 0)
		for _, id := range []string{early, lost} {
			expectRefund(t, p, id, "second of "+id, "7.00", "ABORTED")
		}
		expectMoney(t, p, money(5600))
	})
}

func TestARejectedRefundThatIsRepeatedBeforeTheRecoveryStaysRejected(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		d := &disaster{t: t, backups: t.TempDir()}
		p := dev.Start(t, "", "--backup.store", d.backups)
		id := payWithLegs(t, p, "original", "10.00")
		d.backUp(p)
		expectRefund(t, p, id, "too much", "11.00", "ABORTED")

		p = d.restore(p)
		repeat := p.Ask(http.MethodPost, "/channel/transfer/"+id+"/refund", `{"amount":{"amount":"11.00","currency":"USD"}}`,
			"Platform-TenantId: "+dev.PayeeBank, "X-CorrelationID: too much", "Content-Type: application/json")
		if repeat.Status != http.StatusServiceUnavailable {
			t.Fatalf("the repeat gives %d %s", repeat.Status, repeat.Body)
		}
		d.recover(p, 0)
		expectRefund(t, p, id, "too much", "11.00", "ABORTED")
		expectRefund(t, p, id, "all", "10.00", "COMMITTED")
	})
}

func TestRestoredWorkContinuesWithoutAStore(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		d, p := startDelaying(t, "prepare")
		p.Begin("restored", dev.TransferBody("1.00", "USD"))
		d.backUp(p)
		p = d.restore(p, "--hub.tenants", delayingTenants, "--operations.store", "none")
		time.Sleep(2 * time.Minute)
		expectMoney(t, p, money(0))
		expectOutput(t, p, "backup recover --nothing --direct --address "+p.Addresses.GRPC, "the restored work continues")
		time.Sleep(time.Minute)
		expectMoney(t, p, money(100))
	})
}

func TestRestoredWorkWaitsForAnApprovedAction(t *testing.T) {
	for name, flags := range map[string][]string{"recover": nil, "nothing to recover": {"--nothing"}} {
		hubtest.Run(t, name, func(t *testing.T) {
			d, p := startDelaying(t, "prepare")
			id := p.Begin("restored", dev.TransferBody("1.00", "USD"))
			d.backUp(p)
			settings := []string{"--hub.tenants", delayingTenants, "--operations.fourEyes", "[refund]"}
			p = d.restore(p, settings...)
			time.Sleep(time.Second)
			_, requested, errs := p.Command(append([]string{"backup", "recover", "--reason", "a fire", "--by", "bob", "-o", "json"}, flags...)...)
			if !strings.Contains(requested, "WAITING") {
				t.Fatalf("the request: %s%s", requested, errs)
			}
			time.Sleep(time.Second)
			own := dev.Run(t, nil, "backup", "recover", "--store", filepath.Join(p.Data, "operations.db"),
				"--since", d.taken.Format(time.RFC3339), "--address", p.Addresses.GRPC)
			if !strings.Contains(own.Err, "the store of the restored cluster") {
				t.Errorf("a recovery from the cluster's own store: %+v", own)
			}
			p = p.Again(syscall.SIGTERM, settings...)
			time.Sleep(2 * time.Minute)
			if state := p.Show(id).TransferState; state != "RECEIVED" {
				t.Errorf("before the approval the payment is %s", state)
			}
			if _, findings, _ := p.Command("doctor"); !strings.Contains(findings, "payhub backup recover") {
				t.Errorf("doctor: %s", findings)
			}
			approveRequested(t, p, requested)
			time.Sleep(time.Minute)
			expectMoney(t, p, money(100))
		})
	}
}
