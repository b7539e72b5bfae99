package opsstore_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/ops"

	"github.com/payhub/payhub/internal/testkit/opstest"
)

// partitionOne is where keys of partition 1 begin.
const partitionOne = 1 << 51

// story has five payments and a request to pay in a hub with two tenants; the third payment waits for a person.
func story() []record.Record {
	s := &stream{now: time.Now().Add(-time.Minute).UnixMilli()}
	s.event(partitionOne+1, record.ProcessCreated, &record.Process{
		BpmnProcessID: "pay", Version: 3, ResourceName: "pay.bpmn", Resource: []byte(`<definitions><process id="pay" name="Pay somebody"/></definitions>`),
	})
	for i := int64(1); i <= 5; i++ {
		key := partitionOne + 1000*i
		s.start(key)
		s.variables(key, fmt.Sprintf(`{"transactionId":"aaaa%d-0000","clientRefId":"ref-%d","clientCorrelationId":"cid-%d","batchId":"b%d","tenantId":"green","payeeTenantId":"blue",
			"payer":{"partyIdType":"MSISDN","partyIdentifier":"27%d"},"payee":{"partyIdType":"EMAIL","partyIdentifier":"ann_%d@x.org"},"quoteId":"quote-%d",
			"amount":{"amount":"%d.50","currency":"USD"}}`, i, i, i, i%2, i, i, i, 30-5*i))
		s.element(key, key+50, "hold", record.ElementActivating)
		s.local(key, key+50, `{"request":{"key":"k"}}`)
		s.event(key+60, record.TimerCreated, &record.Timer{ProcessInstanceKey: key, ElementInstanceKey: key + 50, DueDate: s.now + 5000, TargetElementID: "late"})
		switch i {
		case 1, 2:
			s.variables(key, `{"hold":{"outcome":"done","reference":"L-`+fmt.Sprint(i)+`"},"credit":{"outcome":"done"},"book":{"outcome":"done"}}`)
			s.event(key+60, record.TimerCanceled, &record.Timer{ProcessInstanceKey: key})
			s.element(key, key+50, "hold", record.ElementCompleted)
			s.end(key, record.ElementCompleted)
		case 3:
			s.job(key+61, key, record.JobCreated, nil)
			s.event(-1, record.JobBatchActivated, &record.JobBatch{Type: "hold", Worker: "ams", JobKeys: []int64{key + 61}, Jobs: []record.Job{{Type: "hold", ProcessInstanceKey: key, Retries: 1}}})
			s.job(key+61, key, record.JobFailed, func(j *record.Job) { j.Retries, j.ErrorMessage = 0, "ledger is 100% away" })
			s.event(key+62, record.IncidentCreated, &record.Incident{
				ErrorType: "JOB_NO_RETRIES", ErrorMessage: "ledger is 100% away", ProcessInstanceKey: key, ElementInstanceKey: key + 50, ElementID: "hold", ProcessDefinitionKey: 7, JobKey: key + 61,
			})
		}
	}
	key := int64(partitionOne + 9000)
	s.start(key)
	s.variables(key, `{"transactionId":"bbbb-0000","tenantId":"green","consentTime":"PT1H","amount":{"amount":"1.00","currency":"USD"},"payerLookup":{"outcome":"done"}}`)
	return s.records
}

func TestQuestions(t *testing.T) {
	store := open(t, opstest.NewFile(t))
	defer store.Close()
	questions(t, store)
}

// questions asks everything that the API, /v2 and the console ask, of a store that is empty.
func questions(t *testing.T, store *ops.Store) {
	records := story()
	send(t, store, records, func(i int) bool { return i%7 == 0 || i == len(records)-1 })
	t.Run("filters", func(t *testing.T) { filters(t, store) })
	t.Run("pages in every order", func(t *testing.T) { pages(t, store) })
	t.Run("keys", func(t *testing.T) { keys(t, store) })
	t.Run("search", func(t *testing.T) { search(t, store) })
	t.Run("terms", func(t *testing.T) { terms(t, store) })
	t.Run("overview", func(t *testing.T) { overview(t, store) })
	t.Run("actions", func(t *testing.T) { actions(t, store, records) })
}

