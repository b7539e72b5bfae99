//go:build integration || slow

package mojaloop

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/chaos/books"
	"github.com/payhub/payhub/internal/sim/simhub"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// truthPayments is how many random payments are made in each of the two ways to be paid. MOJALOOP_PAYMENTS says another number, MOJALOOP_SEED
// draws others.
const truthPayments = 100

// patience is how long a payment may take whose messages are lost again and again: it is asked about with growing pauses.
const patience = 6 * time.Minute

// drawn is one random payment, and what was answered about it in the end.
type drawn struct {
	number  int
	payee   string // a phone number
	cents   int64
	repeats int // how often the same request is sent again
	id      string
	last    dev.Transfer
}

// Random payments, many at once, over a scheme that loses, doubles, delays, reorders and garbles messages of every kind in both directions,
// and does not always answer. In the end the scheme's books and both ledgers' files, read by code that knows nothing of payhub, agree
// about each payment, and its status is what they say.
func TestStatusIsWhatTheSchemeAndBothLedgersSay(t *testing.T) {
	for _, reserve := range []bool{false, true} {
		hubtest.Run(t, fmt.Sprintf("reserve=%t", reserve), func(t *testing.T) {
			testRandomPayments(t, newScheme(t, map[string]any{"reserve": reserve}, nil), truthPayments)
		})
	}
}

