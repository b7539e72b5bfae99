package work

import (
	"strings"
	"testing"

	"github.com/payhub/payhub/flows/contract"
)

func TestASummaryIsTheFirstSentenceWhoseFactsAreKnown(t *testing.T) {
	for _, c := range []struct {
		kind, cause string
		facts       Facts
		want        string
	}{
		{kindDoubts, "OUTCOME_UNKNOWN", Facts{Place: "ledger", Operation: "book"}, "ledger has not confirmed the debit of 5.00 USD, so"},
		{kindDoubts, "OUTCOME_UNKNOWN", Facts{}, "It is not known whether the payment of 5.00 USD was made."},
		{kindBreaks, "missing-in-hub", Facts{Place: "mpesa", Date: "2026-01-31", Variant: "out"}, "shows 5.00 USD going out"},
		{kindBreaks, "stale-hold", Facts{Place: "mpesa", Date: "2026-01-31"}, "has found a break: Stale hold."},
		{kindApprovals, "refund", Facts{By: "ada"}, "ada asks for an approval: Refund."},
		{kindIncidents, "JOB_NO_RETRIES", Facts{Flow: "loan", Step: "post"}, "The flow loan has stopped with an error at the step “post”."},
		{kindSuspense, "", Facts{Variant: "payee"}, "5.00 USD has arrived, but no account could take it."},
		{"failedRows", "", Facts{Rows: 1, TotalRows: 5}, "One payment of a batch has failed"},
		{"stops", "ledger", Facts{Place: "green", Variant: "restarted"}, "The ledger of green has restarted"},
		{kindStatements, "", Facts{}, "Held statements."},
	} {
		item := Item{Cause: c.cause, Facts: c.facts, Amounts: []contract.Amount{{Value: "-5.00", Currency: "USD"}}}
		if item.finish(c.kind); !strings.Contains(item.Summary, c.want) {
			t.Errorf("%s %s with %+v: got %q, want %q", c.kind, c.cause, c.facts, item.Summary, c.want)
		}
	}
}

func TestEachOfTheHubsOwnExceptionsHasASentence(t *testing.T) {
	for name := range ownExceptions {
		if summary := summaryOf(Item{Kind: kindExceptions, Cause: name}); summary == "Exceptions." {
			t.Errorf("the console has no text for %s", name)
		}
	}
}
