package submission

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
)

func TestACopyIsSentOnlyIfItCannotPayTwice(t *testing.T) {
	sent, lost := event{Kind: sending, at: monday}, event{Kind: unanswered}
	resend, doubt := event{Kind: decided, Decision: contract.DecideResend}, event{Kind: doubted, Reason: "no receipt"}
	for name, c := range map[string]struct {
		events          []event
		dropsDuplicates bool
		want            time.Time
	}{
		"the first copy":                   {nil, false, monday},
		"a request that did not leave":     {[]event{sent, {Kind: notSent}}, false, monday.Add(firstRetry)},
		"a lost response":                  {[]event{sent, lost}, false, time.Time{}},
		"a provider that drops duplicates": {[]event{sent, lost}, true, monday.Add(firstRepeat)},
		"an operator's order":              {[]event{sent, lost, doubt, resend}, false, monday},
		"a receipt":                        {[]event{sent, {Kind: received}}, true, time.Time{}},
		"a final doubt":                    {[]event{sent, lost, {Kind: doubted, Final: true}}, true, time.Time{}},
		"a restore":                        {[]event{{Kind: wasRestore}}, true, time.Time{}},
	} {
		var s state
		for i, e := range append([]event{{Kind: opened, Group: &Group{}, at: monday}, {Kind: sealed, Sealing: &sealing{}}}, c.events...) {
			s.apply(e, int32(i+1))
		}
		if got := nextCopy(&s, &rail.SubmissionRules{DropsDuplicates: c.dropsDuplicates}); !got.Equal(c.want) {
			t.Errorf("%s: the next copy is due at %v, want %v", name, got, c.want)
		}
	}
}

func TestADecisionIsRejectedIfTheProviderMayContradictIt(t *testing.T) {
	stored := func(e event) func(*world) { return func(w *world) { w.store(e) } }
	doubt := stored(event{Kind: doubted, Reason: "no receipt"})
	for want, c := range map[string]struct {
		steps    steps
		decision contract.Decision
	}{
		"since the request":       {steps{file(whole(rail.Pending))}, contract.DecideRejected},
		"on its way":              {steps{stored(event{Kind: sending})}, contract.DecideRejected},
		"cannot be decided":       {steps{rejection}, contract.DecideDone},
		"must be one of":          {nil, contract.DecideResend},
		"has reported on members": {steps{doubt, entries(debit("ann", "B1"))}, contract.DecideResend},
	} {
		w := newWorld(t)
		for _, step := range append(steps{download}, c.steps...) {
			step(w)
		}
		err := w.Decide(t.Context(), payroll, Decision{Decision: c.decision, By: "ada", Action: "1"})
		if conflict, _ := errors.AsType[Conflict](err); !strings.Contains(string(conflict), want) {
			t.Errorf("the decision %s gives %v, want a conflict with %q", c.decision, err, want)
		}
	}
}
