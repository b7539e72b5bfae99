package reaper_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/phee/jobs"
	"github.com/payhub/payhub/internal/phee/reaper"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/ledgertest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func usd(cents int64) money.Amount { return money.Amount{Minor: cents, Currency: "USD"} }

// stage is a tenant with a ledger, an engine whose clock is the ledger's, and the reaper's worker.
type stage struct {
	*testing.T
	client *sdk.Client
	clock  *clock
	books  *ledgertest.Subject

	mu       sync.Mutex
	payments map[string]contract.Outcome
	schemes  map[string]contract.Outcome
	asked    map[string]int

	// refusals is how many more releases are refused, as by a system whose holds do not survive a freeze.
	refusals atomic.Int64
	// incomplete makes every search for holds incomplete, and logged counts the reaper's log lines.
	incomplete atomic.Bool
	logged     atomic.Int64
}

// refusing is the stage's ledger with its refusals.
type refusing struct {
	ams.System
	left *atomic.Int64
}

func (r refusing) Release(ctx context.Context, request ams.ReleaseRequest) ams.Outcome[ams.Receipt] {
	if r.left.Add(-1) >= 0 {
		return ams.Rejected[ams.Receipt](ams.CodeAccountFrozen, "frozen")
	}
	return r.System.Release(ctx, request)
}

// searching is the stage's ledger with its search for holds.
type searching struct {
	ams.System
	lister     ams.HoldLister
	incomplete *atomic.Bool
}

func (s searching) HeldBefore(ctx context.Context, before time.Time, limit int) ams.Outcome[[]ams.HeldAmount] {
	listed := s.lister.HeldBefore(ctx, before, limit)
	if found, ok := listed.Value(); ok && s.incomplete.Load() {
		return ams.NotSent[[]ams.HeldAmount](&ams.IncompleteHolds{Found: found, Cause: errors.New("an account timed out")})
	}
	return listed
}

func (s *stage) Write(line []byte) (int, error) {
	s.logged.Add(1)
	return len(line), nil
}

func newStage(t *testing.T) *stage {
	t.Helper()
	books, err := ledgertest.Make()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := books.Close(); err != nil {
			t.Error(err)
		}
	})
	if err := books.OpenAccount("alice", "Alice", usd(1000), ams.PartyID{Type: "MSISDN", Identifier: "27"}); err != nil {
		t.Fatal(err)
	}
	s := &stage{T: t, books: books, payments: map[string]contract.Outcome{}, schemes: map[string]contract.Outcome{}, asked: map[string]int{}}
	s.client, s.clock = engine(t, books.Now())
	systems := func(tenant string) (ams.System, bool) {
		return searching{books.Ledger, books.Ledger, &s.incomplete}, tenant == "green"
	}
	handlers := reaper.Handlers(reaper.Options{
		Systems: systems, Engine: s.client, Now: s.clock.now, Log: slog.New(slog.NewTextHandler(s, nil)), Released: reaper.Tells(s.client, nil),
		Payments: func(_ context.Context, _, id string) (contract.HoldPaymentResult, error) {
			return contract.HoldPaymentResult{Result: contract.Result{Outcome: s.answer("payment", s.payments, id)}, PayeeTenant: "blue"}, nil
		},
		Scheme: func(_ context.Context, r contract.SchemeStateRequest) (contract.Result, error) {
			if r.PayeeTenant != "blue" {
				return contract.Result{}, fmt.Errorf("the payee's tenant is %q", r.PayeeTenant)
			}
			outcome := s.answer("scheme", s.schemes, r.TransactionID)
			if outcome == "" {
				return contract.Result{}, errors.New("no answer")
			}
			return contract.Result{Outcome: outcome}, nil
		},
	})
	release := jobs.Release(func(string) (ams.System, bool) { return refusing{books.Ledger, &s.refusals}, true })
	worker := s.client.NewWorker(append(handlers, release), sdk.Name("reaper"))
	ctx, stop := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- worker.Run(ctx) }()
	t.Cleanup(func() {
		stop()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	return s
}

func (s *stage) answer(what string, from map[string]contract.Outcome, id string) contract.Outcome {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.asked[what+" "+id]++
	return from[id]
}

func (s *stage) times(what string) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.asked[what]
}

