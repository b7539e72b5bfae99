package opsstore_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/platform/rejection"
	"github.com/payhub/payhub/internal/testkit/opstest"
)

// partsOf returns every type through which a store is used.
func partsOf(s *ops.Store) []any {
	return []any{
		s, ops.NewBatches(s), ops.NewBookings(s), ops.NewBreakCases(s), ops.NewDays(s), ops.NewEventLog(s),
		ops.NewFinder(s), ops.NewOpenWork(s), ops.NewModels(s), ops.NewPaymentRecords(s), ops.NewReconciliations(s), ops.NewStatements(s),
		ops.NewWorkNotices(s),
		ops.WebhookQueue{Store: s, Tenant: "green", Webhook: "hook"},
	}
}

const firstPayment = "aaaa1-0000"

// The calls that write come in this order, before and after all others.
var (
	firstCalls = []string{
		"Reconciliations.Add", "Reconciliations.Claim", "Statements.AddRows", "Days.AddItems", "Reconciliations.Save", "Reconciliations.Finish",
		"WebhookQueue.Open", "WebhookQueue.Claim", "WebhookQueue.Finish", "WorkNotices.Claim", "Store.SaveRejections", "Store.Heartbeat",
		"Store.SetSavepoint",
	}
	lastCalls = []string{
		"WorkNotices.Finish", "WorkNotices.Forget", "WebhookQueue.Resend", "WebhookQueue.PrunePending", "WebhookQueue.Prune",
		"WebhookQueue.Drop", "Store.ForgetWebhook", "Statements.DeleteLayout", "Reconciliations.Forget", "EventLog.NoteGap", "Store.Skip",
		"Store.Close",
	}
	// ownSuites have suites of their own that run on both databases: send, and rewinds.
	ownSuites = []string{"Store.Apply", "Store.Rewind", "Store.IsTailNeeded"}
)

// argumentsByType has the argument for each parameter of a type. Any other type gets its zero value, and a function one that prints.
func argumentsByType(now time.Time) []any {
	run := ops.Reconciliation{ID: "run", Tenant: "green", Date: "2026-01-02", State: "RUNNING"}
	delivery := ops.WebhookDelivery{EventID: "event", Event: json.RawMessage(`{}`), State: ops.DeliveryPending, At: now, DueAt: now}
	return []any{
		"green",
		[]string{"green", firstPayment, "break"},
		int64(partitionOne + 3000), int32(1), 10, now, []byte("a file"),
		ops.Page{Total: true},
		ops.WorkPage{Limit: 10},
		ops.Period{From: 1, To: now.UnixMilli()},
		run,
		ops.Lease{ID: "run", Attempt: 1},
		[]ops.Break{{Fingerprint: "break", Kind: "missing-in-hub", Open: true}},
		ops.RunOutcome{Figures: ops.DayFigures{Date: run.Date}},
		[]ops.ItemPage{{Items: []ops.DayItem{{}}}},
		[]ops.StatementRow{{Run: "run", Number: 1, Key: "green", Entry: "green", Record: json.RawMessage(`{}`)}},
		ops.WebhookClaim{To: "next", New: []ops.WebhookDelivery{delivery}, Now: now, LeaseEnd: now.Add(time.Minute), Limit: 1},
		[]ops.WebhookDelivery{delivery},
		[]rejection.Rejection{{At: now.UnixMilli(), Caller: "shop", Route: "POST /", Status: 400}},
		&payment.Payment{Terms: payment.Terms{TransactionID: firstPayment, Tenant: "green"}},
		ops.Transfer{TransactionID: firstPayment},
		&ops.Transfer{TransactionID: firstPayment},
	}
}

// arguments replace those of [argumentsByType] for one method, by their types.
var arguments = map[string][]any{
	"Store.Each": {"SELECT 1"}, "Store.One": {"SELECT 1"}, "Store.Volumes": {"24h"}, "Store.ReadMoney": {"24h"},
	"Store.Transfer": {firstPayment}, "Store.TransfersByID": {firstPayment}, "Store.Search": {firstPayment},
	"Store.PaymentsNamed": {firstPayment}, "Store.AllPaymentsNamed": {firstPayment}, "Store.TransfersChangedAfter": {int64(0)},
	"Store.Definition": {int64(partitionOne + 1)}, "Store.ElementCounts": {int64(7)}, "Store.OutcomesOf": {int64(7)},
	"Reconciliations.Get": {"run"}, "Reconciliations.Breaks": {"run"}, "Reconciliations.HeldFile": {"run"},
	"Reconciliations.InboxKey": {"break"}, "BreakCases.Get": {"break"}, "Statements.RowsOf": {"run", int64(0)}, "Days.Items": {"run", 0},
	"WebhookQueue.Resend": {"event"}, "WebhookQueue.Of": {"event"}, "WebhookQueue.List": {ops.DeliveryPending},
	"Store.ModelFile":            {ops.ModelVersion{Kind: "process", Key: partitionOne + 1}},
	"Reconciliations.Save":       {[]ops.Break{{Number: 9, Fingerprint: "saved"}}},
	"Store.Variables":            {ops.VariableFilter{InstanceKey: partitionOne + 3000}},
	"Finder.BatchOperationItems": {ops.Terms{All: []ops.Term{{Field: "batchOperationKey", Operator: ops.Equal, Values: []any{"none"}}}}},
}