// ids are the transaction ids of a list by their digit.
func ids(list []ops.Transfer) string {
	var text strings.Builder
	for _, t := range list {
		text.WriteString(strings.Trim(t.TransactionID, "ab-0"))
	}
	return text.String()
}

func filters(t *testing.T, store *ops.Store) {
	for _, c := range []struct {
		want   string
		filter ops.TransferFilter
	}{
		{"54321", ops.TransferFilter{}},
		{"21", ops.TransferFilter{States: []string{"COMMITTED"}}},
		{"543", ops.TransferFilter{States: []string{"RECEIVED", "RESERVED"}}},
		{"54321", ops.TransferFilter{Tenant: "green"}},
		{"", ops.TransferFilter{Tenant: "blue"}},
		{"54321", ops.TransferFilter{AnyTenant: "blue", PayeeTenant: "blue", PayerFSP: "green", PayeeFSP: "blue", Currency: "USD"}},
		{"4", ops.TransferFilter{TransactionID: "aaaa4-0000"}},
		{"4", ops.TransferFilter{ClientRef: "ref-4"}},
		{"", ops.TransferFilter{ClientRef: "cid-4"}},
		{"4", ops.TransferFilter{CorrelationID: "cid-4"}},
		{"531", ops.TransferFilter{BatchID: "b1"}},
		{"2", ops.TransferFilter{Reference: "L-2"}},
		{"2", ops.TransferFilter{Reference: "quote-2"}},
		{"3", ops.TransferFilter{PayerID: "273"}},
		{"", ops.TransferFilter{PayeeID: "273"}},
		{"3", ops.TransferFilter{PartyID: "273", PartyType: "MSISDN"}},
		{"", ops.TransferFilter{PartyID: "273", PartyType: "EMAIL"}},
		{"54321", ops.TransferFilter{PartyType: "EMAIL"}},
		{"", ops.TransferFilter{PartyType: "IBAN"}},
		{"2", ops.TransferFilter{PayeeID: "ann_2@x.org"}},
		{"", ops.TransferFilter{PayeeID: "ann%"}},
		{"", ops.TransferFilter{TransactionID: "' OR 1=1 --"}},
		{"2", ops.TransferFilter{Amount: "20.5"}},
		{"2", ops.TransferFilter{Amount: "20.50", Currency: "USD"}},
		{"", ops.TransferFilter{Started: ops.Period{To: 1000}}},
		{"54321", ops.TransferFilter{Started: ops.Period{From: 1000}}},
	} {
		list, err := store.Transfers(t.Context(), c.filter, ops.Page{Total: true})
		if err != nil || ids(list.Items) != c.want || int(list.Total) != len(c.want) {
			t.Errorf("%+v: %s, %d in all, want %s (%v)", c.filter, ids(list.Items), list.Total, c.want, err)
		}
	}
	all, err := store.Transfers(t.Context(), ops.TransferFilter{}, ops.Page{})
	if err != nil {
		t.Fatal(err)
	}
	for _, x := range all.Items {
		if x.HasIncident != (x.TransactionID == "aaaa3-0000") {
			t.Errorf("%s: that it has an incident is %v", x.TransactionID, x.HasIncident)
		}
	}
	for _, wrong := range []ops.TransferFilter{{States: []string{"DONE"}}, {Amount: "much"}, {Requests: true, States: []string{"COMMITTED"}}} {
		if _, err := store.Transfers(t.Context(), wrong, ops.Page{}); !errors.Is(err, ops.ErrFilter) {
			t.Errorf("%+v: %v", wrong, err)
		}
	}
	requests, err := store.Transfers(t.Context(), ops.TransferFilter{Requests: true, States: []string{"PENDING"}}, ops.Page{})
	if err != nil || len(requests.Items) != 1 {
		t.Errorf("requests to pay: %+v %v", requests, err)
	}
}

