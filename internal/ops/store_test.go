package ops_test

import (
	"context"
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/payhub/payhub/internal/ops"
	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// filled opens a store with three payments; the second one waits at an incident.
func filled(t *testing.T) *ops.Store {
	t.Helper()
	file := filepath.Join(t.TempDir(), "with space?", "ops.db")
	store, err := ops.Open(context.Background(), file)
	if err == nil {
		t.Fatal("a store in a folder that does not exist was opened")
	}
	file = filepath.Join(t.TempDir(), "o?ps #1.db")
	store, err = ops.Open(context.Background(), file)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { store.Close() })
	c := ops.NewChanges(1, 0)
	c.Progress = ops.Progress{Position: 30, Timestamp: 3000}
	for key := int64(1); key <= 3; key++ {
		c.Instances[key] = &ops.InstanceChange{New: &ops.Instance{ProcessID: "pay", Version: 1, StartedAt: 1000 * key}}
		c.Instances[key].Add(key, ops.Event{Kind: ops.Entered, At: 1000 * key, ElementID: "task", Type: "SERVICE_TASK", Key: 100 + key, ScopeKey: key})
		c.Payments[key] = &ops.PaymentChange{ChangedAt: 1000 * key, Facts: map[string]json.RawMessage{
			"transactionId": json.RawMessage(`"t-` + string(rune('0'+key)) + `"`), "tenantId": json.RawMessage(`"greenbank"`),
		}}
	}
	c.Payments[3].Facts["tenantId"] = json.RawMessage(`"bluebank"`)
	c.Payments[3].Facts["payer"] = json.RawMessage(`"not a party"`)
	c.Payments[4] = &ops.PaymentChange{ChangedAt: 1, Facts: map[string]json.RawMessage{ // a registration: no payment
		"transactionId": json.RawMessage(`"t-4"`), "tenantId": json.RawMessage(`"greenbank"`), "amount": json.RawMessage(`{"amount":"","currency":""}`),
	}}
	c.Payments[5] = &ops.PaymentChange{ChangedAt: 1, Facts: map[string]json.RawMessage{ // a request to pay: in a list of its own
		"transactionId": json.RawMessage(`"t-5"`), "tenantId": json.RawMessage(`"greenbank"`), "consentTime": json.RawMessage(`"PT1H"`),
	}}
	c.Incidents[9] = &ops.Incident{InstanceKey: 2, ErrorType: "IO_MAPPING_ERROR", CreatedAt: 2500}
	c.Jobs[8] = &ops.Job{InstanceKey: 1, Type: "hold", CreatedAt: 1500}
	c.Messages[7] = &ops.Message{Name: "m", PublishedAt: 1700}
	if err := store.Apply(context.Background(), c); err != nil {
		t.Fatal(err)
	}
	return store
}

func TestWhatIsWrittenCanBeRead(t *testing.T) {
	store := filled(t)
	want, err := store.Instance(context.Background(), 2)
	if err != nil {
		t.Fatal(err)
	}
	text, err := json.Marshal(want)
	if err != nil {
		t.Fatal(err)
	}
	var got ops.Instance
	if err := json.Unmarshal(text, &got); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, got); diff != "" || !got.HasIncident {
		t.Errorf("%s%+v", diff, got)
	}
}

