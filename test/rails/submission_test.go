//go:build integration || slow

package rails

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

const isInDoubt, isReserved = `"state":"IN_DOUBT"`, `"state":"RESERVED"`

func TestAPayrollIsOneSubmission(t *testing.T) { submitPayroll(t, 110) }

func submitPayroll(t *testing.T, rows int) {
	hubtest.Test(t, func(t *testing.T) {
		b := startFileBank(t, "", "")
		payroll := payCents(b.v1Client, rows, "")
		id := b.awaitSubmission("RECEIVED")
		members := b.expectCopies(rows)[0].Members
		b.call("POST "+payroll+"/cancel", "", "Batch", nil, "IN_PROGRESS")

		listed := fmt.Sprintf(`"members":[{"reference":%q,"state":"rejected"},{"reference":%q,"state":"pending"}]`,
			members[0].Reference, members[1].Reference)
		b.bank.respond(lost, `{"state":"done",`+listed+`}`)
		paid := 100_000 - rows + 2
		b.expectBooks(fmt.Sprintf("green-1 %d.%02d (held 0.01)", paid/100, paid%100))
		b.expectAt("/api/v1/submissions/greenbank/acme/"+id+"?limit=2", "RECEIVED", `"state":"rejected"`, `"state":"pending"`, `"next":2`)

		b.bank.respond(lost, bankPaid) // it does not undo the rejection
		b.awaitSubmission("COMPLETED")
		b.expectBooks(fmt.Sprintf("green-1 %d.%02d", (paid-1)/100, (paid-1)%100))
		b.expectCopies(rows)
	})
}

func TestASubmissionIsSealedBySizeOrAtItsCutOff(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		cutOff := time.Now().UTC().Add(3 * time.Minute).Truncate(time.Minute)
		b := startFileBank(t, `"maxSize":2,"cutOffs":["`+cutOff.Format("15:04")+`"]`, "")
		b.bank.respond(bankPaid, bankPaid)
		payments := []string{b.pay(), b.pay(), b.pay()}
		time.Sleep(time.Until(cutOff) - time.Second)
		b.expectCopies(2)
		time.Sleep(3 * time.Second)
		if got := b.expectCopies(2, 1)[1].ExecutionDate; got != cutOff.Format(time.DateOnly) {
			t.Errorf("the execution date is %s", got)
		}
		b.payment("GET "+payments[2], "", isCommitted)
	})
}

func TestACancellationEitherPrecedesTheSealOrFails(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		b := startFileBank(t, "", "")
		var payments []string
		for range 8 {
			payments = append(payments, b.pay())
		}
		b.payment("POST "+payments[0]+"/cancel", "", isAborted, isCancelled)
		var cancelling sync.WaitGroup
		statuses := make([]int, len(payments))
		id := b.awaitSubmission("GATHERING")
		for i, path := range payments[:7] {
			cancelling.Go(func() { statuses[i] = b.Ask("POST", "/v1"+path+"/cancel", "", asGreenbank).Status })
			if i == 3 {
				cancelling.Go(func() { b.operate("seal", id) })
			}
		}
		cancelling.Wait()
		b.awaitSubmission("RECEIVED")
		b.problem("POST "+payments[7]+"/cancel", "", "cannot be cancelled")
		sent := b.bank.seen()[0]
		for i, path := range payments {
			if isSent := strings.Contains(sent.body, filepath.Base(path)); isSent == (statuses[i] == 200) {
				t.Errorf("the cancellation of payment %d has got %d, and sent is %t", i, statuses[i], isSent)
			}
		}
		b.bank.respond(lost, bankPaid)
		b.expectBooks(fmt.Sprintf("green-1 %d.00", 1000-len(sent.Members)))
	})
}