// ofTheMoment matches what depends on the time of a write, and the random number that orders rows of the same time.
var ofTheMoment = regexp.MustCompile(`"(writtenAt|lag|Seq)":\d+`)

// callAll fills a store, calls each of its methods, and returns the printed results by the method's name.
func callAll(t *testing.T, address string, records []record.Record, now time.Time) map[string]string {
	store, methods, results := open(t, address), map[string]reflect.Value{}, map[string]string{}
	send(t, store, records, atEnd(records))
	written, err := store.Progress(t.Context(), 1)
	if err != nil {
		t.Fatal(err)
	}
	arguments := maps.Clone(arguments)
	arguments["Store.Skip"] = []any{written.Position, ops.Progress{Position: written.Position + 10}}
	for _, part := range partsOf(store) {
		value := reflect.ValueOf(part)
		for i := range value.NumMethod() {
			methods[reflect.Indirect(value).Type().Name()+"."+value.Type().Method(i).Name] = value.Method(i)
		}
	}
	others := slices.DeleteFunc(slices.Sorted(maps.Keys(methods)), func(name string) bool {
		return slices.Contains(slices.Concat(firstCalls, lastCalls, ownSuites), name)
	})
	for _, name := range slices.Concat(firstCalls, others, lastCalls) {
		printed, err := callWith(methods[name], slices.Concat([]any{t.Context()}, arguments[name], argumentsByType(now)))
		if err != nil && (!errors.Is(err, ops.ErrNotFound) || slices.Contains(firstCalls, name)) {
			t.Errorf("%s on %s: %v", name, address, err)
		}
		results[name] = ofTheMoment.ReplaceAllString(fmt.Sprint(printed, err), "")
	}
	return results
}

// callWith gives each parameter the first argument that fits it.
func callWith(method reflect.Value, candidates []any) (printed []string, err error) {
	note := func(values []reflect.Value) {
		for _, value := range values {
			if failure, isError := value.Interface().(error); isError {
				err = failure
			} else if _, isContext := value.Interface().(context.Context); !isContext {
				text, encodingErr := json.Marshal(value.Interface())
				if encodingErr != nil { // It is a map whose keys are structs.
					text = fmt.Append(nil, value)
				}
				printed = append(printed, string(text))
			}
		}
	}
	var args []reflect.Value
	for i := range method.Type().NumIn() {
		wanted := method.Type().In(i)
		if method.Type().IsVariadic() && i == method.Type().NumIn()-1 {
			wanted = wanted.Elem()
		}
		arg := reflect.Zero(wanted)
		if at := slices.IndexFunc(candidates, func(c any) bool { return reflect.TypeOf(c).AssignableTo(wanted) }); at >= 0 {
			arg = reflect.ValueOf(candidates[at])
		} else if wanted.Kind() == reflect.Func {
			arg = reflect.MakeFunc(wanted, func(visited []reflect.Value) (zeros []reflect.Value) {
				note(visited)
				for out := range wanted.Outs() {
					zeros = append(zeros, reflect.Zero(out))
				}
				return zeros
			})
		}
		args = append(args, arg)
	}
	note(method.Call(args))
	return printed, err
}

// everyMethodAgrees requires that no method fails on either database, and that both give the same results.
func everyMethodAgrees(t *testing.T, server string) {
	records, now := story(), time.Now().Truncate(time.Millisecond).UTC()
	inFile, onServer := callAll(t, opstest.NewFile(t), records, now), callAll(t, server, records, now)
	for name, want := range inFile {
		if diff := cmp.Diff(want, onServer[name]); diff != "" {
			t.Errorf("%s (-SQLite +PostgreSQL):\n%s", name, diff)
		}
	}
}

func TestTheContractHasEveryPartOfTheStore(t *testing.T) {
	files, _ := filepath.Glob("../*.go") // The pattern is well-formed.
	receiver := regexp.MustCompile(`(?m)^func \(\w+ \*?([A-Z]\w*)\) [A-Z]\w*\(ctx context\.Context`)
	for _, file := range files {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range receiver.FindAllStringSubmatch(string(source), -1) {
			isNamed := func(part any) bool { return reflect.Indirect(reflect.ValueOf(part)).Type().Name() == match[1] }
			if !slices.ContainsFunc(partsOf(&ops.Store{}), isNamed) {
				t.Fatalf("%s: add %s to partsOf", file, match[1])
			}
		}
	}
}
