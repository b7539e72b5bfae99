package reaper_test

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/fineract"
	pheenotes "github.com/payhub/payhub/internal/phee/notes"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
	"github.com/payhub/payhub/internal/testkit/fineracttest"
)

// Of many who write a note at once one is the first, and everybody is told so; nobody is told of what another tenant noted.
func TestANoteInTheLogIsWrittenOnce(t *testing.T) {
	client, _ := engine(t, time.Now())
	notes := pheenotes.InInstances(client, "green")
	if there, err := notes.Read(t.Context(), "end:t"); there != nil || err != nil {
		t.Fatalf("before it is written: %q, %v", there, err)
	}
	var writing sync.WaitGroup
	var first atomic.Int64
	values := make([]string, 20)
	for i := range values {
		writing.Go(func() {
			there, written, err := notes.Once(t.Context(), "end:t", []byte{'a' + byte(i%4)})
			if err != nil {
				t.Error(err)
			}
			if written {
				first.Add(1)
			}
			values[i] = string(there)
		})
	}
	writing.Wait()
	there, err := notes.Read(t.Context(), "end:t")
	if err != nil || first.Load() != 1 {
		t.Fatalf("%d were told that they were the first; %v", first.Load(), err)
	}
	for _, value := range values {
		if value != string(there) {
			t.Errorf("one was told %q, it is %q", value, there)
		}
	}
	if other, err := pheenotes.InInstances(client, "blue").Read(t.Context(), "end:t"); other != nil || err != nil {
		t.Errorf("another tenant reads %q, %v", other, err)
	}
}

// The adapter works with notes in the log: another worker, with no memory of its own, knows what the first one did.
func TestFineractWithNotesInTheLog(t *testing.T) {
	client, _ := engine(t, time.Now())
	subject, err := fineracttest.Make(fineractdouble.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := subject.Close(); err != nil {
			t.Error(err)
		}
	}()
	if err := subject.OpenAccount("alice", "Alice", usd(1000), ams.PartyID{Type: "MSISDN", Identifier: "27"}); err != nil {
		t.Fatal(err)
	}
	worker := func() ams.System {
		system, err := fineract.New(fineract.Options{
			URL: subject.Server.URL + fineractdouble.Root, Tenant: fineracttest.Tenant, User: "mifos", Password: "password",
			Notes: pheenotes.InInstances(client, "green"),
		})
		if err != nil {
			t.Fatal(err)
		}
		return system
	}
	hold := ams.HoldRequest{Reference: "t:hold", Account: "alice", Amount: usd(200)}
	held, _ := worker().Hold(t.Context(), hold).Value()
	if again, _ := worker().Hold(t.Context(), hold).Value(); again != held || held.Amount != usd(200) {
		t.Errorf("held %+v, then %+v", held, again)
	}
	if err := worker().Release(t.Context(), ams.ReleaseRequest{Reference: "t:release", Hold: "t:hold"}).Err(); err != nil {
		t.Error(err)
	}
	// Fineract itself would book it now.
	outcome := worker().Book(t.Context(), ams.BookRequest{Reference: "t:book", Hold: "t:hold", Amount: usd(200)})
	if no, refused := outcome.Rejection(); !refused || no.Code != ams.CodeHoldReleased {
		t.Errorf("a booking after the release: %s", outcome)
	}
	status, _ := worker().Status(t.Context(), "t:hold").Value()
	if status.State != ams.StateReleased || status.By != "t:release" {
		t.Errorf("status %+v", status)
	}
}

// Where the log cannot be reached nothing is sent.
func TestWithoutNotesNothingIsSent(t *testing.T) {
	subject, err := fineracttest.Make(fineractdouble.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = subject.Close() }()
	if err := subject.OpenAccount("alice", "Alice", usd(1000), ams.PartyID{Type: "MSISDN", Identifier: "27"}); err != nil {
		t.Fatal(err)
	}
	system, err := fineract.New(fineract.Options{
		URL: subject.Server.URL + fineractdouble.Root, Tenant: fineracttest.Tenant, User: "mifos", Password: "password", Notes: noNotes{},
	})
	if err != nil {
		t.Fatal(err)
	}
	if outcome := system.Hold(t.Context(), ams.HoldRequest{Reference: "t:hold", Account: "alice", Amount: usd(200)}); !errors.Is(outcome.Err(), ams.ErrNotSent) {
		t.Errorf("a hold without notes: %s", outcome)
	}
	if system.Health(t.Context()) == nil {
		t.Error("it is healthy without notes")
	}
	if balance, _ := subject.System().Balance(t.Context(), "alice").Value(); balance.Held != usd(0) {
		t.Errorf("%s is held", balance.Held)
	}
}

// noNotes are notes that nobody can reach.
type noNotes struct{}

var errUnreachable = errors.New("the engine cannot be reached")

func (noNotes) Once(context.Context, string, []byte) ([]byte, bool, error) {
	return nil, false, errUnreachable
}

func (noNotes) Read(context.Context, string) ([]byte, error) { return nil, errUnreachable }
