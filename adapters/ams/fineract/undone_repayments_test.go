package fineract

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestOnlyWhatTheUndoHasReversedCounts(t *testing.T) {
	const undone = `"reversedOnDate":[2026,1,2]`
	for name, c := range map[string]struct{ later, want string }{
		"a repayment":             {`{"id":2,"type":{"id":2},` + undone + `}`, "2"},
		"a charge and interest":   {`{"id":2,"type":{"id":5},` + undone + `},{"id":3,"type":{"id":10},` + undone + `}`, ""},
		"reversed by staff":       {`{"id":2,"type":{"id":2},"manuallyReversed":true,` + undone + `}`, ""},
		"of a later disbursement": {`{"id":2,"type":{"id":1},` + undone + `},{"id":3,"type":{"id":2},` + undone + `}`, ""},
		"replaced by a copy": {
			`{"id":2,"type":{"id":2},` + undone + `},` +
				`{"id":3,"type":{"id":2},"transactionRelations":[{"toLoanTransaction":2,"relationType":"REPLAYED"}],` + undone + `}`, "3",
		},
	} {
		var history []loanHistoryEntry
		if err := json.Unmarshal([]byte(`[{"id":1,"type":{"id":1},`+undone+`},`+c.later+`]`), &history); err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(undoneRepayments(history), " "); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
