package payments_test

import (
	"errors"
	"fmt"
	"net/http"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/sim/chaos/books"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/test/oracle"
	"github.com/payhub/payhub/test/payments/dev"
)

// The same hub, flows and connectors on a real Zeebe: everything outside of the engine speaks its protocol alone. What payhub's own
// calls add cannot be had there, and the hub says so: a repeated request starts its flow again, and a payment cannot be asked for.
// The money is safe all the same: keys at the ledgers derive from the payment, so each payment moves its amount once at most, under
// repeats and faults.
func TestOnARealZeebe(t *testing.T) {
	testkit.Integration(t)
	zeebe, err := oracle.Start(oracle.Program(dev.Root()))
	if errors.Is(err, oracle.ErrAbsent) {
		t.Skip(err)
	}
	if err != nil {
		t.Fatal(err)
	}
	defer zeebe.Close()
	p := dev.StartWithoutLegs(t, "", "--hub.gateway", zeebe.GRPC)
	setFaults(t, p, occasionalFaults()...)

	const payments, repeats = 40, 3
	ids := make([]string, payments)
	var sent sync.WaitGroup
	// Each request that times out is repeated and starts another instance, so many callers would bury a Zeebe that is short of CPU.
	callers := make(chan struct{}, 4)
	for i := range ids {
		sent.Go(func() {
			callers <- struct{}{}
			defer func() { <-callers }()
			for range repeats {
				a := postToZeebe(t, p, fmt.Sprintf("zeebe-%d", i))
				if a.Status != http.StatusOK || a.Header.Get("Warning") == "" {
					t.Errorf("payment %d: %d %s, with the warning %q", i, a.Status, a.Body, a.Header.Get("Warning"))
					return
				}
				var created struct{ TransactionID string }
				a.JSON(t, &created)
				ids[i] = created.TransactionID
			}
		})
	}
	sent.Wait()
	if a := p.Ask(http.MethodGet, "/channel/transfer/"+ids[0], "", "Platform-TenantId: "+dev.PayerBank); a.Status != http.StatusNotImplemented {
		t.Errorf("a payment on a plain Zeebe is shown: %d %s", a.Status, a.Body)
	}
	want := money(payments * 125)
	// Zeebe's timers and back-offs are helped on only while nothing happens: time must not run out for jobs that are slow.
	before, since := p.Money(), time.Now()
	for deadline := since.Add(4 * time.Minute); before != want; time.Sleep(100 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("the ledgers have %s, expected %s", before, want)
		}
		if now := p.Money(); now != before {
			before, since = now, time.Now()
		}
		if time.Since(since) > time.Second {
			if err := zeebe.Move(2 * time.Second); err != nil {
				t.Fatal(err)
			}
			since = time.Now()
		}
	}
	if p.End(syscall.SIGTERM) != 0 {
		t.Fatal("payhub did not end in order")
	}
	payer, payee := ledgerFile(t, p, dev.PayerBank), ledgerFile(t, p, dev.PayeeBank)
	books.AtRest("payer's", payer, t.Errorf, t.Errorf)
	books.AtRest("payee's", payee, t.Errorf, t.Errorf)
	debits, credits := books.Footprints(payer), books.Footprints(payee)
	for _, id := range ids {
		if !debits[id].Is("book", -125) || !credits[id].Is("credit", 125) {
			t.Errorf("payment %s: the payer's ledger has %+v, the payee's %+v", id, debits[id], credits[id])
		}
	}
}

func occasionalFaults() []dev.Fault {
	var faults []dev.Fault
	for _, kind := range []string{"answer-lost-after-commit", "error-5xx", "duplicate-answer"} {
		faults = append(faults, dev.Fault{Kind: kind, Target: "*/*", Share: 0.05})
	}
	return faults
}

// postToZeebe repeats a transfer that times out: a JVM that has just started is slow.
func postToZeebe(t *testing.T, p *dev.Process, id string) (a dev.Answer) {
	t.Helper()
	testkit.Eventually(t, "Zeebe responds in time", func() bool {
		a = p.Insist(id, dev.TransferBody("1.25", "USD"))
		return a.Status != http.StatusGatewayTimeout
	})
	return a
}