// pages reads every list of payments in pages of two, forwards and back, and compares with all at once.
func pages(t *testing.T, store *ops.Store) {
	for _, by := range []string{"", "startedAt", "endedAt", "changedAt", "amount", "state", "transactionId", "payer", "payee", "currency"} {
		for _, ascending := range []bool{false, true} {
			all, err := store.Transfers(t.Context(), ops.TransferFilter{}, ops.Page{Sort: by, Ascending: ascending})
			if err != nil {
				t.Fatal(err)
			}
			var there, back string
			page := ops.Page{Sort: by, Ascending: ascending, Limit: 2}
			for {
				list, err := store.Transfers(t.Context(), ops.TransferFilter{}, page)
				if err != nil {
					t.Fatal(err)
				}
				there += ids(list.Items)
				if page.After = list.Next; list.Next == "" {
					back = ids(list.Items)
					page = ops.Page{Sort: by, Ascending: ascending, Limit: 2, Before: list.First}
					break
				}
			}
			for {
				list, err := store.Transfers(t.Context(), ops.TransferFilter{}, page)
				if err != nil {
					t.Fatal(err)
				}
				if len(list.Items) == 0 {
					break
				}
				back = ids(list.Items) + back
				page.Before = list.First
			}
			if want := ids(all.Items); there != want || back != want {
				t.Errorf("by %q, ascending %v: %s at once, %s in pages, %s backwards", by, ascending, want, there, back)
			}
		}
	}
	amounts, err := store.Transfers(t.Context(), ops.TransferFilter{}, ops.Page{Sort: "amount", Ascending: true, Offset: 1})
	if err != nil || ids(amounts.Items) != "4321" { // 5.50, 10.50, 15.50 …
		t.Errorf("by amount after the first: %s %v", ids(amounts.Items), err)
	}
	for _, wrong := range []ops.Page{{Sort: "secret"}, {Offset: 20_000}, {Offset: -1}} {
		if _, err := store.Transfers(t.Context(), ops.TransferFilter{}, wrong); !errors.Is(err, ops.ErrFilter) {
			t.Errorf("%+v: %v", wrong, err)
		}
	}
	if _, err := store.Transfers(t.Context(), ops.TransferFilter{}, ops.Page{Sort: "payer", After: amounts.Last[:3]}); !errors.Is(err, ops.ErrCursor) {
		t.Errorf("a cursor of another order: %v", err)
	}
}

