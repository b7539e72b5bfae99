//go:build integration || slow

package histories

import (
	"net/http"
	"slices"
	"testing"
)

// judgeBank requires a break for each second debit that the bank has kept, and none for a submission that it has booked once.
func (w *world) judgeBank() {
	if !w.rail.isBank() {
		return
	}
	all, open := list[*difference](w.hub, operator, "/api/v1/breaks?"), w.openBreaks()
	for _, row := range w.rail.bank.rows {
		members := w.rail.membersOf(row.submissionID())
		isAboutIt := func(d *difference) bool {
			isMember := func(o *operation) bool { return w.transferOf(o) == d.Break.TransactionID }
			return d.Break.Item.Reference == row.reference || slices.ContainsFunc(members, isMember)
		}
		// A member's own break may be right if the bank or an operator has contradicted itself.
		isExcused := slices.ContainsFunc(members, func(o *operation) bool {
			owner := w.ownerOf(o.reference)
			return owner == nil || owner.excuse != ""
		})
		wasExecutedOnce := len(w.rail.copiesOf(row.submissionID())) == 0
		isKept := row.isCopy && row.amount < 0 && !row.isRecalled
		switch d := first(open, isAboutIt); {
		case row.rail != w.rail.id: // The statements of a former id are no longer sent.
		case isKept && first(all, isAboutIt) == nil:
			w.fail(books, "a second debit has no break", nil, "%s %s", row.reference, row.text)
		case wasExecutedOnce && !isExcused && d != nil:
			w.fail(books, "a submission that is booked once has a break", nil, "%s %s: %+v", row.reference, row.text, d.Break)
		}
	}
}

func TestPlantedBugsTripTheChecksOfABank(t *testing.T) {
	h := parse(`
		hub defaults bank=net
		batch b1 rows=wes:26
		seal
		execute-twice b1.1
		batch b2 rows=zoe:26`)
	r := replay(t, h, func(w *world) {
		w.hub.intercept = func(request string) *response {
			if request == "GET /api/v1/breaks?state=OPEN&limit=200" {
				return &response{http.StatusOK, `{"items": [{"break": {"item": {"reference": "ENT00003"}}}]}`}
			}
			if request == "GET /api/v1/breaks?limit=200" {
				return &response{http.StatusOK, `{"items": []}`}
			}
			return nil
		}
	})
	for _, summary := range []string{"a second debit has no break", "a submission that is booked once has a break"} {
		if !r.has(books + ": " + summary) {
			t.Errorf("the judge does not find that %s:\n%s", summary, r)
		}
	}
}
