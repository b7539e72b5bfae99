package opsstore_test

import (
	"fmt"
	"testing"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/opstest"
)

func TestRulesOfAccess(t *testing.T) {
	rulesOfAccess(t, "sqlite", func() string { return opstest.NewFile(t) })
}

// creator has characters that JSON and LIKE escape.
const creator = `user:r&d\ann`

// orderedTransfer begins a payment from green to blue, with its caller's metadata.
func orderedTransfer(metadata string) *legStream {
	s := &legStream{stream: stream{now: 1000}}
	s.start(paymentInstance)
	s.entry(record.JournalClient, "terms", 0, fmt.Sprintf(`{"transactionId":"t-1","tenantId":"green","payeeTenantId":"blue",
		"payer":{"partyIdType":"MSISDN","partyIdentifier":"1"},"payee":{"partyIdType":"MSISDN","partyIdentifier":"2"},
		"amount":{"amount":"10.00","currency":"USD"},"rules":%d,"createdBy":%q,"callerLabels":{"attributes":{%s}}}`,
		payment.CurrentRules, creator, metadata))
	s.step(contract.StepPrepare, `"lookup":{"version":0,"legs":{"payer":{"account":"A-1"},"payee":{"account":"B-1"}}}`)
	return s
}

// rulesOfAccess has the same expectations of both databases.
func rulesOfAccess(t *testing.T, driver string, newAddress func() string) {
	const frozen = `,"code":"ACCOUNT_FROZEN","reason":"frozen"`
	atPayer := func(s *legStream) { s.step(contract.StepReserve, result("hold", "rejected", frozen)) }
	atPayee := func(s *legStream) {
		s.step(contract.StepReserve, result("hold", "done", ""))
		s.step(contract.StepDeliver, result("credit", "rejected", frozen))
		s.step(contract.StepRelease, result("release", "done", ""))
	}
	byHook := func(s *legStream) {
		s.entry(record.JournalStep, string(contract.StepHooks), 0, `{"request":{"outcome":"rejected"`+frozen+`}}`)
	}
	const (
		// An earlier release has written the whole row, or only its last change.
		earlierRow    = "UPDATE payments SET created_by = '', failure_source = '', failure_state = ''"
		earlierChange = "UPDATE payments SET failure_source = '', failure_state = 'RECEIVED'"
	)
	both := []string{earlierChange, earlierRow}
	for _, c := range []struct {
		name, metadata string
		fail           func(*legStream)
		// The payee's tenant lists the payment, and finds it by its error.
		listed, found bool
		rewrites      []string
	}{
		{"a payment that waits", "", nil, true, false, both},
		{"a rejection at the payer", "", atPayer, true, false, both},
		{"a rejection at the payee", "", atPayee, true, true, both},
		{"a rejection by a hook", "", byHook, false, false, both},
		{"metadata that resembles facts", `"source":"hook","step":"credit","createdBy":"key:other"`, atPayer, true, false, both},
	} {
		t.Run(c.name, func(t *testing.T) {
			s, address := orderedTransfer(c.metadata), newAddress()
			if c.fail != nil {
				c.fail(s)
				s.entry(record.JournalEnd, record.InstanceCompleted, 0, `{}`)
			}
			store := open(t, address)
			defer func() { store.Close() }()
			send(t, store, s.records, func(int) bool { return true })
			blue := ops.WithTenants(t.Context(), []string{"blue"})
			has := func(list ops.List[ops.Transfer], err error) bool {
				check(t, err)
				return len(list.Items) == 1
			}
			isOrderOf := func(caller string) bool {
				return has(store.CallerPayments(t.Context(), ops.CallerFilter{Tenant: "green", CreatedBy: caller}, ops.Page{}))
			}
			byError := ops.TransferFilter{Error: "ACCOUNT_FROZEN"}
			if failed := has(store.Transfers(t.Context(), byError, ops.Page{})); failed != (c.fail != nil) {
				t.Fatalf("the payment has another outcome: %s", content(t, store))
			}
			expect := func(when string) {
				if isOrderOf("key:other") {
					t.Errorf("%s: it is listed for another creator", when)
				}
				listed, found := has(store.Transfers(blue, ops.TransferFilter{}, ops.Page{})), has(store.Transfers(blue, byError, ops.Page{}))
				if listed != c.listed || found != c.found || !isOrderOf(creator) {
					t.Errorf("%s: the payee lists it: %v, and finds it: %v; its creator has it: %v", when, listed, found, isOrderOf(creator))
				}
			}
			expect("as written")
			for _, statement := range c.rewrites {
				rewrite(t, driver, address, statement)
				if !c.listed && has(store.Transfers(blue, ops.TransferFilter{}, ops.Page{})) || has(store.Transfers(blue, byError, ops.Page{})) {
					t.Errorf("%s: the payee sees the failure before the migration", statement)
				}
				if !isOrderOf(creator) {
					t.Errorf("%s: its creator lacks it before the migration", statement)
				}
				check(t, store.Close())
				store = open(t, address)
				expect(statement)
			}
		})
	}
	t.Run("a batch", func(t *testing.T) { batchOfCreator(t, driver, newAddress()) })
}

