package payment

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// scriptTerms are the words of a script that change its terms.
var scriptTerms = map[string]func(*Terms){
	"payout":     func(t *Terms) { t.PayeeTenant, t.PayeeRail = "", "acme" },
	"routed":     func(t *Terms) { t.Route = []string{"acme", "second"} },
	"collection": func(t *Terms) { t.PayeeTenant, t.PayerRail = "green", "acme" },
	"incoming":   func(t *Terms) { t.Tenant, t.PayerRail, t.Received = "", "acme", "receipt" },
	"hooked":     func(t *Terms) { t.Hooks, t.Screenings = true, []contract.HookCall{{Hook: contract.HookScreening}} },
	"confirming": func(t *Terms) { t.ConfirmMillis = 60_000 },
	"old":        func(t *Terms) { t.Rules = FirstRules },
}

// scriptEntries are the words of a script that append one fixed entry.
var scriptEntries = map[string]Entry{
	"fee":      stepEntry("fee", `{"amount":2,"account":"fees","bearer":"PAYEE"}`),
	"split":    stepEntry("split", `{"amount":30,"account":"agent"}`),
	"exchange": stepEntry("exchange", `{"amount":900,"currency":"JPY","sourceAccount":"usd","targetAccount":"jpy"}`),
	"allow":    stepEntry("hooks", `{"outcome":"done"}`),
	"deny":     stepEntry("hooks", `{"outcome":"rejected","code":"SCREENING_REJECTED"}`),
	"suspense": {Kind: record.JournalReport, Variables: []byte(`{"suspense":{"payee":"suspense"}}`)},
	"error":    {Kind: record.JournalSet, Variables: []byte(`{"errorCode":"MINE"}`)},
	"incident": {Kind: record.JournalIncident},
	"end":      {Kind: record.JournalEnd},
	"cancel":   {Kind: record.JournalEnd, Name: record.InstanceTerminated},
	"settling": {Kind: record.JournalSettling},
	"restore":  {Kind: record.JournalRestored, Name: "1", Variables: []byte(`{}`)},
	"garbage":  {Kind: "GARBAGE"},
}

func stepEntry(step, request string) Entry {
	return Entry{Kind: record.JournalStep, Name: contract.StepPrefix + step, Variables: []byte(`{"element":"e","request":` + request + `}`)}
}

// play folds the journal of a payment of 100 USD. Besides the words above, a script has steps, such as "reserve" for a delivery that has
// not reported, and "reserve:done" for one that has reported that finding about all its work.
func play(t *testing.T, script string) *Payment {
	t.Helper()
	terms := Terms{
		TransactionID: "p", Tenant: "green", PayeeTenant: "blue", Amount: contract.Amount{Value: "100.00", Currency: "USD"},
		Payer: contract.Party{Type: "MSISDN", ID: "1"}, Payee: contract.Party{Type: "MSISDN", ID: "2"}, Rules: CurrentRules,
	}
	words := strings.Fields(script)
	for ; len(words) > 0 && scriptTerms[words[0]] != nil; words = words[1:] {
		scriptTerms[words[0]](&terms)
	}
	p := &Payment{}
	apply := func(e Entry) {
		e.Sequence, e.At = p.History.Length+1, 1000
		p.Apply(e)
	}
	encode := func(v any) []byte {
		text, err := json.Marshal(v)
		if err != nil {
			t.Fatal(err)
		}
		return text
	}
	apply(Entry{Kind: record.JournalClient, Name: EntryTerms, Variables: encode(terms)})
	if terms.Received != "" { // Package claim tests the other results.
		apply(Entry{Kind: record.JournalReport, Variables: encode(Report{Claims: []Claim{{Receipt: terms.Received, State: ClaimWon}}})})
	}
	for _, word := range words {
		if e, fixed := scriptEntries[word]; fixed {
			apply(e)
			continue
		}
		step, finding, reported := strings.Cut(word, ":")
		apply(stepEntry(step, "null"))
		plan := p.Plan(contract.Step(contract.StepPrefix + step))
		if plan.Empty() || plan.Rejection != nil {
			t.Fatalf("%s: %s has no work: %s", script, word, summary(plan))
		}
		if reported {
			apply(Entry{Kind: record.JournalReport, Variables: encode(reportOn(p, plan, Finding(finding)))})
		}
	}
	return p
}

// reportOn reports one finding about all the work of a plan. A lookup can also be found "atomic".
func reportOn(p *Payment, plan Plan, finding Finding) Report {
	r := Report{Step: p.History.Length, Screening: Screening{Allowed: map[string]string{}}}
	if plan.Lookup {
		r.Lookup = &Lookup{Version: p.Draft.Version, Legs: map[string]LookedUpLeg{}, Atomic: finding == "atomic"}
		for _, l := range p.Legs {
			r.Lookup.Legs[l.ID] = LookedUpLeg{Account: l.ID}
		}
		if finding == FoundRejected {
			r.Lookup.Rejection = &Rejection{Code: contract.CodePartyNotFound}
		}
	}
	for _, l := range plan.Screen {
		r.Screening.Allowed[l.ID] = Fingerprint(p, l)
	}
	for _, o := range plan.Operations {
		r.Results = append(r.Results, Result{Reference: o.Reference, Finding: finding, Outcome: Outcome{Code: "FROZEN"}})
	}
	return r
}

