package opsstore_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/opstest"
)

// legStream writes the records of the payment t-1, whose instance is 10: 10.00 USD and a fee of 0.50, paid out on a rail.
type legStream struct {
	stream
	entries int32
}

const (
	paymentInstance    = 10
	settlementInstance = 50
)

func (s *legStream) entry(kind, name string, ref int32, variables string) {
	document, err := record.ParseDocument([]byte(variables))
	if err != nil {
		panic(err)
	}
	s.entries++
	s.event(paymentInstance, record.JournalAppended, &record.Journal{
		ProcessInstanceKey: paymentInstance, Sequence: s.entries, Kind: kind, Name: name, Ref: ref, Variables: document,
	})
}

// step writes a delivery and its report.
func (s *legStream) step(step contract.Step, report string) {
	s.entry(record.JournalStep, string(step), 0, `{}`)
	s.entry(record.JournalReport, "", s.entries, fmt.Sprintf(`{"step":%d,%s}`, s.entries, report))
}

func result(reference, finding, more string) string {
	return fmt.Sprintf(`"results":[{"reference":"t-1:%s","finding":%q%s}]`, reference, finding, more)
}

// heldPayout runs up to the payer's hold.
func heldPayout() *legStream { return heldPayoutUnder(payment.FirstRules) }

func heldPayoutUnder(rules payment.RulesVersion) *legStream {
	s := &legStream{stream: stream{now: 1000}}
	s.variables(paymentInstance, `{"transactionId":"t-1","tenantId":"green","amount":{"amount":"10.00","currency":"USD"},"clientRefId":"c-1"}`)
	s.now--
	s.start(paymentInstance)
	s.entry(record.JournalClient, "terms", 0, `{"transactionId":"t-1","tenantId":"green","payeeRail":"acme","callbackToken":"SECRET",
		"payer":{"partyIdType":"MSISDN","partyIdentifier":"1"},"payee":{"partyIdType":"MSISDN","partyIdentifier":"2"},
		"amount":{"amount":"10.00","currency":"USD"},"feeAccount":"fees","rules":`+fmt.Sprint(rules)+`}`)
	s.job(11, paymentInstance, record.JobCreated, func(j *record.Job) { j.Type = string(contract.StepFee) })
	s.entry(record.JournalStep, string(contract.StepFee), 0, `{"request":{"amount":0.5}}`)
	s.job(11, paymentInstance, record.JobCompleted, nil)
	s.step(contract.StepPrepare, `"lookup":{"version":1,"legs":{"payer":{"account":"A-1"},"payee":{},"fee":{}}}`)
	s.step(contract.StepReserve, result("hold", "done", ""))
	return s
}

// rejectedPayout goes on until the flow has ended, and the settlement has started with the hold still open.
func rejectedPayout() *legStream {
	s := heldPayout()
	s.step(contract.StepDeliver, result("payout", "rejected", `,"code":"ACCOUNT_CLOSED","reason":"closed"`))
	s.job(12, paymentInstance, record.JobErrorThrown, func(j *record.Job) { j.Type = string(contract.StepDeliver) })
	s.entry(record.JournalSettling, fmt.Sprint(settlementInstance), 0, `{}`)
	s.entry(record.JournalEnd, record.InstanceCompleted, 0, `{}`)
	s.end(paymentInstance, record.ElementCompleted)
	s.event(settlementInstance, record.ElementActivating, &record.ProcessInstance{
		BpmnProcessID: contract.PaymentSettlement, ProcessInstanceKey: settlementInstance,
		BpmnElementType: "PROCESS", ParentProcessInstanceKey: -1,
	})
	return s
}

// stored fills stores with the records cut in several ways, demands that they agree, and returns one with its only payment.
func stored(t *testing.T, records []record.Record) (*ops.Store, ops.Transfer) {
	t.Helper()
	var store *ops.Store
	var first string
	for _, every := range []int{len(records), 1, 3} {
		next := open(t, opstest.NewFile(t))
		t.Cleanup(func() { next.Close() })
		send(t, next, records, func(i int) bool { return (i+1)%every == 0 || i == len(records)-1 })
		if got := content(t, next); first == "" {
			first = got
		} else if got != first {
			t.Fatalf("with a flush after every %d records, the store differs:\n%s\nwant\n%s", every, got, first)
		}
		store = next
	}
	list, err := store.Transfers(t.Context(), ops.TransferFilter{}, ops.Page{})
	if err != nil || len(list.Items) != 1 {
		t.Fatalf("the payments are %+v (%v)", list.Items, err)
	}
	return store, list.Items[0]
}