// say sets what becomes of a payment, in the engine and at the scheme.
func (s *stage) say(id string, payment, scheme contract.Outcome) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.payments[id], s.schemes[id] = payment, scheme
}

func (s *stage) hold(id string, expires time.Time) {
	s.Helper()
	outcome := s.books.Hold(s.Context(), ams.HoldRequest{Reference: ams.Reference(contract.Key(id, contract.OpHold)), Account: "alice", Amount: usd(100), Expires: expires})
	if outcome.Err() != nil {
		s.Fatal(outcome.Err())
	}
}

func (s *stage) held(id string) bool {
	status, _ := s.books.Status(s.Context(), ams.Reference(contract.Key(id, contract.OpHold))).Value()
	return status.State == ams.StateHeld
}

func (s *stage) advance(by time.Duration) {
	_ = s.books.Advance(by)
	s.clock.advance(by)
}

func (s *stage) start() {
	s.Helper()
	for range 2 { // every node does it at its start
		if err := reaper.Start(s.Context(), s.client, "green", time.Hour, 10*time.Minute); err != nil {
			s.Fatal(err)
		}
	}
}

// decide is what a person sends about a hold.
func (s *stage) decide(id string, decision contract.Decision) {
	s.Helper()
	err := s.client.Publish(s.Context(), sdk.Message{
		Name: contract.MessageOperatorDecision, CorrelationKey: contract.Key(id, contract.OpRelease), TimeToLive: time.Hour,
		Variables: contract.OperatorMessage{Operator: contract.OperatorDecision{Decision: decision, Reason: "seen", By: "ann"}},
	})
	if err != nil {
		s.Fatal(err)
	}
}

// until moves the clock in steps until something is so: pauses end one by one.
func (s *stage) until(what string, is func() bool) {
	s.Helper()
	testkit.Eventually(s.T, what, func() bool {
		if is() {
			return true
		}
		s.advance(5 * time.Minute)
		time.Sleep(10 * time.Millisecond)
		return is()
	})
}

func TestAHoldOfAPaymentThatIsSurelyOverIsReleased(t *testing.T) {
	for _, scheme := range []contract.Outcome{contract.None, contract.Rejected} {
		t.Run(string(scheme), func(t *testing.T) {
			s := newStage(t)
			s.hold("old", time.Time{})
			s.say("old", contract.Rejected, scheme)
			s.advance(2 * time.Hour)
			s.hold("young", time.Time{})
			s.hold("unexpired", s.clock.now().Add(48*time.Hour))
			s.start()
			testkit.Eventually(t, "the old hold is released", func() bool { return !s.held("old") })
			if !s.held("young") || !s.held("unexpired") {
				t.Error("a hold that may be needed was released")
			}
			if n := s.times("payment young") + s.times("payment unexpired"); n != 0 {
				t.Errorf("holds that are not old were asked about %d times", n)
			}
		})
	}
}

// A hold is checked once only, so its check must outlast a frozen account.
func TestAReleaseThatIsRefusedIsRepeated(t *testing.T) {
	s := newStage(t)
	s.hold("h", time.Time{})
	s.say("h", contract.Rejected, contract.Rejected)
	s.refusals.Store(2)
	s.advance(2 * time.Hour)
	s.start()
	s.until("the hold is released", func() bool { return !s.held("h") })
}

