package observer

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/platform/mask"
)

// The parts of scripts. An entry is KIND, a name and variables.
const (
	prompted = `JOB init-transfer; RESULT init-transfer {"transactionFailed":false,"transferCreateFailed":false}; ` +
		`SET - {"transactionFailed":false}; `
	paid        = prompted + `SET - {"externalId":"R1"}; `
	declined    = prompted + `SET - {"errorCode":"1032"}; SET - {"transactionFailed":true}; `
	unanswered  = prompted + `TASK get-transaction-status; SET - {"transactionFailed":true}; `
	deposited   = `JOB transfer-settlement; RESULT transfer-settlement {"transferSettlementFailed":false}; `
	undeposited = `JOB transfer-settlement; RESULT transfer-settlement {"transferSettlementFailed":true,"errorCode":500}; `
	held        = `JOB block-funds; RESULT block-funds {"transferPrepareFailed":false,"transferCreateFailed":false}; `
	sent        = held + `JOB send-transfer-request-green; RESULT send-transfer-request-green; `
	booked      = `JOB book-funds; RESULT book-funds {"transferCreateFailed":false}; `
	released    = `JOB release-block; RESULT release-block {"transferReleaseFailed":false}; `
	ended       = `END COMPLETED; `
	cancelled   = `END TERMINATED; `

	holdTimedOut = `JOB block-funds; RESULT block-funds {"transferPrepareFailed":true,"transferCreateFailed":true,"errorCode":null}; `
)

var wallet = Declaration{Type: "wallet", Step: StepCollect, ByMessage: true, Done: []string{"paid=true"}, Rejected: []string{"paid=false"}}

// foldScript stores the payment as JSON after each entry, as the operations store does.
func foldScript(t *testing.T, declared *Declared, script string) *Payment {
	t.Helper()
	return foldFrom(t, termsWith(declared).Journal().Variables, script)
}

func termsWith(declared *Declared) Terms {
	return Terms{Tenant: "green", Amount: contract.Amount{Value: "10", Currency: "KES"}, Declared: declared}
}

func foldFrom(t *testing.T, first any, script string) *Payment {
	t.Helper()
	terms, _ := json.Marshal(first)
	p := &Payment{}
	p.Apply(sdk.JournalEntry{Sequence: 1, Kind: record.JournalClient, Name: entryTerms, Variables: terms})
	for line := range strings.SplitSeq(strings.TrimSuffix(script, "; "), "; ") {
		parts := append(strings.SplitN(line, " ", 3), "{}")
		if parts[1] == "decision" {
			parts[1] = EntryDecision
		}
		p.Apply(sdk.JournalEntry{Sequence: p.Length + 1, Kind: parts[0], Name: strings.TrimPrefix(parts[1], "-"), Variables: []byte(parts[2])})
		stored, err := json.Marshal(p)
		if p = new(Payment); err != nil || json.Unmarshal(stored, p) != nil {
			t.Fatalf("%q cannot be stored: %v", script, err)
		}
	}
	return p
}

func expectStates(t *testing.T, declared *Declared, cases [][2]string) {
	t.Helper()
	for _, c := range cases {
		if got := foldScript(t, declared, c[1]).Status(); string(got.State) != c[0] {
			t.Errorf("%s\nis %+v, want %s", c[1], got, c[0])
		}
	}
}