func batchOfCreator(t *testing.T, driver, address string) {
	s := &stream{now: 1000}
	s.batchIs(10, record.ElementActivating)
	s.of(10, ops.BatchProcess, fmt.Sprintf(`{"tenantId":"green","batch":{"id":"b-1","takenAt":1000,"createdBy":%q}}`, creator))
	store := open(t, address)
	defer func() { store.Close() }()
	send(t, store, s.records, func(int) bool { return true })
	expect := func(when string) {
		for caller, want := range map[string]int{creator: 1, "user:%": 0} {
			found, err := ops.NewBatches(store).Submitted(t.Context(), ops.SubmittedFilter{Tenant: "green", CreatedBy: caller}, ops.Page{})
			if err != nil || len(found.Items) != want {
				t.Errorf("%s: %s has %d batches (%v), want %d", when, caller, len(found.Items), err, want)
			}
		}
	}
	expect("as written")
	rewrite(t, driver, address, "UPDATE batches SET created_by = ''")
	check(t, store.Close())
	store = open(t, address)
	expect("from an earlier release")
}

func rewrite(t *testing.T, driver, address, statement string) {
	_, err := testkit.OpenDatabase(t, driver, address).ExecContext(t.Context(), statement)
	check(t, err)
}

func TestARewindMigratesTheRowsThatItBringsBack(t *testing.T) {
	s, file := orderedTransfer(""), opstest.NewFile(t)
	store, tail := open(t, file), open(t, opstest.NewFile(t))
	defer store.Close()
	defer tail.Close()
	ends := backUpAfter(t, store, s.records, 1)
	rewrite(t, "sqlite", file, "UPDATE payments SET created_by = '', failure_state = ''")
	s.step(contract.StepReserve, result("hold", "done", ""))
	backUpAfter(t, store, s.records, 2)
	check(t, store.Rewind(t.Context(), tail, 1, ends))
	for caller, want := range map[string]int{creator: 1, "key:other": 0} {
		found, err := store.CallerPayments(t.Context(), ops.CallerFilter{Tenant: "green", CreatedBy: caller}, ops.Page{})
		if err != nil || len(found.Items) != want {
			t.Errorf("%s has %d payments (%v), want %d", caller, len(found.Items), err, want)
		}
	}
}

func TestThePayeeSeesAFailureInVariablesUnlessAHookCausedIt(t *testing.T) {
	for source, want := range map[string]int{contract.SourceHook: 0, contract.SourceScheme: 1} {
		s, file := &stream{now: 1000}, opstest.NewFile(t)
		s.start(1)
		s.variables(1, `{"transactionId":"t-1","tenantId":"green","payeeTenantId":"blue","amount":{"amount":"1.00","currency":"USD"},
			"quote":{"outcome":"rejected","code":"ACCOUNT_FROZEN","source":"`+source+`"}}`)
		s.end(1, record.ElementCompleted)
		store := open(t, file)
		send(t, store, s.records, func(int) bool { return true })
		for _, when := range []string{"as written", "from an earlier release"} {
			found, err := store.Transfers(ops.WithTenants(t.Context(), []string{"blue"}), ops.TransferFilter{}, ops.Page{})
			if err != nil || len(found.Items) != want {
				t.Errorf("%s, %s: the payee has %d payments (%v), want %d", source, when, len(found.Items), err, want)
			}
			check(t, store.Close())
			rewrite(t, "sqlite", file, "UPDATE payments SET failure_source = '', failure_state = ''")
			store = open(t, file)
		}
		check(t, store.Close())
	}
}