func TestAHoldIsKeptWhileMoneyMayMove(t *testing.T) {
	for _, test := range []struct {
		name            string
		payment, scheme contract.Outcome
	}{
		{"the payment runs", contract.Unknown, contract.None},
		{"the payment is committed", contract.Done, contract.None},
		{"nobody knows the payment", contract.None, contract.None},
		{"the scheme committed", contract.Rejected, contract.Done},
		{"the scheme does not say", contract.Rejected, contract.Unknown},
		{"the scheme does not answer", contract.Rejected, ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			s := newStage(t)
			s.hold("h", time.Time{})
			s.say("h", test.payment, test.scheme)
			s.advance(2 * time.Hour)
			s.start()
			s.until("it is asked about three times", func() bool { return s.times("payment h") >= 3 })
			if !s.held("h") {
				t.Fatal("the hold was released")
			}
			s.say("h", contract.Rejected, contract.Rejected) // what it came to in the end
			s.until("it is released", func() bool { return !s.held("h") })
		})
	}
}

func TestAPersonDecidesAboutAHold(t *testing.T) {
	s := newStage(t)
	for _, id := range []string{"never", "did", "again"} {
		s.hold(id, time.Time{})
		s.say(id, contract.None, contract.None)
	}
	s.advance(2 * time.Hour)
	s.start()
	testkit.Eventually(t, "all are asked about", func() bool {
		return s.times("payment never") > 0 && s.times("payment did") > 0 && s.times("payment again") > 0
	})
	s.decide("never", contract.DecideRejected)
	testkit.Eventually(t, "what never happened is released", func() bool { return !s.held("never") })
	s.say("again", contract.Rejected, contract.None)
	s.decide("again", contract.DecideRetry)
	testkit.Eventually(t, "what is asked again is released", func() bool { return !s.held("again") })
	s.decide("did", contract.DecideDone)
	check := func() sdk.InstanceView {
		view, _ := s.client.Lookup(t.Context(), sdk.OnceKey{Tenant: "green", API: "reaper.hold", Key: "did:hold"})
		return view
	}
	testkit.Eventually(t, "the check has ended", func() bool { return check().Completed })
	first, asked := check(), s.times("payment did")
	s.until("three more searches have seen the hold", func() bool { return s.times("payment did") >= asked+3 })
	if last := check(); !s.held("did") || last.Key != first.Key {
		t.Errorf("a hold that a person keeps: held %t, checked by %d and then by %d", s.held("did"), first.Key, last.Key)
	}
}

func TestTheReaperGoesOnLooking(t *testing.T) {
	s := newStage(t)
	s.start()
	for i := range 3 {
		id := fmt.Sprint("h", i)
		s.hold(id, time.Time{})
		s.say(id, contract.Rejected, contract.None)
		s.until(id+" is released", func() bool { return !s.held(id) })
	}
}

// A payment may be cancelled while its credit is on the way.
func TestACreditWithoutATraceIsFenced(t *testing.T) {
	s := newStage(t)
	ask := reaper.LocalScheme(func(string) (ams.System, bool) { return s.books.Ledger, true })
	for range 2 {
		if got, err := ask(t.Context(), contract.SchemeStateRequest{TransactionID: "t-1"}); err != nil || got.Outcome != contract.None && got.Outcome != contract.Rejected {
			t.Fatalf("%+v, %v", got, err)
		}
	}
	if s.books.Credit(t.Context(), ams.CreditRequest{Reference: "t-1:credit", Account: "alice", Amount: usd(100)}).Err() == nil {
		t.Error("the payee is credited after the hold may have been released")
	}
}

func TestAnIncompleteSearchIsLoggedAndItsHoldsAreChecked(t *testing.T) {
	s := newStage(t)
	s.incomplete.Store(true)
	s.hold("old", time.Time{})
	s.say("old", contract.Rejected, contract.None)
	s.advance(2 * time.Hour)
	s.start()
	testkit.Eventually(t, "the old hold is released", func() bool { return !s.held("old") })
	if s.logged.Load() == 0 {
		t.Error("nothing was logged")
	}
}
