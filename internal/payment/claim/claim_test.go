package claim_test

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/claim"
	"github.com/payhub/payhub/internal/payment/entry"
)

// engine keeps bound keys and journals as the real one does. test/rails claims on the real one.
type engine struct {
	keys     map[sdk.OnceKey][]int64
	journals [][]sdk.JournalEntry
	now      time.Time
	calls    int
}

func newEngine() *engine { return &engine{keys: map[sdk.OnceKey][]int64{}, now: time.UnixMilli(1e12)} }

func (e *engine) Claim(_ context.Context, key sdk.OnceKey, instance int64) (bool, error) {
	e.calls++
	switch {
	case slices.Contains(e.keys[key], instance):
		return false, nil
	case len(e.keys[key]) > 0:
		return false, sdk.ErrKeyReused
	}
	e.keys[key] = []int64{instance}
	return true, nil
}

func (e *engine) BindShared(_ context.Context, key sdk.OnceKey, instance int64) ([]int64, error) {
	e.calls++
	if !slices.Contains(e.keys[key], instance) {
		e.keys[key] = append(e.keys[key], instance)
	}
	return e.keys[key], nil
}

func (e *engine) Lookup(ctx context.Context, key sdk.OnceKey) (sdk.InstanceView, error) {
	if len(e.keys[key]) == 0 {
		return sdk.InstanceView{}, sdk.ErrNotFound
	}
	return e.LookupInstance(ctx, e.keys[key][len(e.keys[key])-1])
}

func (e *engine) LookupInstance(_ context.Context, instance int64) (view sdk.InstanceView, _ error) {
	e.calls++
	view.Key, view.Journal = instance, e.journals[instance]
	return view, nil
}

func (e *engine) append(instance int64, kind, name string, variables any) {
	text, _ := json.Marshal(variables)
	sequence := int32(len(e.journals[instance]) + 1)
	entry := sdk.JournalEntry{Sequence: sequence, At: e.now, Kind: kind, Name: name, Variables: text}
	e.journals[instance] = append(e.journals[instance], entry)
}

func (e *engine) payment(instance int64) *payment.Payment {
	return entry.WithLegs(sdk.InstanceView{Journal: e.journals[instance]})
}

// arrival is one way in which money with a receipt reaches the hub.
type arrival struct {
	receipt, amount string
	evidence        payment.Evidence
	collection      bool
	typed           bool
	paidAt          int64
}

func report(receipt string) arrival { return arrival{receipt: receipt, amount: "7.00"} }

func collection(receipt string) arrival {
	return arrival{receipt: receipt, amount: "7.00", collection: true}
}

func typed(receipt string) arrival {
	return arrival{receipt: receipt, amount: "7.00", collection: true, typed: true}
}

func row(receipt string, mentions ...string) arrival {
	return arrival{receipt: receipt, amount: "7.00", evidence: payment.Evidence{Row: true, Mentions: mentions}}
}

func returned(id, payout string) arrival {
	return arrival{receipt: id, amount: "7.00", evidence: payment.Evidence{Mentions: []string{payout}}}
}

func optedIn(receipt string) arrival {
	return arrival{receipt: receipt, amount: "7.00", evidence: payment.Evidence{HoldIfLikeRow: true}}
}

func (a arrival) of(amount string) arrival {
	a.amount = amount
	return a
}

// start makes the journal of a payment up to its claim.
func (e *engine) start(a arrival) (instance int64) {
	instance = int64(len(e.journals))
	e.journals = append(e.journals, nil)
	id := fmt.Sprint("p", instance)
	terms := payment.Terms{
		TransactionID: id, PayeeTenant: "green", PayerRail: "acme", Rules: payment.CurrentRules,
		Payer: contract.Party{ID: "wallet"}, Payee: contract.Party{ID: "shop"}, Amount: contract.Amount{Value: a.amount, Currency: "USD"},
	}
	if !a.collection {
		terms.Received, terms.Evidence, terms.PaidAt = a.receipt, a.evidence, a.paidAt
		e.append(instance, record.JournalClient, payment.EntryTerms, terms)
		return instance
	}
	e.append(instance, record.JournalClient, payment.EntryTerms, terms)
	e.append(instance, record.JournalReport, "", payment.Report{Lookup: &payment.Lookup{}})
	e.append(instance, record.JournalStep, string(contract.StepReserve), nil)
	result := payment.Result{Reference: id + ":collect", Finding: payment.FoundDone, Outcome: payment.Outcome{ProviderReference: a.receipt}}
	if result.ByOperator = a.typed; a.typed {
		overdue := payment.Result{Reference: result.Reference, Finding: payment.FoundOverdue}
		e.append(instance, record.JournalReport, "", payment.Report{Step: 3, Results: []payment.Result{overdue}})
		decision := &payment.Decision{Decision: contract.DecideDone}
		e.append(instance, record.JournalSignal, payment.SignalDecision, payment.Signal{Reference: result.Reference, Decision: decision})
	}
	e.append(instance, record.JournalReport, "", payment.Report{Step: 3, Results: []payment.Result{result}})
	return instance
}

func (e *engine) acquire(t *testing.T, instance int64) payment.Claim {
	t.Helper()
	result, err := claim.Acquire(t.Context(), e, claim.Claimant{Payment: e.payment(instance), Instance: instance, Issuer: "acme"})
	if err != nil {
		t.Fatal(err)
	}
	return result
}