// keys asks by keys of the engine.
func keys(t *testing.T, store *ops.Store) {
	ctx := t.Context()
	const third = partitionOne + 3000
	for _, c := range []struct {
		what string
		want int
		ask  func() (int, error)
	}{
		{"an element that is active", 1, count(store.Elements, ops.ElementFilter{Key: third + 50, State: "ACTIVE"})},
		{"an element that has ended, by its key alone", 1, count(store.Elements, ops.ElementFilter{Key: partitionOne + 1050, State: "COMPLETED"})},
		{"no element", 0, count(store.Elements, ops.ElementFilter{Key: partitionOne + 1055})},
		{"active elements of a definition", 3, count(store.Elements, ops.ElementFilter{DefinitionKey: 7, ElementID: "hold"})},
		{"a variable by its key alone", 1, count(store.Variables, ops.VariableFilter{Key: third + 50 + 100})},
		{"variables of an element", 1, count(store.Variables, ops.VariableFilter{InstanceKey: third, ScopeKey: third + 50})},
		{"a variable by name", 1, count(store.Variables, ops.VariableFilter{InstanceKey: third, Name: "tenantId", Value: `"green"`})},
		{"failed jobs", 1, count(store.Jobs, ops.JobFilter{InstanceKey: third, Failed: true})},
		{"timers of an instance", 1, count(store.Timers, ops.TimerFilter{InstanceKey: third})},
		{"all timers", 3, count(store.Timers, ops.TimerFilter{})},
		{"incidents of an element", 1, count(store.Incidents, ops.IncidentFilter{State: "OPEN", ElementKey: third + 50, Error: "100% AWAY"})},
		{"incidents with a pattern for a text", 0, count(store.Incidents, ops.IncidentFilter{Error: "ledger%away"})},
		{"instances with an incident", 1, count(store.Instances, ops.InstanceFilter{State: "INCIDENT", ProcessID: "pay"})},
		{"the last version of a process", 1, count(store.Definitions, ops.DefinitionFilter{Latest: true})},
	} {
		if n, err := c.ask(); err != nil || n != c.want {
			t.Errorf("%s: %d, want %d (%v)", c.what, n, c.want, err)
		}
	}
	if _, err := store.Variables(ctx, ops.VariableFilter{Name: "amount"}, ops.Page{}); !errors.Is(err, ops.ErrFilter) {
		t.Errorf("variables of every instance: %v", err)
	}
	counts, err := store.ElementCounts(ctx, 7)
	if diff := cmp.Diff([]ops.ElementCount{{ElementID: "hold", Active: 3, Incidents: 1, Completed: 2}}, counts); err != nil || diff != "" {
		t.Error(diff, err)
	}
	definition, err := store.Definition(ctx, partitionOne+1)
	if err != nil || definition.Name != "Pay somebody" || !strings.Contains(definition.XML, "<process") {
		t.Errorf("%+v %v", definition, err)
	}
	types, err := store.JobTypes(ctx)
	if err != nil || len(types) != 1 || types[0].Failed != 1 || len(types[0].Workers) != 1 || types[0].Workers[0].Name != "ams" {
		t.Errorf("job types %+v %v", types, err)
	}
	events, err := store.History(ctx, third)
	if err != nil || !slices.ContainsFunc(events, func(e ops.Event) bool {
		return e.Kind == ops.Failed && e.Name == "" && string(e.Value) == `"ledger is 100% away"`
	}) {
		t.Errorf("no failed attempt in %+v %v", events, err)
	}
}

// count asks for a list and counts it.
func count[F, T any](ask func(context.Context, F, ops.Page) (ops.List[T], error), filter F) func() (int, error) {
	return func() (int, error) {
		list, err := ask(context.Background(), filter, ops.Page{})
		return len(list.Items), err
	}
}

func search(t *testing.T, store *ops.Store) {
	for _, c := range []struct {
		text                            string
		transfers, instances, incidents int
	}{
		{"aaaa3-0000", 1, 0, 0},
		{" aaaa3 ", 1, 0, 0},
		{"aaaa", 5, 0, 0},
		{"273", 1, 0, 0},
		{"MSISDN:273", 1, 0, 0},
		{"ref-3", 1, 0, 0},
		{"15.5", 1, 0, 0},
		{"15.50 usd", 1, 0, 0},
		{"15.50 EUR", 0, 0, 0},
		{"quote-1", 1, 0, 0},
		{"L-2", 1, 0, 0},
		{fmt.Sprint(partitionOne + 3000), 0, 1, 0},
		{fmt.Sprint(partitionOne + 3062), 0, 1, 0}, // an incident
		{fmt.Sprint(partitionOne + 1050), 0, 1, 0}, // an element that has ended
		{"100% away", 0, 0, 1},
		{"job_no_retries", 0, 0, 1},
		{"%%%%", 0, 0, 0},
		{"'; DROP TABLE payments; --", 0, 0, 0},
		{"\x00\xff", 0, 0, 0},
	} {
		found, err := store.Search(t.Context(), c.text)
		if err != nil || len(found.Transfers) != c.transfers || len(found.Instances) != c.instances || len(found.Incidents) != c.incidents {
			t.Errorf("%q: %d payments, %d instances, %d incidents, want %d, %d, %d (%v)", c.text, len(found.Transfers), len(found.Instances), len(found.Incidents),
				c.transfers, c.instances, c.incidents, err)
		}
	}
	if _, err := store.Search(t.Context(), " "); !errors.Is(err, ops.ErrFilter) {
		t.Errorf("nothing to look for: %v", err)
	}
}

