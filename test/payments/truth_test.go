//go:build integration || slow

package payments_test

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/sim/chaos/books"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// truthPayments is how many random payments the status is judged by; TRUTH_PAYMENTS draws another number.
const truthPayments = 300

// drawn is one random payment, and what was answered about it.
type drawn struct {
	number  int
	payer   string // a phone number
	payee   string
	cents   int64
	repeats int  // how often the same request is sent again
	forged  bool // one more request has the same id and another amount

	id   string
	last dev.Transfer
}

// Random payments, many at once, of every kind (possible, too large, to nobody, from nobody, sent again, sent again with another
// amount), while every operation of both account systems fails at random in every way and the payee's account is frozen now and
// then. In the end the status of each says what both ledgers' files say, read by code that knows nothing of payhub: COMMITTED =
// debited once and credited once by that amount, ABORTED = neither and nothing held, and no payment is anything else.
func TestStatusIsWhatBothLedgersSay(t *testing.T) { hubtest.Test(t, testStatusIsWhatBothLedgersSay) }

func testStatusIsWhatBothLedgersSay(t *testing.T) {
	count, seed := number(t, "TRUTH_PAYMENTS", truthPayments), uint64(number(t, "TRUTH_SEED", 1))
	t.Logf("TRUTH_PAYMENTS=%d TRUTH_SEED=%d", count, seed)
	p := dev.Start(t, "")
	dice := rand.New(rand.NewPCG(seed, 0))
	faults := []dev.Fault{{Kind: "stall", Target: "*/*", Share: 0.01, Delay: "300ms"}}
	for _, kind := range []string{"answer-lost-after-commit", "error-5xx", "duplicate-answer"} {
		faults = append(faults, dev.Fault{Kind: kind, Target: "*/*", Share: 0.02})
	}
	for _, target := range []string{"greenbank/hold", "bluebank/credit", "greenbank/book"} {
		faults = append(faults, dev.Fault{Kind: "wrong-id", Target: target, Share: 0.02})
	}
	setFaults(t, p, faults...)

	payments := make([]*drawn, count)
	for i := range payments {
		payments[i] = draw(dice, i)
	}
	thaw := freezeNowAndThen(t, p, rand.New(rand.NewPCG(seed, 1)))
	each(payments, 24, func(d *drawn) { d.send(t, p) })
	thaw()
	each(payments, 24, func(d *drawn) { d.last, _ = p.AwaitEnd(d.id) })
	hits := hit(t, p)
	setFaults(t, p)
	if p.End(syscall.SIGTERM) != 0 {
		t.Fatal("payhub did not end in order")
	}
	judge(t, payments, ledgerFile(t, p, dev.PayerBank), ledgerFile(t, p, dev.PayeeBank), hits)
}

// draw makes the next random payment.
func draw(dice *rand.Rand, i int) *drawn {
	d := &drawn{number: i, payer: dev.Payer, payee: dev.Payee, cents: 1 + dice.Int64N(30)}
	switch dice.IntN(20) {
	case 0:
		d.cents = 1_000_000 + dice.Int64N(1_000_000)
	case 1:
		d.payee = "27719999999"
	case 2:
		d.payer = "27718888888"
	case 3:
		d.repeats = 1 + dice.IntN(3)
	case 4:
		d.forged = true
	}
	return d
}

func (d *drawn) body(cents int64) string {
	return fmt.Sprintf(`{"payer":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":%q}},`+
		`"payee":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":%q}},"amount":{"amount":"%d.%02d","currency":"USD"}}`,
		d.payer, d.payee, cents/100, cents%100)
}

// send sends the payment's requests, the repeats all at once with the first.
func (d *drawn) send(t *testing.T, p *dev.Process) {
	caller := fmt.Sprintf("truth-%d", d.number)
	var sent sync.WaitGroup
	for range d.repeats {
		sent.Go(func() { p.Begin(caller, d.body(d.cents)) })
	}
	d.id = p.Begin(caller, d.body(d.cents))
	sent.Wait()
	if !d.forged {
		return
	}
	if a := p.Insist(caller, d.body(d.cents+1)); a.Status != http.StatusConflict {
		t.Errorf("payment %d: another amount under the same id is answered %d %s", d.number, a.Status, a.Body)
	}
}

