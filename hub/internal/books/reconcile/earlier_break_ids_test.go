package reconcile

import (
	"context"
	"slices"
	"testing"

	"github.com/payhub/payhub/hub/internal/books/statement"
	"github.com/payhub/payhub/internal/ops"
)

// oneBreak is a history with one stored break.
type oneBreak struct {
	noHistory
	stored ops.BreakCase
}

func (h oneBreak) Find(_ context.Context, ids []string) ([]ops.BreakCase, error) {
	if slices.Contains(ids, h.stored.ID) {
		return []ops.BreakCase{h.stored}, nil
	}
	return nil, nil
}

func TestABreakKeepsItsStoredIDUntilItsDifferenceChanges(t *testing.T) {
	r := &run{rules: rules{tenant: "green", current: &ops.StoredStatement{StoredAt: 1}}}
	find := func(inHub int64) finding {
		p := &payment{ID: "deposit", Adjustable: true, Transferred: amount(usd(inHub)), Transit: transit{NeverCame: 10_00}}
		row := line{ID: "row", Row: statement.Row{Amount: usd(10_00)}}
		return r.statementFinding(&group{}, p, &rowSet{paid: []line{row}}, ops.BreakDifferentAmount, "")
	}
	released := finding{Break: find(90_00).Break, subject: "row after correcting 1000"}
	storedID := fingerprint("green", released)
	r.history = oneBreak{stored: ops.BreakCase{ID: storedID, Break: released.Break}}

	findings := []finding{find(90_00), find(80_00), find(70_00)}
	must(t, r.keepStoredIDs(t.Context(), findings))
	expect(t, fingerprint("green", findings[0]), storedID)
	if second := fingerprint("green", findings[1]); second == storedID || second == fingerprint("green", findings[2]) {
		t.Error("two differences share a break")
	}
}