func testRandomPayments(t *testing.T, s *scheme, standard int) {
	count, seed := number(t, "MOJALOOP_PAYMENTS", standard), uint64(number(t, "MOJALOOP_SEED", 1))
	t.Logf("MOJALOOP_PAYMENTS=%d MOJALOOP_SEED=%d", count, seed)
	for kind, share := range map[string]float64{
		simhub.Lost: 0.02, simhub.Late: 0.05, simhub.Double: 0.05, simhub.Reordered: 0.03,
		simhub.WrongSignature: 0.01, simhub.WrongFulfilment: 0.02,
		simhub.Slow: 0.02, simhub.Unanswered: 0.02, simhub.Unavailable: 0.02,
	} {
		s.fault(t, simhub.Fault{ID: kind, Kind: kind, Share: share, Seed: seed, Delay: "300ms"})
	}
	payments := draw(rand.New(rand.NewPCG(seed, 0)), count)
	each(payments, func(d *drawn) {
		d.send(s)
		d.await(t, s)
	})
	hits := 0
	for _, f := range s.hub.Faults().List() {
		hits += f.Hit
	}
	s.settle(t)
	if s.End(syscall.SIGTERM) != 0 {
		t.Fatal("payhub did not end in order")
	}
	judge(t, s, payments, hits)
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

// draw makes the random payments.
func draw(dice *rand.Rand, count int) []*drawn {
	payments := make([]*drawn, count)
	for i := range payments {
		d := &drawn{number: i, payee: dev.Payee, cents: 1 + dice.Int64N(30)}
		switch dice.IntN(20) {
		case 0:
			d.cents = 1_000_000 + dice.Int64N(1_000_000)
		case 1:
			d.payee = "27719999999"
		case 2:
			d.repeats = 1 + dice.IntN(3)
		}
		payments[i] = d
	}
	return payments
}

// each calls do for every payment, so many at a time that also a busy machine is done with them before transfers expire.
func each(payments []*drawn, do func(*drawn)) {
	var working sync.WaitGroup
	places := make(chan struct{}, 32)
	for _, d := range payments {
		places <- struct{}{}
		working.Go(func() {
			defer func() { <-places }()
			do(d)
		})
	}
	working.Wait()
}

// send sends the payment's request, and the repeats after it.
func (d *drawn) send(s *scheme) {
	body := fmt.Sprintf(`{"payer":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":%q}},`+
		`"payee":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":%q}},"amount":{"amount":"%d.%02d","currency":"USD"}}`,
		dev.Payer, d.payee, d.cents/100, d.cents%100)
	for range 1 + d.repeats {
		d.id = s.Begin(fmt.Sprintf("truth-%d", d.number), body)
	}
}

// await waits for the payment's end.
func (d *drawn) await(t *testing.T, s *scheme) {
	for end := time.Now().Add(patience); ; sleep() {
		if d.last = s.Show(d.id); d.last.CompletedTimestamp != nil {
			return
		}
		if time.Now().After(end) {
			transfer, _ := s.hub.Transfer(d.id)
			t.Errorf("payment %d (%s) is %s %+v after %v; the scheme has %+v", d.number, d.id, d.last.TransferState, d.last.ErrorInformation, patience, transfer)
			return
		}
	}
}

// settle waits until the payee has what the scheme committed: one that reserves is told after the payer, and asks when the news is lost.
func (s *scheme) settle(t *testing.T) {
	t.Helper()
	for end := time.Now().Add(patience); ; sleep() {
		committed, open := int64(0), 0
		for _, transfer := range s.hub.Transfers() {
			switch transfer.State {
			case fspiop.StateCommitted:
				committed += cents(t, transfer)
			case fspiop.StateAborted:
			default:
				open++
			}
		}
		want := fmt.Sprintf("%d.%02d", committed/100, committed%100)
		if got := s.AccountOf(dev.PayeeBank).Balance; open == 0 && got == want {
			return
		} else if time.Now().After(end) {
			t.Errorf("the payee has %s, the scheme committed %s and has %d open transfers", got, want, open)
			return
		}
	}
}

// cents is what a transfer at the scheme is about.
func cents(t *testing.T, transfer simhub.Transfer) int64 {
	t.Helper()
	amount, err := money.Parse(transfer.Amount.Amount, transfer.Amount.Currency)
	if err != nil {
		t.Fatalf("the scheme has a transfer of %+v: %v", transfer.Amount, err)
	}
	return amount.Minor
}

// judge compares what payhub said of each payment with the scheme's books and both ledgers' files.
func judge(t *testing.T, s *scheme, payments []*drawn, hits int) {
	t.Helper()
	read := func(bank string) books.Books {
		b, err := books.Read(t.Context(), filepath.Join(s.Data, "ledger-"+bank+".db"), t.TempDir())
		if err != nil {
			t.Fatal(err)
		}
		books.AtRest(bank, b, t.Errorf, t.Errorf)
		return b
	}
	payer, payee := read(dev.PayerBank), read(dev.PayeeBank)
	books.Cleared(t.Errorf, payer, payee)
	debits, credits := books.Footprints(payer), books.Footprints(payee)
	seen, codes := map[string]int{}, map[string]int{}
	for _, d := range payments {
		debit, credit := debits[d.id], credits[d.id]
		delete(debits, d.id)
		delete(credits, d.id)
		transfer, _ := s.hub.Transfer(d.id)
		seen[d.last.TransferState]++
		codes[d.last.Code()]++
		switch {
		case d.last.TransferState == "COMMITTED" && transfer.State == fspiop.StateCommitted && cents(t, transfer) == d.cents &&
			debit.Is("book", -d.cents) && credit.Is("credit", d.cents):
		case d.last.TransferState == "ABORTED" && transfer.State != fspiop.StateCommitted && debit.Net == 0 && credit.Net == 0:
		default:
			t.Errorf("payment %d (%s, %d cents) is %s %q; the scheme has %+v, the payer's ledger %+v, the payee's %+v",
				d.number, d.id, d.cents, d.last.TransferState, d.last.Code(), transfer, debit, credit)
		}
	}
	if len(debits)+len(credits) > 0 {
		t.Errorf("the ledgers have payments that nobody made: %+v %+v", debits, credits)
	}
	t.Logf("%d payments, %d faults hit: %v, codes %v", len(payments), hits, seen, codes)
	if seen["COMMITTED"] == 0 || seen["ABORTED"] == 0 || hits == 0 {
		t.Error("the run shows nothing: it needs payments of both ends, and faults")
	}
}