func TestAPaymentWithLegsOutlivesItsFlowAndOwnsItsSettlement(t *testing.T) {
	s := rejectedPayout()
	s.event(51, record.IncidentCreated, &record.Incident{ProcessInstanceKey: settlementInstance, BpmnProcessID: contract.PaymentSettlement})
	store, row := stored(t, s.records)
	if row.State != "RESERVED" || row.EndedAt != 0 || !row.HasIncident || row.Details.FailedAttempts != 0 || row.ClientRef != "c-1" {
		t.Errorf("the row is %+v", row)
	}
	for tenant, want := range map[string]int{"green": 1, "blue": 0} {
		incidents, err := store.Incidents(ops.WithTenants(t.Context(), []string{tenant}), ops.IncidentFilter{}, ops.Page{})
		if err != nil || len(incidents.Items) != want {
			t.Errorf("%s sees the incidents %+v (%v)", tenant, incidents.Items, err)
		}
	}
}

func TestALateSuccessMovesAPaymentWithLegsInEveryView(t *testing.T) {
	s := rejectedPayout()
	s.step(contract.StepSettle, result("release", "done", ""))
	check := func(state string, endedAt, committed, aborted int64) (*ops.Store, ops.Transfer) {
		t.Helper()
		store, row := stored(t, s.records)
		volumes, err := store.Volumes(t.Context(), "1h", time.UnixMilli(s.now))
		if err != nil || row.State != state || row.EndedAt != endedAt ||
			volumes.Total.Committed != committed || volumes.Total.Aborted != aborted {
			t.Fatalf("want %s at %d; the row is %+v, and the volumes are %+v (%v)", state, endedAt, row, volumes.Total, err)
		}
		return store, row
	}
	if _, row := check("ABORTED", s.now-1, 0, 1); row.Details.Code != "ACCOUNT_CLOSED" || row.Late != nil {
		t.Errorf("the aborted row is %+v", row)
	}
	s.step(contract.StepSettle, result("payout", "done", `,"providerReference":"R-77"`))
	check("RESERVED", 0, 0, 0)
	s.step(contract.StepSettle, result("payer-1:hold", "done", ""))
	s.step(contract.StepSettle, `"results":[{"reference":"t-1:book","finding":"done"},{"reference":"t-1:fee:credit","finding":"done"}]`)
	store, row := check("COMMITTED", s.now-1, 1, 0)
	d := row.Details
	if row.Late == nil || row.Late.EndedAs != "ABORTED" || d.Debit.Value != "10.50" ||
		d.Payer.Fee != "0.50" || len(d.Legs) != 3 || d.Payee.FSP != "acme" {
		t.Errorf("the committed row is %+v", row)
	}
	if list, err := store.Transfers(t.Context(), ops.TransferFilter{Reference: "R-77"}, ops.Page{}); err != nil || len(list.Items) != 1 {
		t.Errorf("the provider's reference finds %+v (%v)", list.Items, err)
	}

	if p := row.Payment; !row.HasJournal() || p.History.Final != contract.Committed || p.Terms.CallbackToken != "" {
		t.Errorf("the payment is %+v", p)
	}
}

func TestAPaymentWithLegsIsInDoubtWhileTheStoreLacksItsEntries(t *testing.T) {
	for fix, lost := range map[string]func(*record.Journal) bool{
		"add journal to filter.include": func(*record.Journal) bool { return true },
		"payhub operations rebuild":     func(e *record.Journal) bool { return e.Sequence == 3 },
	} {
		_, row := stored(t, slices.DeleteFunc(heldPayout().records, func(r record.Record) bool {
			e, ok := r.Value.(*record.Journal)
			return ok && lost(e)
		}))
		if row.State != "IN_DOUBT" || !strings.Contains(row.Reason, fix) {
			t.Errorf("the payment is %s: %s; want a reason with %q", row.State, row.Reason, fix)
		}
	}
}

func TestRetentionKeepsAPaymentThatIsBeingSettled(t *testing.T) {
	s := rejectedPayout()
	s.start(90)
	s.end(90, record.ElementCompleted)
	file := opstest.NewFile(t)
	store := open(t, file)
	send(t, store, s.records, atEnd(s.records))
	store.Close()
	store, err := ops.Open(t.Context(), file, ops.Retention(time.Hour))
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	testkit.Eventually(t, "the other instance is deleted", func() bool {
		_, err := store.Instance(t.Context(), 90)
		return errors.Is(err, ops.ErrNotFound)
	})
	if _, err := store.Transfer(t.Context(), "t-1"); err != nil {
		t.Error(err)
	}
}

func TestAReleasedFlowsRowShowsItsHooksFee(t *testing.T) {
	s := &stream{now: 1000}
	s.start(10)
	s.variables(10, `{"transactionId":"t-1","tenantId":"green","payeeTenantId":"blue","amount":{"amount":"42.99","currency":"USD"},
		"hookFee":{"tenant":"green","account":"fees","fee":{"amount":"0.50","currency":"USD"}}}`)
	_, row := stored(t, s.records)
	if d := row.Details; d.Payer.Fee != "0.50" || d.Debit.Value != "43.49" {
		t.Errorf("the details are %+v", d)
	}
	if p := row.Payment; row.HasJournal() || p.CheckAdjustable() == nil || payment.DebitOf(p).Value != "43.49" {
		t.Errorf("the payment is %+v", p)
	}
}