func TestFlagsOfACollection(t *testing.T) {
	expectStates(t, &Declared{Connectors: true, Jobs: []Declaration{wallet}}, [][2]string{
		{"RECEIVED", prompted},
		{"IN_DOUBT", prompted + cancelled},
		{"IN_DOUBT", prompted + "INCIDENT UNKNOWN"},
		{"RESERVED", paid},
		{"IN_DOUBT", paid + ended},
		{"COMMITTED", paid + deposited},
		{"COMMITTED", paid + deposited + "TASK sms; " + cancelled},
		{"IN_DOUBT", paid + undeposited + ended},
		{"COMMITTED", paid + undeposited + deposited + ended},
		{"COMMITTED", paid + undeposited + ended + `CLIENT decision {"decision":"done"}`},
		{"ABORTED", paid + undeposited + ended + `CLIENT decision {"decision":"rejected"}`},
		{"IN_DOUBT", paid + `SET - {"credit":{"outcome":"rejected"},"release":{"outcome":"done"}}; ` + ended},
		{"RECEIVED", declined},
		{"ABORTED", declined + ended},
		{"ABORTED", declined + `TASK transaction-failure; SET - {"errorCode":"SMS"}; ` + ended},
		{"IN_DOUBT", declined + cancelled},
		{"IN_DOUBT", declined + "TASK init-wallet-transfer; " + ended},
		{"IN_DOUBT", declined + "JOB initiateTransfer; " + ended},
		{"IN_DOUBT", declined + `SET - {"transactionFailed":false}; SET - {"transactionFailed":true}; ` + ended},
		{"COMMITTED", declined + `JOB wallet; RESULT wallet; SET - {"paid":true}; ` + deposited + ended},
		{"IN_DOUBT", unanswered + ended},
		{"IN_DOUBT", unanswered + deposited + ended},
		{"IN_DOUBT", unanswered + `JOB wallet; RESULT wallet; SET - {"paid":false}; ` + ended},
		{"IN_DOUBT", unanswered + `JOB wallet; RESULT wallet; SET - {"paid":true}; ` + deposited + ended},
		{"IN_DOUBT", prompted + `SET - {"transactionFailed":true,"errorCode":"4999"}; ` + ended},
		{"ABORTED", `JOB init-transfer; RESULT init-transfer {"transactionFailed":true,"errorCode":"400.002.02"}; ` +
			`SET - {"errorCode":"400.002.02"}; SET - {"transactionFailed":true}; ` + ended},
		{"IN_DOUBT", `JOB init-transfer; RESULT init-transfer {"transactionFailed":true,"errorCode":"500.001.1000"}; ` + ended},
		{"IN_DOUBT", `JOB init-transfer; RESULT init-transfer {"transactionFailed":false,"externalId":"old"}; ` + deposited + ended},
		{"COMMITTED", deposited + ended},
		{"IN_DOUBT", "EARLY_TASK init-wallet-transfer; " + deposited + ended},
	})
}

func TestFlagsOfATransfer(t *testing.T) {
	const committed = `SET - {"transferState":"COMMITTED","transferFailed":false}; `
	expectStates(t, &Declared{Connectors: true}, [][2]string{
		{"ABORTED", `JOB block-funds; RESULT block-funds {"transferPrepareFailed":true,"errorCode":"PayerNotFound"}; ` + ended},
		{"ABORTED", `JOB block-funds; RESULT block-funds {"transferPrepareFailed":true,"errorCode":"4001"}; ` + ended},
		{"ABORTED", holdTimedOut + released + ended},
		{"ABORTED", holdTimedOut + ended + `CLIENT decision {"decision":"rejected"}`},
		{"IN_DOUBT", sent + `SET - {"transferState":"RESERVED","transferFailed":false}; ` + released + ended},
		{"RESERVED", sent},
		{"RESERVED", sent + committed},
		{"COMMITTED", sent + committed + booked},
		{"IN_DOUBT", sent + committed + `JOB book-funds; RESULT book-funds {"transferCreateFailed":true}`},
		{"ABORTED", sent + `SET - {"transferFailed":true}; ` + released + ended},
		{"IN_DOUBT", sent + released + ended},
		{"IN_DOUBT", sent + "TASK send-unknown-to-channel"},
		{"COMMITTED", sent + "TASK send-unknown-to-channel; " + committed + booked + ended},
	})
	if foldScript(t, &Declared{Connectors: true}, held+cancelled).HoldOpen() {
		t.Error("the hub would check a connector's hold at its own account system")
	}
}

// The scripts are what openMF's connectors send. Data format 9 began with the earlier states, and its payments keep them.
func TestTheCorrectedTableAppliesOnlyToNewPayments(t *testing.T) {
	const polled = `TASK get-transaction-status; SET - {"transferResponse-CREATE":"{}"}; TASK delete-workflow-instancekey; `
	const aborted = `SET - {"transferState":"ABORTED","transferFailed":false}; `
	for name, c := range map[string]struct{ script, stored, current string }{
		"a poll finds a collection paid": {prompted + polled + deposited + ended, "IN_DOUBT", "COMMITTED"},
		"the hold gets a 504":            {holdTimedOut + "TASK send-error-to-channel; " + ended, "ABORTED", "IN_DOUBT"},
		"the switch reports ABORTED":     {sent + aborted + released + "TASK send-error-to-channel; " + ended, "IN_DOUBT", "ABORTED"},
		"a second prompt is only sent": {
			`JOB init-transfer; RESULT init-transfer {"transactionFailed":true,"transferResponse-CREATE":"{}"}; ` +
				`SET - {"transactionFailed":true,"transferResponse-CREATE":"{}"}; ` +
				`RESULT init-transfer {"transactionFailed":false,"transferResponse-CREATE":"{}"}; SET - {"transactionFailed":false}; ` +
				deposited + ended, "IN_DOUBT", "IN_DOUBT",
		},
	} {
		declared := &Declared{Connectors: true}
		stored, current := foldFrom(t, termsWith(declared), c.script).Status(), foldScript(t, declared, c.script).Status()
		if string(stored.State) != c.stored || string(current.State) != c.current {
			t.Errorf("%s: a stored payment is %+v, and a new one %+v", name, stored, current)
		}
	}
}

