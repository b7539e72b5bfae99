package work

import (
	"os"
	"strings"
	"testing"

	"github.com/payhub/payhub/flows/contract"
)

func TestSentencesAreTheConsoles(t *testing.T) {
	texts, err := os.ReadFile("../../../console/web/src/texts/work.ts")
	if err != nil {
		t.Fatal(err)
	}
	for name, sentence := range sentences {
		if !strings.Contains(string(texts), "'item."+name+"': '"+sentence+"',") {
			t.Errorf("the console has another text for %s than %q", name, sentence)
		}
	}
}

func TestASummaryIsTheFirstSentenceWhoseFactsAreKnown(t *testing.T) {
	for _, c := range []struct {
		kind, cause string
		facts       Facts
		want        string
	}{
		{kindDoubts, "OUTCOME_UNKNOWN", Facts{Place: "ledger", Operation: "book"}, "ledger has not confirmed the debit of 5.00 USD, so"},
		{kindDoubts, "OUTCOME_UNKNOWN", Facts{}, "It is not known whether the payment of 5.00 USD was made."},
		{kindBreaks, "missing-in-hub", Facts{Place: "mpesa", Date: "2026-01-31", Variant: "out"}, "shows 5.00 USD going out"},
		{kindBreaks, "missing-in-books", Facts{Place: "mpesa", Date: "2026-01-31"}, "fallback"},
	} {
		item := Item{Cause: c.cause, Facts: c.facts, Amounts: []contract.Amount{{Value: "-5.00", Currency: "USD"}}}
		if got := sentenceOf(c.kind, item, "fallback"); !strings.Contains(got, c.want) {
			t.Errorf("%s with %+v: got %q, want %q", c.cause, c.facts, got, c.want)
		}
	}
}
