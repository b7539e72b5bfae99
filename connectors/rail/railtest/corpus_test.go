//go:build integration || slow

package railtest_test

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/payhub/payhub/connectors/rail/railtest"
)

// runKit runs the checks with a text in their name, as payhub rail test does.
func runKit(t *testing.T, s proxiedSubject, only string) (results []railtest.Result) {
	var runs []func() railtest.Result
	for _, check := range railtest.Checks() {
		if strings.Contains(check.Name, only) {
			runs = append(runs, check.Start(t.Context(), s.Subject, s.Proxies))
		}
	}
	for _, run := range runs {
		results = append(results, run())
	}
	return results
}

const (
	afterExecution = "payout: a failure after the provider has executed is not a rejection"
	afterQuery     = "payout: a failed query is not an outcome"
	paidTwice      = "payout: a failed request is not paid twice"
	ownTimeout     = "payout: the adapter's own timeout is not an outcome"
	exactly        = "payout: an amount with minor units is moved exactly or rejected"
	altered        = "payout: another amount or currency in the provider's response is a mismatch"
	longStatement  = "payout: a statement longer than a page is complete"
	forged         = "a changed copy of a notification does not reach the hub"
	neverSent      = "payout: an operation that was never sent is none"
	accepted       = " at POST /transactions, an operation that the provider has accepted is "
)

// corpus has the mistakes of sampleAdapter, each with the check that must fail and the cause that it must name. test/connectors has
// those in the other languages.
var corpus = []struct {
	mistake      string
	idempotent   bool
	check, cause string
}{
	{"rejects a 502", false, afterExecution, "after HTTP 502" + accepted + "rejected"},
	{"rejects a 408", true, afterExecution, "after HTTP 408" + accepted + "rejected"},
	{"rejects a page", false, afterExecution, "after an HTML page with HTTP 200" + accepted + "rejected"},
	{"calls a 429 not sent", false, afterExecution, "after HTTP 429" + accepted + "notSent"},
	{"calls a broken connection not sent", false, afterExecution, "after no response" + accepted + "notSent"},
	{"rejects every other status", false, afterExecution, "after an unlisted status" + accepted + "rejected"},
	{"rejects a duplicate", true, paidTwice, accepted + "rejected"},
	{"rejects its own timeout", true, ownTimeout, "after the adapter's own timeout" + accepted + "rejected"},
	{"finds nothing after its own timeout", false, ownTimeout, "own timeout at GET /transactions/…, the query of an operation"},
	{"repeats with a new key after its own timeout", true, ownTimeout, "pays twice: the repeat has a new id in key"},
	{"repeats a lost request with a new key", true, paidTwice, "pays twice: the repeat has a new id in key"},
	{"retries with a new key", false, paidTwice, "2 times for one operation, and the rail is not idempotent"},
	{"has a random key", true, "payout: a repeated operation is executed once", "pays twice: the repeat has a new id in key"},
	{"ignores the deadline", true, "payout: an operation is not sent after its deadline", "1m0s after the deadline"},
	{"trusts HTTP 200", false, "payout: a failure hides no rejection", "is done, although the provider rejects it"},
	{"trusts a bare 404", true, afterQuery, "after an HTML page with HTTP 404"},
	{"rejects a failed query", false, afterQuery, "after HTTP 500 at GET /transactions/…, the query"},
	{"rejects a failed lookup", false, "a failed lookup is not a rejection", "the lookup of a party that exists is rejected"},
	{"takes processing as done", false, "payout: a pending operation ends", "was done at the provider's status [PROCESSING]"},
	{"takes processing as rejected", false, "payout: a pending operation ends", "was rejected, and is later done"},
	{"keeps its keys in memory", false, neverSent, "relies on its own memory"},
	{"sends again in a query", true, neverSent, "a query has made the provider pay"},
	{"finds another payment of the party", false, "payout: similar references", "the rail reports another payment"},
	{"sends cents", false, "payout: the provider gets the amount in its unit", "the amount is 37 in major units"},
	{"drops the cents", false, exactly, "another amount than 1.13"},
	{"drops a leading zero of the cents", false, exactly, "another amount than 1.05"},
	{"assumes two decimal places", false, "payout: the provider gets the currency", "the provider reports 370.000 KWD"},
	{"has a fixed currency", false, "payout: the provider gets the currency", "went out without its currency"},
	{"reports the operation's own amount", false, altered, "has another amount"},
	{"reports the operation's own currency", false, altered, "has another currency"},
	{"pays the payer", false, "payout: the provider gets the party", "the tenant's own customer in place of the party"},
	{"keeps the first party", false, "payout: a rejected operation stays rejected", "another party than 99900000002"},
	{"pays out a collection", false, "collect: the provider gets no payout for it", "go out alike"},
	{"reads one page", false, longStatement, "the statement lacks or repeats"},
	{"ends a statement at a failed page", false, longStatement, "after HTTP 500"},
	{"reads a notification in cents", false, "an incoming payment is reported under one reference", "was reported as 0.25 USD"},
	{"accepts a missing signature", false, forged, "which the provider has never sent"},
	{"verifies no signature", false, forged, "which the provider has never sent"},
}

func TestEachMistakeOfTheCorpusFailsWithItsCause(t *testing.T) {
	for _, c := range corpus {
		test := func(t *testing.T) {
			r := runKit(t, sampleSubject(c.mistake, c.idempotent), c.check)[0]
			if r.State != railtest.Failed || !strings.Contains(r.Found, c.cause) || r.Hint == "" {
				t.Errorf("%+v, want a failure with %q", r, c.cause)
			}
		}
		t.Run(c.mistake, func(t *testing.T) { synctest.Test(t, test) })
	}
}

func TestACorrectAdapterPassesEachCheckOfTheCorpus(t *testing.T) {
	for _, idempotent := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			results := runKit(t, sampleSubject("", idempotent), "")
			for _, r := range results {
				if r.State == railtest.Failed {
					t.Errorf("idempotent: %t: %+v", idempotent, r)
				}
			}
			for _, c := range corpus {
				hasPassed := func(r railtest.Result) bool { return strings.HasPrefix(r.Check, c.check) && r.State == railtest.Passed }
				if c.idempotent == idempotent && !slices.ContainsFunc(results, hasPassed) {
					t.Errorf("idempotent: %t: %q has not passed", idempotent, c.check)
				}
			}
		})
	}
}

func TestWhatTheKitCannotObserveIsUnproven(t *testing.T) {
	for name, proxy := range map[string]*railtest.Proxy{"no proxy": nil, "a proxy that the adapter does not call": {}} {
		for _, check := range []string{
			afterExecution, afterQuery, paidTwice, ownTimeout, exactly, altered, longStatement, forged, "a failed lookup", "hides no rejection",
			"executed once", "after its deadline", "the provider gets",
		} {
			synctest.Test(t, func(t *testing.T) {
				subject := sampleSubject("", true)
				subject.Provider, subject.Webhooks = proxy, nil
				if r := runKit(t, subject, check)[0]; r.State != railtest.Skipped || r.Hint == "" {
					t.Errorf("with %s: %+v", name, r)
				}
			})
		}
	}
}