func TestAnUnknownOutcomeHoldsAllMembersForOneDecision(t *testing.T) {
	for decision, c := range map[string]struct {
		copies []int
		books  string
	}{
		"done": {[]int{2}, "green-1 998.00"}, "rejected": {[]int{2}, "green-1 1000.00"},
		"resend": {[]int{2, 2}, "green-1 998.00"}, "received": {[]int{2}, "green-1 1000.00 (held 2.00)"},
	} {
		hubtest.Run(t, decision, func(t *testing.T) {
			b := startFileBank(t, "", "", "--operations.fourEyes", "refund")
			b.bank.respond(lost, none)
			first, _ := b.pay(), b.pay()
			b.sealNow()
			b.awaitSubmission("SENT")
			b.Process = b.Again(syscall.SIGTERM, "--operations.fourEyes", "refund", "--hub.tenants", b.tenants)
			id := b.awaitSubmission("IN_DOUBT")
			b.payment("GET "+first, "", isInDoubt)
			b.expectAt("/api/v1/doctor", "is in doubt: its provider has no trace of it")
			b.expectDenied("with its submission", "transfer", "decide", filepath.Base(first), "rejected", "--reason", "test")

			b.bank.respond(bankPaid, lost)
			action := b.request(onAcme("decide", id, decision)...)
			b.expectBooks("green-1 1000.00 (held 2.00)")
			b.approveAction(action, "DONE")
			time.Sleep(3 * time.Second)
			b.expectBooks(c.books)
			if copies := b.expectCopies(c.copies...); copies[0].id+copies[0].body != copies[len(copies)-1].id+copies[len(copies)-1].body {
				t.Errorf("the copies differ: %+v", copies)
			}
			b.bank.respond(lost, bankPaid) // the provider's word overrides a decision
			time.Sleep(time.Minute)
			b.expectBooks("green-1 998.00")
		})
	}
}

func TestARefusalRejectsOnlyTheSoleCopy(t *testing.T) {
	for name, c := range map[string]struct{ first, second, state, books string }{
		"the sole copy": {bankRefuses, "", "REFUSED", "green-1 1000.00"},
		"a repeat":      {lost, bankRefuses, "IN_DOUBT", "green-1 1000.00 (held 1.00)"},
		"a duplicate":   {lost, bankHadIt, "RECEIVED", "green-1 1000.00 (held 1.00)"},
	} {
		hubtest.Run(t, name, func(t *testing.T) {
			b := startFileBank(t, `"dropsDuplicates":true`, "")
			b.bank.respond(c.first, lost)
			b.pay()
			b.sealNow()
			time.Sleep(2 * time.Second)
			b.expectCopies(1)
			b.bank.respond(c.second, lost)
			b.awaitSubmission(c.state)
			b.expectBooks(c.books)
			if c.second != "" {
				b.expectCopies(1, 1)
				b.bank.respond(lost, bankPaid)
				b.expectBooks("green-1 999.00")
			}
		})
	}
}

func TestAShortageKeepsTheMembersWaiting(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		b := startFileBank(t, "", "")
		b.bank.respond(bankIsShort, lost)
		kept, dropped := b.pay(), b.pay()
		b.sealNow()
		time.Sleep(3 * time.Second)
		b.bank.respond(bankPaid, lost)
		b.payment("GET "+kept, "", isReserved)
		b.payment("POST "+dropped+"/cancel", "", isAborted)
		b.awaitSubmission("COMPLETED")
		b.expectCopies(2, 1)
		b.expectBooks("green-1 999.00")
	})
}

func TestAnUnsentSubmissionIsWithdrawn(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		b := startFileBank(t, "", "")
		b.bank.respond(bankNotReady, none)
		expiring := "/payments/" + b.payment(createPayment, v1Order(greenParty, walletParty, "1", inSeconds("expiresAt", 40))).ID
		other := b.pay()
		b.sealNow()
		time.Sleep(45 * time.Second)
		b.payment("GET "+expiring, "", isAborted)
		b.operate("decide", b.sealNow(), "rejected")
		b.awaitSubmission("WITHDRAWN")
		b.payment("GET "+other, "", isAborted, isCancelled)
		b.expectBooks("green-1 1000.00")
		b.expectCopies()
	})
}

func TestOmittedMembersAreDecidedWhenTheyAreLate(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		b := startFileBank(t, "", ", maxPending: 30s")
		first, second := b.pay(), b.pay()
		b.sealNow()
		id := b.awaitSubmission("IN_DOUBT")
		b.run("transfer", "decide", filepath.Base(first), "rejected", "--reason", "test")
		b.bank.respond(bankPaid, none)
		b.operate("decide", id, "resend")
		time.Sleep(2 * time.Second)
		b.sealNow()
		b.awaitSubmission("COMPLETED")
		b.payment("GET "+second, "", isCommitted)
		b.expectCopies(2, 1)
		b.expectBooks("green-1 999.00")
	})
}