// An action is found by what it was done to, and its state follows from what was answered.
func TestAnActionGetsFurther(t *testing.T) {
	store := filled(t)
	at := int64(30)
	note := func(ended bool, variables string) ops.Action {
		t.Helper()
		c := ops.NewChanges(1, at)
		at++
		c.Progress = ops.Progress{Position: at, Timestamp: at}
		change := &ops.ActionChange{Variables: map[string]json.RawMessage{}, Ended: ended, ChangedAt: at}
		if err := json.Unmarshal([]byte(variables), &change.Variables); err != nil {
			t.Fatal(err)
		}
		c.Actions[77] = change
		if err := store.Apply(context.Background(), c); err != nil {
			t.Fatal(err)
		}
		found, err := store.Actions(context.Background(), ops.ActionFilter{Target: "t-2", By: "grace"}, ops.Page{})
		if err != nil || len(found.Items) != 1 || found.Items[0].InstanceKey != 77 || found.Items[0].Action.Reason != "why" {
			t.Fatalf("%+v %v", found, err)
		}
		recent, err := store.Recent(context.Background(), at)
		if err != nil || len(recent.Actions) != 1 || recent.Actions[0].State != string(found.Items[0].State) {
			t.Errorf("%+v %v", recent, err)
		}
		return found.Items[0]
	}
	if a := note(false, `{"action":{"id":"a-1","kind":"cancel","by":"grace","reason":"why","approval":true,"targets":[{"transactionId":"t-2"}]}}`); a.State != "WAITING" {
		t.Errorf("%+v", a)
	}
	if a := note(false, `{"approval":{"approve":true,"by":"grace"}}`); a.State != "WAITING" {
		t.Errorf("agreed to by the same person: %+v", a)
	}
	if a := note(false, `{"approval":{"approve":true,"by":"ada"}}`); a.State != "RUNNING" {
		t.Errorf("%+v", a)
	}
	if a := note(true, `{"actionResult":{"outcome":"partly"}}`); a.State != "PARTLY" {
		t.Errorf("%+v", a)
	}
}

func TestPagesFollowEachOtherWithoutGapOrRepeat(t *testing.T) {
	store := filled(t)
	var got []string
	for page := (ops.Page{Limit: 2}); ; {
		list, err := store.Transfers(context.Background(), ops.TransferFilter{}, page)
		if err != nil {
			t.Fatal(err)
		}
		for _, i := range list.Items {
			got = append(got, i.TransactionID)
		}
		got = append(got, "|")
		if page.After = list.Next; list.Next == "" {
			break
		}
	}
	if diff := cmp.Diff("t-3 t-2 | t-1 |", strings.Join(got, " ")); diff != "" {
		t.Error(diff)
	}
}

func TestOnePaymentHasItsSteps(t *testing.T) {
	got, err := filled(t).Transfer(context.Background(), "t-2")
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff([]ops.Step{{Key: 102, ScopeKey: 2, ElementID: "task", Type: "SERVICE_TASK", State: "ACTIVE", EnteredAt: 2000}}, got.Steps); diff != "" {
		t.Error(diff)
	}
	if got.State != "RECEIVED" || got.StartedAt != 2000 {
		t.Errorf("%+v", got)
	}
}

func TestEachPositionCountsOnce(t *testing.T) {
	store := filled(t)
	c := ops.NewChanges(1, 28)
	c.Progress.Position = 29
	if err := store.Apply(context.Background(), c); err == nil {
		t.Error("records before those in the store were taken")
	}
	c.Progress.Position = 30
	c.Jobs[8] = nil
	if err := store.Apply(context.Background(), c); err != nil {
		t.Errorf("a second try of what was committed: %v", err)
	}
	jobs, err := store.Jobs(context.Background(), ops.JobFilter{}, ops.Page{})
	if err != nil || len(jobs.Items) != 1 {
		t.Errorf("the second try changed something: %v %v", jobs, err)
	}
}

func TestAStoreIsReopenedWithWhatItHolds(t *testing.T) {
	file := filepath.Join(t.TempDir(), "ops.db")
	for want := range int64(3) {
		store, err := ops.Open(context.Background(), file)
		if err != nil {
			t.Fatal(err)
		}
		p, err := store.Progress(context.Background(), 1)
		if err != nil || p.Position != want {
			t.Errorf("position %d, want %d (%v)", p.Position, want, err)
		}
		c := ops.NewChanges(1, want)
		c.Progress.Position = want + 1
		if err := store.Apply(context.Background(), c); err != nil {
			t.Fatal(err)
		}
		store.Close()
	}
}