// The checksum is that of the table with which data format 9 was released.
func TestTheImpliedEntriesNeverChange(t *testing.T) {
	text, _ := json.Marshal([]any{published().implied, slices.Sorted(slices.Values(published().harmless))})
	if sum := fmt.Sprintf("%x", sha256.Sum256(text)); sum != "e011b4ddff677d3932b0fb64aec081a7850d43d0d7054087963ce17aec570fe7" {
		t.Errorf("stored payments may change their status: mark the entry as the head of published.yaml says (%s)", sum)
	}
}

func TestFlagsOfAPaybill(t *testing.T) {
	const confirmation = `SET - {"confirmationReceived":true,"externalId":"R1","amount":"10.00"}; `
	expectStates(t, &Declared{Connectors: true, Paybill: true}, [][2]string{
		{"IN_DOUBT", "EARLY_TASK delete-workflow-instancekey; " + ended},
		{"IN_DOUBT", cancelled},
		{"COMMITTED", confirmation + deposited + ended},
		{"IN_DOUBT", strings.Replace(confirmation, "10.00", "9.00", 1) + deposited + ended},
	})
}

func TestAnUndeclaredJobMayHaveMovedMoney(t *testing.T) {
	expectStates(t, &Declared{Jobs: []Declaration{{Type: "screen", Step: StepNone}}}, [][2]string{
		{"IN_DOUBT", "EARLY_TASK init-wallet-transfer; " + cancelled},
		{"IN_DOUBT", "EARLY_TASK init-wallet-transfer; ERROR DECLINED; " + ended},
		{"ABORTED", "EARLY_TASK init-wallet-transfer; " + cancelled + `CLIENT decision {"decision":"rejected"}`},
		{"IN_DOUBT", "EARLY_TASK quote-and-pay; " + cancelled},
		{"ABORTED", "EARLY_TASK quote-green; " + cancelled},
		{"ABORTED", "EARLY_TASK screen; " + cancelled},
		{"ABORTED", `JOB - {"noJournaledTasks":true}; EARLY_TASK screen; ` + cancelled},
		{"ABORTED", `EARLY_TASK sanctions {"process":["checks","payment-hooks"]}; ` + cancelled},
		{"IN_DOUBT", paid + deposited + ended}, // The tenant has not said that it keeps those connectors.
	})
}

func TestAPaymentWithoutDeclarationsKeepsItsStatus(t *testing.T) {
	expectStates(t, nil, [][2]string{
		{"IN_DOUBT", paid + deposited + ended},
		{"ABORTED", `JOB init-transfer; SET - {"hold":{"outcome":"rejected"}}; TASK sms; ` + ended},
	})
	isNew := func(entry string) bool { return strings.HasPrefix(entry, record.JournalHarmless) }
	if slices.ContainsFunc(Terms{}.Journal().Rules.JobTypes, isNew) {
		t.Error("its rules want entries that the previous release does not know")
	}
}

func TestDeclarationsAreReadableInAMaskedExport(t *testing.T) {
	masker, err := mask.New(mask.Options{})
	if err != nil {
		t.Fatal(err)
	}
	text, _ := json.Marshal(Declared{Jobs: append(slices.Concat(published().implied, published().recorded), wallet)})
	if got := string(masker.JSON(text)); got != string(text) {
		t.Errorf("a reader of the export gets %s", got)
	}
}

func TestInvalidDeclarations(t *testing.T) {
	for want, d := range map[string]Declaration{
		"one job type":      {Type: "wallet-*", Step: StepNone},
		"payhub's own":      {Type: contract.JobCredit, Step: StepNone},
		"has no result":     {Type: "a", Step: StepNone, Done: []string{"x"}},
		"step must be":      {Type: "a"},
		"done is missing":   {Type: "a", Step: StepCollect},
		"must be absent":    {Type: "a", Step: StepDeposit, Done: []string{"x"}, Rejected: []string{"y"}},
		"must be NAME":      {Type: "a", Step: StepHold, Done: []string{"x = true"}},
		"variable transact": {Type: "a", Step: StepHold, Done: []string{"transactionId"}},
	} {
		if err := d.Check(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: %v, want %q", d, err, want)
		}
	}
	for _, d := range slices.Concat(published().implied, published().recorded) {
		if err := d.Check(); err != nil {
			t.Errorf("%s: %v", d.Type, err)
		}
	}
}
