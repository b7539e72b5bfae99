//go:build integration || slow

package histories

import (
	"slices"
	"testing"
)

// playedKinds has the verb that requests each kind of action that moves money.
var playedKinds = map[string]string{
	"assign": "assign", "book": "credit-row", "correct": "correct-credit", "decide": "decide", "decide-submission": "decide-submissions",
	"recover": "restore", "recover-receivable": "recover-debt", "refund": "refund", "return": "book-return", "write-off": "write-off-debt",
	"approve-new-rows": "resend", "upload-response": "repeat-entries", "approve-batch": "pay-again", "settle": "take-offer",
	"pay-again": "pay-start-again",
}

// unplayedKinds says why no history has the others.
var unplayedKinds = map[string]string{
	"fund":          "it needs payhub's own ledger, and these account systems keep their own books",
	"resume-ledger": "it needs payhub's own ledger too",
	"skip-recovery": "it accepts the loss of payments, which the judge never does",
}

// unknownKinds returns the kinds that move money and are in neither list.
func (w *world) unknownKinds() (unknown []string) {
	var kinds struct {
		Items []struct{ Kind, Moves string }
	}
	w.hub.read(operator, "/api/v1/action-kinds", &kinds)
	for _, k := range kinds.Items {
		isPlayed := slices.ContainsFunc(actions, func(a action) bool { return a.verb == playedKinds[k.Kind] })
		if k.Moves == "money" && !isPlayed && unplayedKinds[k.Kind] == "" {
			unknown = append(unknown, k.Kind)
		}
	}
	return unknown
}

func TestEachKindThatMovesMoneyIsPlayed(t *testing.T) {
	var unknown, planted []string
	r := run(t, parseStep("hub defaults"), nil, func(w *world) {
		unknown = w.unknownKinds()
		respondsWith("/api/v1/action-kinds", `{"items": [{"kind": "new", "moves": "money"}]}`)(w)
		planted = w.unknownKinds()
	})
	if len(unknown) > 0 || len(r.findings) > 0 {
		t.Errorf("add an action for the kinds %v, or say in unplayedKinds why they need none\n%s", unknown, r)
	}
	if len(planted) != 1 {
		t.Errorf("a new kind is not found: %v", planted)
	}
}