func summary(plan Plan) string {
	switch {
	case plan.Rejection != nil:
		return string(plan.Rejection.Code)
	case plan.Lookup:
		return "lookup"
	case plan.Audit:
		return "audit"
	case plan.Confirm:
		return "confirm"
	}
	var parts []string
	for _, l := range plan.Screen {
		parts = append(parts, "screen "+l.ID)
	}
	for _, l := range plan.Suspense {
		parts = append(parts, "suspense "+l.ID)
	}
	for _, o := range plan.Operations {
		parts = append(parts, strings.TrimSpace(fmt.Sprint(o.Kind, " ", o.Leg, " ", o.Rail)))
	}
	return cmp.Or(strings.Join(parts, ", "), "complete")
}

const (
	isHeld = " prepare:done reserve:done "
	isPaid = isHeld + "deliver:done "
)

func TestPlan(t *testing.T) {
	for _, c := range []struct{ name, script, step, want string }{
		{"a new payment", "", "prepare", "lookup"},
		{"a flow without prepare", "", "reserve", "lookup"},
		{"a prepared payment", "prepare:done", "prepare", "complete"},
		{"a leg after the lookup", "prepare:done fee", "reserve", "lookup"},
		{"the hold", "prepare:done", "reserve", "hold payer"},
		{"the holds of an exchange", "exchange prepare:done", "reserve", "hold payer, hold bought"},
		{"a second reserve", isHeld, "reserve", "complete"},
		{"a rejected hold", "prepare:done reserve:rejected", "reserve", "FROZEN"},
		{"no cover", "prepare:done", "deliver", "NOT_ADMITTED"},
		{"an open hold is no cover", "prepare:done reserve", "deliver", "NOT_ADMITTED"},
		{"the credit", isHeld, "deliver", "credit payee"},
		{"a booking before the credit", isHeld, "book", "NOT_ADMITTED"},
		{"the booking", "fee split" + isPaid, "book", "book payer, credit fee, credit split"},
		{"a fee task that runs again", "fee fee" + isPaid, "book", "book payer, credit fee"},
		{"a fee after the hold", isHeld + "fee deliver:done", "book", "book payer"},
		{"a flow does not retry", isPaid + "book:rejected", "book", "FROZEN"},
		{"an atomic transfer", "prepare:atomic", "transfer", "transfer"},
		{"a transfer in steps", isHeld, "transfer", "credit payee"},
		{"the release", isHeld, "release", "release payer"},
		{"a release during the credit", isHeld + "deliver", "release", "NOT_ADMITTED"},
		{"a credit during the release", isHeld + "release", "deliver", "NOT_ADMITTED"},
		{"the next rail", "payout routed" + isHeld + "deliver:rejected", "deliver", "payout payee second"},
		{"an unknown payout stays on its rail", "payout routed" + isHeld + "deliver:overdue", "deliver", "payout payee acme"},
		{"an unknown step", "", "pay", "NOT_ADMITTED"},
		{"an unreadable journal", isHeld + "garbage", "deliver", "NOT_ADMITTED"},
		{"a restore", isHeld + "restore", "deliver", "audit"},

		{"a confirmation", "confirming prepare:atomic", "transfer", "confirm"},
		{"skipped hooks", "hooked prepare:atomic", "transfer", "HOOK_FAILED"},
		{"passed hooks", "hooked prepare:done allow", "reserve", "hold payer"},
		{"a rejection is final", "hooked prepare:done deny allow", "reserve", "SCREENING_REJECTED"},
		{"a rejection after the hold", "hooked prepare:done allow reserve:done deny", "deliver", "SCREENING_REJECTED"},
		{"a rejection after the credit", "hooked prepare:done allow reserve:done deliver:done deny", "book", "book payer"},
		{"a split", "hooked split prepare:atomic allow", "transfer", "screen split"},
		{"a screened split", "hooked split prepare:done allow reserve:done", "reserve", "hold payer"},
		{"a split under the first rules", "old hooked split prepare:done allow", "reserve", "hold payer"},
		{"a fee after the hooks", "hooked prepare:done allow fee prepare:done", "reserve", "hold payer"},
		{"a lookup after the hooks", "hooked allow prepare:done", "reserve", "screen payee"},

		{"a settlement in the flow", isHeld, "settle", "NOT_ADMITTED"},
		{"an end after the hold", isHeld + "end", "settle", "release payer"},
		{"an end during the credit", isHeld + "deliver cancel", "settle", "credit payee"},
		{"the settlement retries", isPaid + "book:rejected end", "settle", "book payer"},
		{"an end after a collection", "collection" + isHeld + "end", "settle", "credit payee"},
		{"a rejected collection", "collection" + isHeld + "error end", "settle", "suspense payee"},
		{"a rejected collection under the first rules", "old collection" + isHeld + "error end", "settle", "credit payee"},
		{"the hold of a dropped exchange", "collection exchange" + isHeld + "error end suspense", "settle", "release bought"},
		{"undelivered money", "incoming fee split end", "settle", "suspense payee"},
		{"no fee from suspense", "incoming fee split end suspense settle:done", "settle", "complete"},
		{"a fee from suspense under the first rules", "old incoming fee end suspense settle:done", "settle", "credit fee"},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := summary(play(t, c.script).Plan(contract.Step(contract.StepPrefix + c.step))); got != c.want {
				t.Errorf("the plan of %s is %q, want %q", c.step, got, c.want)
			}
		})
	}
}