// arrive returns the state of a new payment's claim, and checks that the payment obeys it.
func (e *engine) arrive(t *testing.T, a arrival) payment.ClaimState {
	t.Helper()
	instance := e.start(a)
	if !e.payment(instance).Plan(contract.StepDeliver).Claim {
		t.Fatal("a credit is admitted before the claim")
	}
	result := e.acquire(t, instance)
	if again := e.acquire(t, instance); again != result {
		t.Fatalf("a repeat gives %+v, and the first call %+v", again, result)
	}
	e.append(instance, record.JournalReport, "", payment.Report{Claims: []payment.Claim{result}})
	want := map[payment.ClaimState]contract.State{
		payment.ClaimWon: contract.Reserved, payment.ClaimDoubtful: contract.InDoubt, payment.ClaimLost: contract.Aborted,
	}
	if status := e.payment(instance).Status(); status.State != want[result.State] {
		t.Fatalf("with a claim that is %s the payment is %+v", result.State, status)
	}
	return result.State
}

func TestWhoCreditsAReceipt(t *testing.T) {
	for _, c := range []struct {
		name     string
		arrivals []arrival
		want     string
	}{
		{"two receipts", []arrival{report("A"), collection("B")}, "[won won]"},
		{"a collection and its report", []arrival{collection("A"), report("A")}, "[won lost]"},
		{"a report and its collection", []arrival{report("A"), collection("A")}, "[won lost]"},
		{"another amount", []arrival{collection("A"), report("A").of("8.00")}, "[won doubtful]"},
		{"collections that share a reference", []arrival{collection("OK"), collection("OK"), report("OK")}, "[won won lost]"},
		{"a typed receipt comes second", []arrival{report("A"), typed("A")}, "[won doubtful]"},
		{"a typed receipt comes first", []arrival{typed("A"), report("A")}, "[won doubtful]"},
		{"another collection proves a typed receipt", []arrival{typed("A"), collection("A")}, "[won won]"},
		{"a row mentions a report", []arrival{row("B", "A"), report("A")}, "[won doubtful]"},
		{"a report comes before the row", []arrival{report("A"), row("B", "A")}, "[won doubtful]"},
		{"a mention with another amount", []arrival{row("B", "A"), report("A").of("8.00")}, "[won won]"},
		{"rows with one loan number", []arrival{row("A", "LOAN1"), row("B", "LOAN1")}, "[won won]"},
		{"a row and its return", []arrival{row("RT"), returned("RT", "FT")}, "[won lost]"},
		{"a row that names the payout", []arrival{row("B", "FT"), returned("RT", "FT")}, "[won doubtful]"},
		{"two returns of one payout", []arrival{returned("RT1", "FT"), returned("RT2", "FT")}, "[won won]"},
		{"a rail that does not opt in", []arrival{row("A"), report("B")}, "[won won]"},
		{"a row holds each report that may be its own", []arrival{row("A"), optedIn("B"), optedIn("C")}, "[won doubtful doubtful]"},
	} {
		t.Run(c.name, func(t *testing.T) {
			e := newEngine()
			var states []payment.ClaimState
			for _, a := range c.arrivals {
				states = append(states, e.arrive(t, a))
			}
			if got := fmt.Sprint(states); got != c.want {
				t.Errorf("the claims are %s, want %s", got, c.want)
			}
		})
	}
}

func TestAfterThreeDaysARowHoldsOnlyReportsThatMayBeLate(t *testing.T) {
	e := newEngine()
	e.arrive(t, row("A"))
	e.now = e.now.Add(73 * time.Hour)
	dated := optedIn("B")
	dated.paidAt = e.now.UnixMilli()
	if state := e.arrive(t, dated); state != payment.ClaimWon {
		t.Errorf("the claim of new money is %s", state)
	}
	if state := e.arrive(t, optedIn("C")); state != payment.ClaimDoubtful {
		t.Errorf("the claim of undated money is %s", state)
	}
}

func TestTheCostOfAClaimDoesNotGrow(t *testing.T) {
	e := newEngine()
	cost := func(a arrival) int {
		instance := e.start(a)
		e.calls = 0
		e.acquire(t, instance)
		return e.calls
	}
	if calls := cost(report("A")); calls != 1 {
		t.Errorf("a new receipt costs %d calls", calls)
	}
	cost(collection("OK"))
	second := cost(collection("OK"))
	for range 1000 {
		if calls := cost(collection("OK")); calls != second {
			t.Fatalf("a shared reference costs %d calls, and first cost %d", calls, second)
		}
	}
}

func TestRestoreBindsOnlyTheClaimsThatWereNotLost(t *testing.T) {
	e := newEngine()
	e.arrive(t, row("A", "B"))
	e.arrive(t, collection("A"))
	clear(e.keys)
	for _, instance := range []int64{1, 0} {
		if err := claim.Restore(t.Context(), e, e.payment(instance), instance); err != nil {
			t.Fatal(err)
		}
	}
	for _, instances := range e.keys {
		if !slices.Equal(instances, []int64{0}) {
			t.Errorf("a key lists %v", instances)
		}
	}
	if state := e.arrive(t, report("B")); state != payment.ClaimDoubtful {
		t.Errorf("the claim of a mentioned reference is %s", state)
	}
}
