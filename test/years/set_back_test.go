//go:build slow

package years

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// snapshot copies the data folder of the stopped node, and returns what puts it back. The ledgers stay, as they would on a server.
func (s *site) snapshot() (putBack func()) {
	data, copied := s.path("data/node-0"), s.t.TempDir()
	must(s.t, os.CopyFS(copied, os.DirFS(data)))
	return func() {
		for folder, losesLedgers := range map[string]bool{data: false, copied: true} {
			entries, err := os.ReadDir(folder)
			must(s.t, err)
			for _, entry := range entries {
				if strings.HasPrefix(entry.Name(), "ledger-") == losesLedgers {
					must(s.t, os.RemoveAll(folder+"/"+entry.Name()))
				}
			}
		}
		must(s.t, os.CopyFS(data, os.DirFS(copied)))
	}
}

func (s *site) balances() string {
	return s.run(operator, "account list --tenant greenbank") + s.run(operator, "account list --tenant bluebank")
}

// schedule orders a payment of 7.00 for later.
func (s *site) schedule(in time.Duration) {
	s.post("/v1/payments", "scheduled", `{"from": {"type": "MSISDN", "id": "`+s.payer+`"},
		"to": {"type": "MSISDN", "id": "`+s.payee+`", "institution": "bluebank"},
		"amount": "7.00", "currency": "USD", "executeAt": "`+time.Now().Add(in).UTC().Format(time.RFC3339)+`"}`)
}

// expectStop checks that the hub says why it is stopped, and moves no money while its periodic jobs become due.
func (s *site) expectStop() {
	s.t.Helper()
	const reason = "stores have records that its engine lacks"
	before := s.balances()
	if !slices.Contains(s.flags, "none") { // The list of work needs an operations store.
		s.until(reason, operator, "work list")
	}
	s.expectRefusal(reason, admin, "doctor")
	s.expectRefusal(reason, client, "transfer create --tenant greenbank --payee-fsp bluebank --amount 1.00 --currency USD",
		"--payer", s.payer, "--payee", s.payee)
	s.expectRefusal("only a restored one", operator, "backup recover --reason test")
	time.Sleep(70 * time.Second)
	if after := s.balances(); after != before {
		s.t.Errorf("the stopped hub has changed the balances from\n%s\nto\n%s", before, after)
	}
}

func TestAnEmptyClusterPaysNothingBesideUsedStores(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newSite(t, "")
		s.open()
		time.Sleep(65 * time.Second)
		before := s.books()
		for _, s.flags = range [][]string{
			{"--backup.store", t.TempDir()}, // Only the operations store shows it.
			{"--operations.store", "none"},  // Only the archive does.
		} {
			s.stop()
			s.loseEngine()
			s.start()
			s.expectStop()
		}
		s.stop()
		s.flags = nil
		s.restore()
		s.expectBooks(before)
		s.pay()
		s.verifyAudit()
	})
}

func TestAnEngineThatWasSetBackIsRestoredToTheSameBooks(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newSite(t, "")
		s.open()
		time.Sleep(65 * time.Second)
		s.stop()
		putBack := s.snapshot()
		s.start()
		s.pay()
		time.Sleep(2 * time.Second)
		before := s.books()
		s.stop()
		putBack()
		time.Sleep(day) // A backup is due, and would hide the one that the restore needs.
		s.start()
		s.expectStop()
		s.stop()
		s.restore()
		s.expectBooks(before)
		s.pay()
		s.verifyAudit()
	})
}

func TestAnApprovedActionAcceptsAnEngineThatWasSetBack(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newSite(t, "")
		s.open()
		s.schedule(time.Hour)
		s.stop()
		putBack := s.snapshot()
		s.start()
		s.pay()
		time.Sleep(2 * time.Second)
		before := s.balances()
		s.stop()
		putBack()
		time.Sleep(time.Hour)
		s.start()
		s.expectStop()
		s.flags = []string{"--backup.store", t.TempDir()}
		s.pass(time.Second) // The stop is in the log, so another store does not end it.
		s.expectStop()
		if now := s.balances(); now != before {
			t.Errorf("the payment that was due at the start has changed the balances to\n%s", now)
		}
		s.act("backup recover --nothing")
		s.until("991.00", operator, "account list --tenant greenbank")
		s.pay()
	})
}

func TestAnAcceptedLossNeedsANewOperationsStore(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newSite(t, "")
		s.open()
		time.Sleep(65 * time.Second)
		s.flags = []string{"--backup.store", t.TempDir()}
		s.stop()
		s.loseEngine()
		s.start()
		s.expectStop()
		s.act("backup recover --nothing")
		time.Sleep(10 * time.Second)
		s.expectStop()

		s.stop()
		files, _ := filepath.Glob(s.path("data/node-0/operations.db*")) // The pattern is valid.
		for _, file := range files {
			must(t, os.Remove(file))
		}
		s.start()
		s.act("backup recover --nothing")
		time.Sleep(10 * time.Second)
		s.pay()
	})
}

func TestAStoreThatIsDownAtTheStartIsComparedLater(t *testing.T) {
	t.Setenv("AWS_ACCESS_KEY_ID", "id")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "secret")
	hubtest.Test(t, func(t *testing.T) {
		b := startBucket(t)
		s := newSite(t, b.address)
		s.open()
		s.stop()
		putBack := s.snapshot()
		s.start()
		s.pay()
		time.Sleep(2 * time.Second)
		s.stop()
		putBack()
		b.set(down)
		s.start()
		s.pay()
		b.set(works)
		time.Sleep(time.Minute)
		s.expectStop()
		s.act("backup recover --nothing")
		time.Sleep(15 * time.Second) // The same finding does not stop the hub again.
		s.order("accepted")
		s.until("996.00", operator, "account list --tenant greenbank")
	})
}
