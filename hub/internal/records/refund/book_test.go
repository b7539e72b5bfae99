package refund_test

import (
	"context"
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// engine has one COMMITTED payment of 150.00 USD from green to blue, and counts its lookups.
type engine struct {
	refund.Engine
	journal []sdk.JournalEntry
	lookups int
	now     time.Time
}

func newService(t *testing.T) (*refund.Service, *engine) {
	t.Helper()
	amount := money.Amount{Minor: 15000, Currency: "USD"}
	legs := []payment.Leg{
		{ID: payment.PayerLeg, Side: payment.Debit, Amount: amount, Place: payment.Place{Tenant: "green"}, Account: "1"},
		{ID: payment.PayeeLeg, Side: payment.Credit, Amount: amount, Place: payment.Place{Tenant: "blue"}, Account: "2"},
	}
	e := &engine{now: time.Unix(1000, 0)}
	e.add(record.JournalClient, payment.EntryTerms, payment.Terms{
		TransactionID: "paid", Tenant: "green", PayeeTenant: "blue", Amount: payment.Wire(amount), Legs: legs, Key: payment.Key{API: "transfer"},
	})
	paid := &payment.Payment{Legs: legs, Operations: []*payment.Operation{{Kind: payment.Transfer, State: payment.Done}}}
	e.add(record.JournalSignal, payment.SignalRecovered, payment.Signal{Recovered: paid})
	tenants, err := tenant.New(
		tenant.Tenant{ID: "green"},
		tenant.Tenant{ID: "blue"},
	)
	if err != nil {
		t.Fatal(err)
	}
	return refund.New(e, tenants, nil, func() time.Time { return e.now }), e
}

func (e *engine) add(kind, name string, variables any) {
	text, _ := json.Marshal(variables) // plain structs
	e.journal = append(e.journal, sdk.JournalEntry{Sequence: int32(len(e.journal) + 1), At: e.now, Kind: kind, Name: name, Variables: text})
}

func (e *engine) Lookup(_ context.Context, key sdk.OnceKey) (sdk.InstanceView, error) {
	e.lookups++
	if key != (sdk.OnceKey{Tenant: "green", API: "transfer", Key: "paid"}) {
		return sdk.InstanceView{}, sdk.ErrNotFound
	}
	return sdk.InstanceView{Journal: e.journal}, nil
}

func (e *engine) AppendJournal(_ context.Context, entry sdk.Append) ([]byte, bool, error) {
	if int(entry.Sequence) != len(e.journal)+1 {
		return nil, false, sdk.ErrJournalMoved
	}
	e.add(record.JournalClient, entry.Name, entry.Variables)
	return nil, true, nil
}

func find(t *testing.T, s *refund.Service) *refund.Book {
	t.Helper()
	book, err := s.Find(t.Context(), "blue", "paid")
	if err != nil {
		t.Fatal(err)
	}
	return book
}

func dollar(id string) lineage.Request {
	return lineage.Request{Kind: lineage.Refund, ID: id, TransferID: "transfer of " + id, Amount: money.Amount{Minor: 100, Currency: "USD"}}
}

func TestARefundThatFitsLooksUpNoEarlierOne(t *testing.T) {
	s, e := newService(t)
	stale := find(t, s)
	first := e.lookups + 1 // and the last restore
	for i := range 150 {
		e.lookups = 0
		if _, rejection, err := find(t, s).Reserve(t.Context(), dollar(fmt.Sprint(i))); rejection != nil || err != nil || e.lookups != first {
			t.Fatalf("refund %d: %+v, %v, %d lookups instead of %d", i, rejection, err, e.lookups, first)
		}
	}
	// The engine knows none of their transfers, and a refund that it has forgotten still counts.
	if _, rejection, err := stale.Reserve(t.Context(), dollar("late")); err != nil ||
		rejection == nil || rejection.Code != contract.CodeLimitExceeded {
		t.Errorf("a refund that read the journal before the others: %+v, %v", rejection, err)
	}
}

func TestTheClaimOfAnEarlierReleaseKeepsItsIDAndBlocksNoOtherRefund(t *testing.T) {
	s, e := newService(t)
	e.add(record.JournalClient, "refund claimed", payment.Refund{TransactionID: "first", TransferID: "transfer of first", Tenant: "blue"})
	if !find(t, s).Has("first") {
		t.Error("the claimed refund is not listed")
	}
	for _, id := range []string{"second", "first"} {
		if r, rejection, err := find(t, s).Reserve(t.Context(), dollar(id)); rejection != nil || err != nil || r.TransactionID != id {
			t.Errorf("the refund %s is %+v: %+v, %v", id, r, rejection, err)
		}
	}
}

func TestAReversalMayBeARefundThatCannotBeRead(t *testing.T) {
	s, _ := newService(t)
	book := find(t, s)
	if _, rejection, err := book.Reserve(t.Context(), dollar("expired")); rejection != nil || err != nil {
		t.Fatal(rejection, err)
	}
	reversal := payment.Return{ID: "RT1", Amount: dollar("").Amount}
	if _, booking, err := s.ReserveReversal(t.Context(), book.Original, reversal, "back"); err != nil || booking.State != payment.ReturnOpen {
		t.Errorf("before its confirmation: %+v, %v", booking, err)
	}
	reversal.Confirmed = true
	if _, booking, err := s.ReserveReversal(t.Context(), book.Original, reversal, "back"); err != nil || booking.State != "" {
		t.Errorf("after its confirmation: %+v, %v", booking, err)
	}
}
