package flows_test

import (
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/coretest"
	"github.com/payhub/payhub/flows/contract"
)

// The scenarios of the flows over a Mojaloop scheme ran on a real Zeebe, whose traces these are, and run on our engine in every test
// of it (engine/core, engine/testdata/scenarios/mojaloop_*.scn).
const mojaloopTraces = "../engine/testdata/scenarios/mojaloop_"

// payerEnds is the state that each scenario of the payer ends in.
var payerEnds = map[string]string{
	"committed": "COMMITTED", "the-answer-comes-before-anybody-waits": "COMMITTED",
	"payer-unknown": "ABORTED", "no-answer-about-the-payer": "ABORTED",
	"payee-refused-at-once": "ABORTED", "payee-unknown-to-the-scheme": "ABORTED", "nobody-asks-for-the-payee": "ABORTED",
	"no-answer-about-the-payee-three-times": "ABORTED", "payee-found-the-second-time": "COMMITTED",
	"quote-refused-at-once": "ABORTED", "nobody-asks-for-the-quote": "ABORTED", "quote-refused": "ABORTED",
	"quote-about-another-amount": "ABORTED", "quote-in-another-currency": "ABORTED", "quote-that-has-expired": "ABORTED",
	"no-quote-three-times": "ABORTED",
	"too-little-money":     "ABORTED", "hold-unknown-it-was-there": "COMMITTED", "hold-unknown-no-trace": "ABORTED", "no-answer-to-the-hold": "ABORTED",
	"transfer-refused-at-once": "ABORTED", "nobody-says-it-was-sent-and-it-was": "COMMITTED", "sent-or-not-is-unknown-and-it-was": "COMMITTED",
	"a-fault-of-the-hub-may-be-about-a-repeat": "COMMITTED", "what-the-hub-finds-invalid-ends-it": "ABORTED",
	"error-callback-ends-it": "ABORTED", "aborted-answer-ends-it": "ABORTED",
	"wrong-fulfilment-is-doubt-whatever-follows": "IN_DOUBT", "wrong-fulfilment-then-the-right-one": "COMMITTED",
	"wrong-fulfilment-a-person-rules-it-out": "ABORTED", "committed-without-a-fulfilment-is-doubt": "IN_DOUBT",
	"reserved-then-committed":          "COMMITTED",
	"silence-asked-for-then-committed": "COMMITTED", "silence-and-nobody-asks": "COMMITTED", "silence-asked-for-then-aborted": "ABORTED",
	"an-error-about-the-question-decides-nothing":               "COMMITTED",
	"an-error-that-ends-transfers-decides-after-a-question-too": "ABORTED",
	"not-found-before-the-expiry-decides-nothing":               "IN_DOUBT", "not-found-long-after-the-expiry-is-believed": "ABORTED",
	"silence-for-an-hour-holds-the-money-and-a-late-answer-ends-it": "COMMITTED",
	"silence-a-person-finds-it-committed":                           "COMMITTED", "silence-a-person-has-it-asked-again": "COMMITTED",
	"an-answer-of-another-tenant-is-none": "RESERVED",

	"rejected-by-an-operator-and-the-scheme-has-committed": "COMMITTED", "rejected-by-an-operator-and-held-until-the-expiry": "ABORTED",
	"an-error-after-an-unknown-send-may-be-about-the-repeat": "COMMITTED",

	"booking-refused-then-taken": "COMMITTED", "booking-unknown-it-was-there": "COMMITTED",
	"release-unknown-it-was-there": "ABORTED", "release-unknown-sent-again": "ABORTED",
	"a-payment-waits-for-as-long-as-it-says": "COMMITTED", "a-wrong-limit-ends-it-before-money-moves": "ABORTED",
	"a-limit-below-zero-ends-it-before-money-moves": "ABORTED", "a-limit-that-is-no-duration-ends-it-before-money-moves": "ABORTED",
}

// decisive are the variables whose refusal makes a payment ABORTED by itself.
var decisive = []string{contract.VarPayerLookup, contract.VarPayeeLookup, contract.VarQuote, contract.VarCredit}

// variableLine is a line of a trace: a variable of the payment, and its last value.
var variableLine = regexp.MustCompile(`^(\w+) of mojaloop-transfer#1: (?:.*, )?(?:created|updated) (.*)$`)

func mojaloopTrace(t *testing.T, name string) map[string]*coretest.Trace {
	t.Helper()
	return readTraces(t, mojaloopTraces+name+".trace")
}

// Whatever scheme and ledgers do, the payment's state is the truth about the money, and a flow only ends when it is final.
func TestMojaloopPaymentsEndAsTheyMust(t *testing.T) {
	traces := mojaloopTrace(t, "payer")
	if got, want := slices.Sorted(maps.Keys(traces)), slices.Sorted(maps.Keys(payerEnds)); !slices.Equal(got, want) {
		t.Fatalf("scenarios %v, and the table has %v", got, want)
	}
	for name, trace := range traces {
		variables := map[string]json.RawMessage{}
		for _, line := range trace.Sections["variables"] {
			if m := variableLine.FindStringSubmatch(line); m != nil && contractStep(m[1]) {
				variables[m[1]] = json.RawMessage(m[2])
			}
		}
		text, err := json.Marshal(variables)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		status := contract.PaymentState(text)
		if string(status.State) != payerEnds[name] {
			t.Errorf("%s: ends %+v, want %s\n%s", name, status, payerEnds[name], text)
		}
		ended := slices.ContainsFunc(trace.Sections["elements"], func(line string) bool {
			return strings.HasPrefix(line, "mojaloop-transfer#1 PROCESS") && strings.HasSuffix(line, "completed")
		})
		if ended != status.State.Final() {
			t.Errorf("%s: the flow has ended: %t, and the payment is %s", name, ended, status.State)
		}
		for _, line := range trace.Sections["variables"] { // whoever is told that a payment was aborted must not be told otherwise later
			if m := variableLine.FindStringSubmatch(line); m != nil && slices.Contains(decisive, m[1]) &&
				strings.Contains(strings.TrimSuffix(line, m[2]), `"outcome":"rejected"`) {
				t.Errorf("%s: a refusal was taken back: %s", name, line)
			}
		}
		if slices.ContainsFunc(trace.Sections["incidents"], func(string) bool { return true }) {
			t.Errorf("%s: has incidents: %v", name, trace.Sections["incidents"])
		}
	}
}

// No money moves on the payer's side before the scheme has said that it moved, and none is given back that may have.
func TestMojaloopPaymentsKeepTheRulesOfMoney(t *testing.T) {
	for name, trace := range mojaloopTrace(t, "payer") {
		var booked, released, proof, refusal bool
		for _, answer := range trace.Answers {
			booked = booked || strings.HasPrefix(answer, "complete book_hold")
			released = released || strings.HasPrefix(answer, "complete release_hold")
			proof = proof || strings.Contains(answer, `"condition":"C1","outcome":"done","source":"bluebank","state":"COMMITTED"`) ||
				strings.Contains(answer, `"state":"COMMITTED","condition":"C1"`) || strings.Contains(answer, `"decision":"done"`)
			refusal = refusal || strings.Contains(answer, `"outcome":"rejected"`) || strings.Contains(answer, `"state":"ABORTED"`) ||
				strings.Contains(answer, `"decision":"rejected"`) || strings.Contains(answer, `"outcome":"none"`)
		}
		if booked && !proof || released && !refusal || booked && released {
			t.Errorf("%s: booked %t with proof %t, released %t with a refusal %t", name, booked, proof, released, refusal)
		}
	}
}