// freezeNowAndThen freezes and thaws the payee's account until the returned function is called, which leaves it open.
func freezeNowAndThen(t *testing.T, p *dev.Process, dice *rand.Rand) (thaw func()) {
	stop, ended := make(chan struct{}), make(chan struct{})
	set := func(standing string) {
		path := "/sim/ledgers/" + dev.PayeeBank + "/accounts/blue-1/standing"
		if a := p.Ask(http.MethodPut, path, `{"standing":"`+standing+`"}`); a.Status != http.StatusOK {
			t.Errorf("the payee's account cannot be made %s: %d %s", standing, a.Status, a.Body)
		}
	}
	go func() {
		defer close(ended)
		defer set("OPEN")
		for standing, next := "OPEN", "FROZEN"; ; standing, next = next, standing {
			pause := time.Duration(50+dice.IntN(200)) * time.Millisecond
			if standing == "OPEN" {
				pause *= 10
			}
			set(standing)
			select {
			case <-stop:
				return
			case <-time.After(pause):
			}
		}
	}()
	return func() {
		close(stop)
		<-ended
	}
}

// each calls do for every payment, so many at a time.
func each(payments []*drawn, atOnce int, do func(*drawn)) {
	queue := make(chan *drawn)
	var working sync.WaitGroup
	for range atOnce {
		working.Go(func() {
			for d := range queue {
				do(d)
			}
		})
	}
	for _, d := range payments {
		queue <- d
	}
	close(queue)
	working.Wait()
}

func ledgerFile(t *testing.T, p *dev.Process, tenant string) books.Books {
	t.Helper()
	b, err := books.Read(t.Context(), filepath.Join(p.Data, "ledger-"+tenant+".db"), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// judge compares what payhub said of each payment with what both ledgers hold.
func judge(t *testing.T, payments []*drawn, payer, payee books.Books, hits int) {
	books.AtRest("payer's", payer, t.Errorf, t.Errorf)
	books.AtRest("payee's", payee, t.Errorf, t.Errorf)
	books.Cleared(t.Errorf, payer, payee)
	debits, credits := books.Footprints(payer), books.Footprints(payee)
	seen, codes := map[string]int{}, map[string]int{}
	lost, doubled, misreported := 0, 0, 0
	for _, d := range payments {
		debit, credit := debits[d.id], credits[d.id]
		delete(debits, d.id)
		delete(credits, d.id)
		seen[d.last.TransferState]++
		codes[d.last.Code()]++
		paid := debit.Is("book", -d.cents) && credit.Is("credit", d.cents)
		untouched := debit.Net == 0 && credit.Net == 0
		switch {
		case len(debit.Done) > 1 || len(credit.Done) > 1:
			doubled++
		case !paid && !untouched:
			lost++
		case paid != (d.last.TransferState == "COMMITTED") || untouched != (d.last.TransferState == "ABORTED"):
			misreported++
		default:
			continue
		}
		t.Errorf("payment %d (%s, %d cents) is %s %q; the payer's ledger has %+v, the payee's %+v",
			d.number, d.id, d.cents, d.last.TransferState, d.last.Code(), debit, credit)
	}
	for id := range debits {
		t.Errorf("the payer's ledger has a payment %s that nobody made", id)
	}
	for id := range credits {
		t.Errorf("the payee's ledger has a payment %s that nobody made", id)
	}
	t.Logf("%d payments, %d faults hit: %v, codes %v; lost %d, doubled %d, misreported %d", len(payments), hits, seen, codes, lost, doubled, misreported)
	if seen["COMMITTED"] == 0 || seen["ABORTED"] == 0 || hits == 0 {
		t.Error("the run shows nothing: it needs payments of both ends, and faults")
	}
}

// number reads a setting of the test from the environment.
func number(t *testing.T, name string, standard int) int {
	t.Helper()
	text := os.Getenv(name)
	if text == "" {
		return standard
	}
	n, err := strconv.Atoi(text)
	if err != nil {
		t.Fatalf("%s=%s is no number", name, text)
	}
	return n
}