func TestStatus(t *testing.T) {
	for _, c := range []struct{ name, script, want, reason string }{
		{"a new payment", "", "RECEIVED", ""},
		{"an open hold", "prepare:done reserve", "RECEIVED", ""},
		{"an incident before any operation", "incident", "RECEIVED", ""},
		{"a rejected lookup that the flow may repeat", "prepare:rejected", "RECEIVED", ""},
		{"a hold", isHeld, "RESERVED", ""},
		{"a pending payout", "payout" + isHeld + "deliver:pending", "RESERVED", ""},
		{"a credit that is not booked", isPaid, "RESERVED", ""},
		{"a rejected credit before its release", isHeld + "deliver:rejected end settling", "RESERVED", ""},
		{"a booking", isPaid + "book:done", "COMMITTED", ""},
		{"an atomic transfer", "prepare:atomic transfer:done", "COMMITTED", ""},
		{"an error after the credit", isPaid + "error cancel settle:done", "COMMITTED", ""},
		{"suspense", "incoming fee end suspense settle:done", "COMMITTED", "suspense account"},
		{"a rejected lookup", "prepare:rejected end", "ABORTED PARTY_NOT_FOUND", ""},
		{"a rejected hold", "prepare:done reserve:rejected", "ABORTED FROZEN", ""},
		{"a rejected credit", isHeld + "deliver:rejected release:done", "ABORTED FROZEN", ""},
		{"a hook's rejection", "hooked prepare:done deny error", "ABORTED SCREENING_REJECTED", ""},
		{"the flow's error", "error end", "ABORTED MINE", ""},
		{"an early end", "end", "ABORTED REJECTED_BY_FLOW", "no money moved"},
		{"a cancellation", isHeld + "cancel settle:done", "ABORTED CANCELLED", "no money moved"},
		{"an unknown outcome", isHeld + "deliver:overdue", "IN_DOUBT", "is not known"},
		{"a rejected booking", isPaid + "book:rejected", "IN_DOUBT", "tried again"},
		{"an incident with a hold", isHeld + "incident", "IN_DOUBT", "incident"},
		{"no settlement", isHeld + "end", "IN_DOUBT", "settlement flow is not running"},
		{"an unreadable journal", isPaid + "book:done garbage", "IN_DOUBT", "cannot be read"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := play(t, c.script).Status()
			if got := strings.TrimSpace(fmt.Sprint(s.State, " ", s.Code)); got != c.want || !strings.Contains(s.Reason, c.reason) {
				t.Errorf("the status is %+v, want %s with %q", s, c.want, c.reason)
			}
		})
	}
}

func TestALateCreditIsReversedByItsOwnAmount(t *testing.T) {
	p := play(t, "incoming fee prepare:done deliver:rejected suspense end settle:done")
	if err := p.Assume(Report{Results: []Result{{Reference: "p:credit", Finding: FoundDone}}}, 2000); err != nil {
		t.Fatal(err)
	}
	plan := p.Plan(contract.StepSettle)
	if summary(plan) != "reverse payee" || LegOf(p, plan.Operations[0]).Amount != (money.Amount{Minor: 9800, Currency: "USD"}) {
		t.Errorf("the plan is %s, with the dropped legs %+v", summary(plan), p.Dropped)
	}
}

func TestARefundTakesOnlyItsOwnMoneyFromSuspense(t *testing.T) {
	// The first rules have paid the fee and the split, so 68.00 is in suspense.
	p := play(t, "old incoming fee split end suspense settle:done settle:done")
	for _, c := range []struct {
		name   string
		refund Refund
		others []Refund
		taken  int64 // 0 if it is rejected
	}{
		{"all that is there", refundOfCents(6800, false), nil, 6800},
		{"the amount paid", refundOfCents(10000, false), nil, 0},
		{"the amount paid, with the fee", refundOfCents(10000, true), nil, 6800},
		{"the rest", refundOfCents(800, false), []Refund{refundOfCents(6000, false)}, 800},
		{"after an assignment", refundOfCents(3200, false), []Refund{refundOfCents(6800, false)}, 0},
		{"after an assignment, with the fee", refundOfCents(3200, true), []Refund{refundOfCents(6800, false)}, 0},
	} {
		r, rejection := PlanRefund(p, c.refund, c.others)
		if (rejection != nil) != (c.taken == 0) || rejection == nil && r.Parts[PayeeLeg] != c.taken {
			t.Errorf("%s: the parts are %v (%+v), want %d from suspense", c.name, r.Parts, rejection, c.taken)
		}
	}
}
