//go:build integration || slow

package payments_test

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/hub"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// loseWithFees restores a hub whose archive and store lack the payments that pay makes, so only the books know of their fees.
func loseWithFees(t *testing.T, hooks string, pay func(a *archived)) (*archived, hookHub) {
	a := launchArchived(t, "--hub.tenants", "[{id: greenbank, "+hooks+"}, {id: bluebank}]")
	h := hookHub{}
	h.t, h.Process = t, a.Process
	h.run(strings.Fields("account open fees --tenant greenbank --holder Fees --currency USD --alias ACCOUNT_ID:fees --reason test")...)
	h.run(strings.Fields("account open shop --tenant greenbank --holder Shop --currency USD --alias MSISDN:27710009999 --reason test")...)
	h.run("deploy", filepath.Join(dev.Root(), "examples", "fees-and-limits"))
	a.backUp()
	time.Sleep(5 * time.Second)
	segments := filepath.Join(a.backups, "archive/[1-3]/*/*/*")
	kept, _ := filepath.Glob(segments)
	pay(a)
	a.stop()

	lost, _ := filepath.Glob(segments)
	stores, _ := filepath.Glob(filepath.Join(a.Data, "operations.db*"))
	for _, file := range append(lost, stores...) {
		if slices.Contains(kept, file) {
			continue
		}
		if err := os.Remove(file); err != nil {
			t.Fatal(err)
		}
	}
	a.run(a.replay("--accept-loss")...)
	a.restoreAndRecover("payments: 0 recreated, 0 updated")
	h.Process = a.Process
	return a, h
}

// payAndHold leaves one payment paid, and one with its money held.
func payAndHold(a *archived) {
	payWithLegs(a.t, a.Process, "paid", "50.00")
	setFaults(a.t, a.Process, dev.Fault{Kind: "error-5xx", Target: "bluebank/credit", Share: 1})
	a.Begin("held", dev.TransferBody("50.00", "USD"))
}

// setFeeRate replaces the 1.5 % of the example's tariff.
func (h hookHub) setFeeRate(rate string) {
	tariff, err := os.ReadFile(filepath.Join(dev.Root(), "examples", "fees-and-limits", "fees-and-limits.dmn"))
	file := filepath.Join(h.t.TempDir(), "fees-and-limits.dmn")
	if err == nil {
		err = os.WriteFile(file, bytes.Replace(tariff, []byte("0.015"), []byte(rate), 1), 0o600)
	}
	if err != nil {
		h.t.Fatal(err)
	}
	h.run("deploy", file)
}

const otherAmounts = "ran with other amounts"

// repeatInDoubt repeats a lost request, expects an operator to be told why it waits, and lets the payment go on.
func (a *archived) repeatInDoubt(key, body, wantReason, wantEnd string) {
	a.t.Helper()
	id := a.Begin(key, body)
	testkit.Contains(a.t, wantReason, func() string { return a.Ask(http.MethodGet, "/api/v1/transfers/"+id, "").Body })
	operate(a.t, a.Process, id, "decide", `{"decision":"retry","reason":"the tariff has changed"}`)
	a.Await(id, func(got dev.Transfer) bool { return got.TransferState == wantEnd })
}

func TestALostPaymentWithAFeeIsRepeatedWithoutAnOperator(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		a, h := loseWithFees(t, feeHook, payAndHold)
		for _, key := range []string{"paid", "held"} {
			payWithLegs(t, a.Process, key, "50.00")
		}
		h.expectBalances("898.50", "100.00", "1.50")
	})
}

func TestOneDecisionEndsALostPaymentWhoseFeeHasChanged(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		a, h := loseWithFees(t, feeHook, payAndHold)
		h.setFeeRate("0.02")
		a.repeatInDoubt("paid", dev.TransferBody("50.00", "USD"), otherAmounts, "COMMITTED")
		a.repeatInDoubt("held", dev.TransferBody("50.00", "USD"), otherAmounts, "ABORTED")
		h.expectBalances("949.25", "50.00", "0.75")
	})
}

// The old fee was credited, so the difference stays in the clearing account until an operator books it.
func TestALostPaymentIsBookedAlthoughItsNewFeeExceedsItsHold(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		a, h := loseWithFees(t, feeHook, func(a *archived) {
			setFaults(t, a.Process, dev.Fault{Kind: "error-5xx", Target: "greenbank/book", Share: 1})
			a.Begin("unbooked", dev.TransferBody("50.00", "USD"))
			testkit.Contains(t, "blue 50.00", a.Money)
		})
		h.setFeeRate("0.02")
		a.repeatInDoubt("unbooked", dev.TransferBody("50.00", "USD"), otherAmounts, "COMMITTED")
		testkit.Contains(t, "green 949.00 (held 0.00), blue 50.00", a.Money)
	})
}

// The payee bears the fee of one atomic transfer, so its receipt is the same for any fee.
func TestAnOperatorComparesTheFeeOfALostAtomicTransfer(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		const payeeFees = "hooks: {payee: {fees: {decision: fees-and-limits}}}, fees: {accounts: {USD: fees}}"
		const toShop = `{"payer": {"partyIdInfo": {"partyIdType": "MSISDN", "partyIdentifier": "27710101999"}},
			"payee": {"partyIdInfo": {"partyIdType": "MSISDN", "partyIdentifier": "27710009999", "fspId": "greenbank"}},
			"amount": {"amount": "50.00", "currency": "USD"}}`
		a, h := loseWithFees(t, payeeFees, func(a *archived) { a.AwaitEnd(a.Begin("sale", toShop)) })
		h.setFeeRate("0.02")
		a.repeatInDoubt("sale", toShop, "compare its legs with the books", "COMMITTED")
		h.expectBalances("950.00", "0.00", "0.75")
	})
}

// interrupter cancels a command once it has printed a text.
type interrupter struct {
	at     string
	cancel func()
}

func (i interrupter) Write(line []byte) (int, error) {
	if strings.Contains(string(line), i.at) {
		i.cancel()
	}
	return len(line), nil
}

func TestAReplayShowsItsProgressAndIsRepeatedAfterAnInterruption(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		a := startArchived(t)
		paid := payWithLegs(t, a.Process, "after the backup", "10.00")
		a.stop()
		for _, progress := range []string{
			"to see that the old cluster has stopped",
			"verifying backup 7",
			"applying the archive, and writing the result",
			"adding the archive's records that the operations store lacks",
			"rewinding the operations store to backup 7",
			"applying the archive to the operations store",
		} {
			ctx, cancel := context.WithCancel(t.Context())
			code := hub.Run(ctx, a.replay(), nil, io.Discard, interrupter{progress, cancel})
			if ctx.Err() == nil || code == 0 {
				t.Fatalf("the replay has ended with %d, and was to be interrupted at %q", code, progress)
			}
			cancel()
			a.expectFailure("not the result of a replay", "backup", "restore", "--from", a.backups, "--data", t.TempDir())
		}
		a.run(a.replay()...)
		a.restoreAndRecover("payments: 0 recreated, 0 updated")
		testkit.Contains(t, paid, func() string { return a.Ask(http.MethodGet, "/api/v1/transfers?state=COMMITTED", "").Body })
		testkit.Contains(t, "green 989.00 (held 0.00), blue 11.00", a.Money)
	})
}