// A payment that was rejected is found by the code or by what the ledger said; one that is called by the same text comes before it.
func TestPaymentsAreFoundByTheirError(t *testing.T) {
	s := &stream{now: 1000}
	for key, variables := range []string{
		`"hold":{"outcome":"rejected","code":"INSUFFICIENT_FUNDS","reason":"only 3.00 is left of 100%"}`,
		`"payeeLookup":{"outcome":"rejected","code":"PARTY_NOT_FOUND","reason":"no account has this alias"}`,
		`"clientRefId":"alias","hold":{"outcome":"done"}`,
	} {
		s.start(int64(1000 * (key + 1)))
		s.variables(int64(1000*(key+1)), fmt.Sprintf(`{"transactionId":"aaaa%d-0000","amount":{"amount":"5.00","currency":"USD"},%s}`, key+1, variables))
	}
	store := open(t, opstest.NewFile(t))
	defer store.Close()
	send(t, store, s.records, atEnd(s.records))
	for _, c := range []struct{ text, listed, found string }{
		{"INSUFFICIENT_FUNDS", "1", "1"},
		{"insufficient_funds", "1", "1"},
		{"FUNDS", "", ""},
		{"Left of 100%", "1", "1"},
		{"left%100", "", ""},
		{"alias", "2", "3"},
	} {
		listed, err := store.Transfers(t.Context(), ops.TransferFilter{Error: c.text}, ops.Page{})
		found, wrong := store.Search(t.Context(), c.text)
		if err != nil || wrong != nil || ids(listed.Items) != c.listed || ids(found.Transfers) != c.found {
			t.Errorf("%q: %q is listed and %q found, want %q and %q (%v %v)", c.text, ids(listed.Items), ids(found.Transfers), c.listed, c.found, err, wrong)
		}
	}
}

func overview(t *testing.T, store *ops.Store) {
	o, err := store.Overview(t.Context(), time.Now())
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(map[string]int64{"RECEIVED": 3, "RESERVED": 0, "COMMITTED": 2, "ABORTED": 0, "IN_DOUBT": 0}, o.Payments); diff != "" {
		t.Error(diff)
	}
	var started, ended int64
	for _, m := range o.Minutes {
		started, ended = started+m.Started, ended+m.Ended
	}
	if started != 5 || ended != 2 || o.Latency.Count != 2 || o.Latency.P50 == 0 || o.OpenIncidents != 1 || ids([]ops.Transfer{*o.OldestWaiting}) != "3" || len(o.Partitions) != 1 {
		t.Errorf("%d started, %d ended, %+v", started, ended, o)
	}
}

// What ended long ago is deleted, and nothing else.
func TestRetention(t *testing.T) {
	file := opstest.NewFile(t)
	store := open(t, file)
	records := many(450) // in 1970; the last 5 have not ended
	send(t, store, records, atEnd(records))
	store.Close()
	store, err := ops.Open(t.Context(), file, ops.Retention(time.Hour))
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(20 * time.Millisecond) {
		left, err := store.Instances(t.Context(), ops.InstanceFilter{}, ops.Page{Total: true})
		if err != nil {
			t.Fatal(err)
		}
		if left.Total == 5 {
			break
		}
		if left.Total < 5 || time.Now().After(deadline) {
			t.Fatalf("%d instances are left", left.Total)
		}
	}
	if payments, err := store.Transfers(t.Context(), ops.TransferFilter{Amount: "1"}, ops.Page{}); err != nil || len(payments.Items) != 5 {
		t.Errorf("%d payments are left (%v)", len(payments.Items), err)
	}
}
