package setback_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/execution/setback"
)

// registers is an engine in memory that has only journals.
type registers struct {
	mu       sync.Mutex
	keys     []sdk.OnceKey
	journals [][]sdk.JournalEntry
	commands int
}

func (r *registers) CreateOnce(_ context.Context, once sdk.Once) (sdk.Instance, bool, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.commands++
	isNew := !slices.Contains(r.keys, once.OnceKey)
	if isNew {
		r.keys, r.journals = append(r.keys, once.OnceKey), append(r.journals, nil)
	}
	return sdk.Instance{Key: int64(slices.Index(r.keys, once.OnceKey))}, isNew, nil
}

func (r *registers) Lookup(_ context.Context, key sdk.OnceKey) (sdk.InstanceView, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if i := slices.Index(r.keys, key); i >= 0 {
		return sdk.InstanceView{Journal: slices.Clone(r.journals[i])}, nil
	}
	return sdk.InstanceView{}, sdk.ErrNotFound
}

func (r *registers) AppendJournal(_ context.Context, a sdk.Append) ([]byte, bool, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.commands++
	if a.Unique && slices.ContainsFunc(r.journals[a.Instance], func(e sdk.JournalEntry) bool { return e.Name == a.Name }) {
		return nil, false, nil
	}
	text, err := json.Marshal(a.Variables)
	r.journals[a.Instance] = append(r.journals[a.Instance], sdk.JournalEntry{Name: a.Name, Variables: text, At: time.Now()})
	return text, true, err
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func usd(minor int64) money.Amount { return money.Amount{Minor: minor, Currency: "USD"} }

// node has no witness if it stands for one of an earlier release.
type node struct {
	*ledger.Ledger
	*setback.Witness
}

func open(t *testing.T, path string) node {
	books, err := ledger.Open(t.Context(), ledger.Options{Path: path})
	must(t, err)
	t.Cleanup(func() { _ = books.Close() })
	must(t, books.OpenAccount(t.Context(), ledger.AccountSpec{Account: "alice", Opening: usd(1000)}))
	return node{Ledger: books}
}

func openWatched(t *testing.T, path string, engine *registers) node {
	n := open(t, path)
	n.Witness = setback.New(setback.Options{
		Books: n.Ledger, Engine: engine, Owner: "green", File: filepath.Join(t.TempDir(), "mark"), Now: time.Now,
		Log: slog.New(slog.DiscardHandler),
	})
	return n
}

func (n node) hold(t *testing.T, reference ams.Reference, minor int64) error {
	return n.Hold(t.Context(), ams.HoldRequest{Reference: reference, Account: "alice", Amount: usd(minor)}).Err()
}

func (n node) shutDown(t *testing.T) {
	if n.Witness != nil {
		n.Witness.Close(t.Context())
	}
	must(t, n.Ledger.Close())
}

// copyOf returns the path of a copy of closed books.
func copyOf(t *testing.T, path string) string {
	content, err := os.ReadFile(path)
	must(t, err)
	copied := filepath.Join(t.TempDir(), "copy.db")
	must(t, os.WriteFile(copied, content, 0o600))
	return copied
}

func expectStopped(t *testing.T, err error) {
	t.Helper()
	if !errors.Is(err, setback.ErrStopped) || !errors.Is(err, ams.ErrNotSent) {
		t.Fatalf("the call ends with %v, and should not have been sent", err)
	}
}

// lose returns books that lack a hold of 900, which a node with a witness has confirmed.
func lose(t *testing.T, engine *registers) (path string) {
	current := filepath.Join(t.TempDir(), "books.db")
	open(t, current).shutDown(t)
	earlier := copyOf(t, current)
	n := openWatched(t, current, engine)
	must(t, n.hold(t, "lost", 900))
	n.shutDown(t)
	return earlier
}

func TestACountThatHasGrownBackHidesNothing(t *testing.T) {
	engine := &registers{}
	path := lose(t, engine)
	old := open(t, path)
	must(t, old.hold(t, "newer", 300))
	must(t, old.hold(t, "newest", 300))
	old.shutDown(t)

	n := openWatched(t, path, engine)
	expectStopped(t, n.hold(t, "next", 1))
	expectStopped(t, n.Status(t.Context(), "lost").Err())
	expectStopped(t, n.LookupParty(t.Context(), ams.PartyID{Type: "MSISDN", Identifier: "1"}).Err())
	must(t, n.Health(t.Context()))
}

func TestARepairIgnoresFundsAndBlocksAndListsWhatIsOwed(t *testing.T) {
	ctx, engine := t.Context(), &registers{}
	path := lose(t, engine)
	old := open(t, path)
	must(t, old.hold(t, "newer", 600))
	must(t, old.SetStanding(ctx, "alice", ams.StandingFrozen))
	old.shutDown(t)
	n := openWatched(t, path, engine)

	debit := []ams.TransferEntry{{Account: "alice", Amount: usd(900)}}
	refusal := &ams.Rejection{Code: ams.CodeInsufficientFunds, Reason: "as it was"}
	for range 2 {
		for _, r := range []ledger.Record{
			{Operation: ams.OperationHold, Reference: "lost", Account: "alice", Amount: usd(900), Debits: debit},
			{Operation: ams.OperationBook, Reference: "booked", Target: "lost", Amount: usd(900)},
			{Operation: ams.OperationHold, Reference: "refused", Account: "alice", Amount: usd(1), Rejection: refusal},
			{Operation: ams.OperationRelease, Reference: "fence", Target: "late"},
			{Funding: "cash", Account: "alice", Amount: usd(200)},
		} {
			must(t, n.Repost(ctx, r))
		}
		owed, err := n.CollectOverdrafts(ctx)
		if want := []ams.TransferEntry{{Account: "alice", Amount: usd(300)}}; err != nil || !slices.Equal(owed, want) {
			t.Fatalf("the overdrafts are %v (%v), want %v", owed, err, want)
		}
	}
	withoutHold := ledger.Record{Operation: ams.OperationBook, Reference: "b", Target: "none", Amount: usd(1)}
	if err := n.Repost(ctx, withoutHold); !errors.As(err, new(ams.Rejection)) {
		t.Errorf("a booking without a hold ends with %v", err)
	}
	stop, err := n.Last(ctx)
	must(t, err)
	must(t, n.Lift(ctx, stop.Number, "action"))
	for reference, want := range map[ams.Reference]ams.State{
		"lost": ams.StateBooked, "refused": ams.StateRejected, "late": ams.StateReleased, "b": ams.StateNone,
	} {
		if got, _ := n.Status(ctx, reference).Value(); got.State != want {
			t.Errorf("%s is %q, want %s", reference, got.State, want)
		}
	}
	must(t, n.Ledger.Check(ctx))
}

func TestBooksThatAreAheadOfTheLogGoOnAndPaymentsCostNoCommand(t *testing.T) {
	engine, path := &registers{}, filepath.Join(t.TempDir(), "books.db")
	first := openWatched(t, path, engine)
	must(t, first.hold(t, "known", 1))
	first.shutDown(t)
	ahead := open(t, path)
	must(t, ahead.hold(t, "unknown", 1))
	ahead.shutDown(t)

	n, before := openWatched(t, path, engine), engine.commands
	for i := range 20 {
		must(t, n.hold(t, ams.Reference(fmt.Sprint(i)), 1))
	}
	if engine.commands != before {
		t.Errorf("the holds have cost %d commands", engine.commands-before)
	}
}
