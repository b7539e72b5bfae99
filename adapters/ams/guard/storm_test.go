package guard_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/amstest"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/testkit/blnktest"
	"github.com/payhub/payhub/internal/testkit/fineracttest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const (
	transfers = 60
	opening   = 1_000_000
)

// Workers that know nothing of each other hold, book, release, credit and reverse the same transfers at the same time, over a
// network that loses, delays and doubles; a third of all requests fails. Whatever each of them was told is true in the end: a hold
// ended in one way, nothing happened twice, and the accounts have what the answers say.
func TestNothingIsDoneTwiceInAStorm(t *testing.T) {
	for name, factory := range map[string]amstest.Factory{"fineract": fineracttest.New, "blnk": blnktest.New} {
		for seed := range uint64(2) {
			t.Run(fmt.Sprint(name, " ", seed), func(t *testing.T) {
				subject, err := factory()
				if err != nil {
					t.Fatal(err)
				}
				s := &stormed{T: t, subject: subject, ended: map[ams.Reference]map[ams.Kind]bool{}}
				s.run(seed)
				if err := subject.Close(); err != nil {
					t.Error(err)
				}
			})
		}
	}
}

type stormed struct {
	*testing.T
	subject amstest.Subject
	mu      sync.Mutex
	// ended is what anybody was told about an operation: both a yes and a no is wrong.
	ended map[ams.Reference]map[ams.Kind]bool
}

func (s *stormed) run(seed uint64) {
	s.Helper()
	for _, account := range []ams.Account{"alice", "bob"} {
		alias := ams.PartyID{Type: "MSISDN", Identifier: "27" + string(account)}
		if err := s.subject.OpenAccount(account, string(account), money.Amount{Minor: opening, Currency: "USD"}, alias); err != nil {
			s.Fatal(err)
		}
	}
	network := s.subject.(amstest.Networked).Network()
	network.Storm(seed, 0.33)
	var working sync.WaitGroup
	for worker := range uint64(4) {
		working.Go(func() { s.work(rand.New(rand.NewPCG(seed, worker))) })
	}
	working.Wait()
	network.Storm(seed, 0)
	network.Arrive()
	s.settle()
	s.judge()
}

// work asks for operations in any order; some it gives up.
func (s *stormed) work(random *rand.Rand) {
	network := s.subject.(amstest.Networked).Network()
	for range 4 * transfers {
		s.ask(random.IntN(transfers), random.IntN(5), 40*time.Millisecond)
		if random.IntN(8) == 0 {
			network.Arrive()
		}
	}
}

// settle asks for everything again until it is known.
func (s *stormed) settle() {
	for n := range transfers {
		for _, what := range []int{0, 2, 1, 3, 4} {
			known := false
			for range 40 {
				if known = s.ask(n, what, 5*time.Second); known {
					break
				}
			}
			if !known {
				s.Errorf("operation %d of transfer %d is not known in the end", what, n)
			}
		}
	}
}

// ask asks for one operation of a transfer and remembers what it was told; false when that says nothing.
func (s *stormed) ask(n, what int, patience time.Duration) bool {
	ctx, cancel := context.WithTimeout(s.Context(), patience)
	defer cancel()
	id, sum := fmt.Sprintf("t%d", n), cents(n)
	ref := func(o ams.Operation) ams.Reference { return ams.ReferenceOf(id, o) }
	system := s.subject.System()
	var outcome ams.Outcome[ams.Receipt]
	var asked ams.Operation
	switch what {
	case 0:
		asked = ams.OperationHold
		outcome = system.Hold(ctx, ams.HoldRequest{Reference: ref(asked), Account: "alice", Amount: sum})
	case 1:
		asked = ams.OperationBook
		outcome = system.Book(ctx, ams.BookRequest{Reference: ref(asked), Hold: ref(ams.OperationHold), Amount: sum})
	case 2:
		asked = ams.OperationRelease
		outcome = system.Release(ctx, ams.ReleaseRequest{Reference: ref(asked), Hold: ref(ams.OperationHold)})
	case 3:
		asked = ams.OperationCredit
		outcome = system.Credit(ctx, ams.CreditRequest{Reference: ref(asked), Account: "bob", Amount: sum})
	default:
		if n%2 == 0 {
			return true // half of the credits stay
		}
		asked = ams.OperationReverse
		outcome = system.Reverse(ctx, ams.ReverseRequest{Reference: ref(asked), Original: ref(ams.OperationCredit)})
	}
	if outcome.Kind() != ams.KindDone && outcome.Kind() != ams.KindRejected {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ended[ref(asked)] == nil {
		s.ended[ref(asked)] = map[ams.Kind]bool{}
	}
	s.ended[ref(asked)][outcome.Kind()] = true
	return true
}

func usd(minor int64) money.Amount { return money.Amount{Minor: minor, Currency: "USD"} }

func cents(n int) money.Amount { return usd(int64(n + 1)) }

// judge holds what was told against the books.
func (s *stormed) judge() {
	alice, bob := int64(opening), int64(opening)
	for n := range transfers {
		state := func(o ams.Operation) ams.State {
			status, _ := s.subject.System().Status(s.Context(), ams.ReferenceOf(fmt.Sprintf("t%d", n), o)).Value()
			return status.State
		}
		told := func(o ams.Operation) map[ams.Kind]bool { return s.ended[ams.ReferenceOf(fmt.Sprintf("t%d", n), o)] }
		hold, book, release, credit, reverse := state(ams.OperationHold), state(ams.OperationBook), state(ams.OperationRelease), state(ams.OperationCredit), state(ams.OperationReverse)
		if book == ams.StateBooked {
			alice -= cents(n).Minor
		}
		if credit == ams.StateBooked {
			bob += cents(n).Minor
		}
		booked, released := book == ams.StateBooked, release == ams.StateReleased
		if booked == released || booked && hold != ams.StateBooked || reverse == ams.StateReversed && credit == ams.StateBooked {
			s.Errorf("transfer %d: hold %s, book %s, release %s, credit %s, reverse %s", n, hold, book, release, credit, reverse)
		}
		for _, o := range []ams.Operation{ams.OperationBook, ams.OperationRelease} {
			if len(told(o)) > 1 {
				s.Errorf("transfer %d: of the %s somebody was told yes and somebody no", n, o)
			}
		}
	}
	s.Logf("%d transfers, %s of alice booked, %s credited to bob", transfers, usd(opening-alice), usd(bob-opening))
	for account, want := range map[ams.Account]int64{"alice": alice, "bob": bob} {
		balance, _ := s.subject.System().Balance(s.Context(), account).Value()
		if balance.Ledger.Minor != want || balance.Held.Minor != 0 {
			s.Errorf("%s has %s, %s held; the operations say %d", account, balance.Ledger, balance.Held, want)
		}
	}
}