func TestARestoreSubmitsNothingAgainByItself(t *testing.T) {
	for name, c := range map[string]struct{ backupAfterSeal, isSent bool }{
		"the sealing is lost": {false, true}, "the sending is lost": {true, true}, "nothing is lost": {false, false},
	} {
		hubtest.Run(t, name, func(t *testing.T) {
			backups := t.TempDir()
			b := startFileBank(t, `"dropsDuplicates":true`, "", "--backup.store", backups)
			b.bank.respond(bankNotReady, lost)
			payout := b.pay()
			if c.backupAfterSeal {
				b.sealNow()
				time.Sleep(time.Second)
			}
			backUp(b.hub)
			b.bank.respond(bankHasIt, lost)
			if c.isSent && !c.backupAfterSeal {
				b.sealNow()
			}
			if c.isSent {
				b.awaitSubmission("RECEIVED")
			}
			sent := len(b.bank.seen())
			restoreWith(b.hub, backups, b.tenants)
			recoverAll(b.hub)
			id := b.awaitSubmission("IN_DOUBT")
			b.payment("GET "+payout, "", isInDoubt)
			time.Sleep(2 * time.Minute)
			if b.bank.respond(bankPaid, lost); len(b.bank.seen()) != sent {
				t.Fatalf("the bank has got %+v", b.bank.seen())
			}
			b.operate("decide", id, map[bool]string{true: "done", false: "resend"}[c.isSent])
			time.Sleep(65 * time.Second)
			b.expectBooks("green-1 999.00")
			b.expectCopies(1)
		})
	}
}

func TestAnUploadedResponseNeedsAnApproverWhoSeesItsEffect(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		tenants := "[{id: greenbank, rails: [{id: acme, kind: simulated-bank}]}, bluebank]"
		green, _ := v1Clients(startDev(t, "--hub.tenants", tenants, "--operations.fourEyes", "refund"))
		b, dir := bankHub{v1Client: green}, t.TempDir()
		first := b.payment(createPayment, v1Order(greenParty, strings.Replace(walletParty, wallet, "254708990005", 1), "7", ""))
		id, file := b.sealNow(), filepath.Join(dir, "file")
		b.awaitSubmission("SENT")
		b.run(onAcme("download", id, "--file", file)...)
		content, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		upload := func(text, wantEffect string) {
			if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
			before := b.Money()
			action := b.request(onAcme("upload", file)...)
			if shown := b.run("action", "show", action); !strings.Contains(shown, wantEffect) || b.Money() != before {
				t.Errorf("the approver sees %s, and the books are %s", shown, b.Money())
			}
			b.approveAction(action, "DONE")
		}
		reference, _, _ := strings.Cut(string(content), ",")
		upload(reference+",done\nstranger,done\n", `payouts of 7.00 USD (1) count as paid; the file goes to the inbox: done "stranger" fits no`)
		b.expectBooks("green-1 993.00")
		upload(reference+",returned\n", "payouts of 7.00 USD (1) count as returned")
		b.expectBooks("green-1 1000.00")
		upload("noise", "it cannot be read: line 1")
		b.expectAt("/api/v1/inbox", "rail.response")
		b.expectAt("/api/v1/submissions/greenbank/acme/"+id, "COMPLETED", `"copies":2`)

		// A file that fits nothing when it is uploaded must not pay what is submitted before its approval.
		due := `"executeAt":"` + time.Now().Add(time.Minute).Format(time.RFC3339) + `"`
		later := b.payment(createPayment, v1Order(greenParty, strings.Replace(walletParty, wallet, "254708990005", 1), "8", ","+due))
		reference = strings.Replace(rail.ExpandReference(reference), first.ID, later.ID, 1)
		if err := os.WriteFile(file, []byte(reference+",done\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		early := b.request(onAcme("upload", file)...)
		b.sealNow()
		b.awaitSubmission("SENT")
		b.approveAction(early, "FAILED")
		b.expectAt("/api/v1/actions/"+early, "effect has changed", "payouts of 8.00 USD (1) count as paid")
		b.expectAt("/api/v1/transfers/"+later.ID, `"state":"RESERVED"`)
	})
}

func TestARailWithoutAQueryCanGetALostRequestAgain(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{notIdempotent: true, can: `,"noQuery":true,"resendWithinSeconds":3600`})
		h.adapter.respond(lost, lost)
		id := h.payOut("10")
		h.awaitOrder()
		h.adapter.respond(done, lost)
		h.await(id, "COMMITTED")
		h.expectSends(2)
	})
}
