package http_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/rail"
)

func TestAnInvalidEntryHoldsUpNoOtherMember(t *testing.T) {
	a, b := payout, payout
	a.Reference, b.Reference = "a", "b"
	s := rail.Submission{ID: "S1", Members: []rail.Operation{a, b}}
	const paid = `{"reference":"b","state":"done",`
	for _, c := range []struct{ whole, entry, states, reason string }{
		{"done", paid + `"charge":{"amount":"26.875","currency":"NGN"}}`, "done done done", "26.875"},
		{"done", paid + `"charge":{"amount":"n/a","currency":"NGN"}}`, "done done done", "charge"},
		{"done", paid + `"charge":26.875}`, "done done done", "charge"},
		{"done", paid + `"amount":{"amount":"1,000","currency":"USD"}}`, "done done mismatch", "an invalid amount"},
		{"done", `{"reference":"b","state":"FAILED"}`, "done done mismatch", `"FAILED"`},
		{"done", `{"reference":"b","state":"none"}`, "done done mismatch", "none"},
		{"done", `{"code":{},"reference":"b","state":7}`, "done done mismatch", "cannot be read"},
		{"done", `{"reference":"b","state":"pending","expectedBy":"soon"}`, "done done pending", ""},
		{"done", `{"reference":"c","state":"done"}`, "mismatch done done", "entry 2"},
		{"done", `null`, "mismatch done", "entry 2"},
		{"pending", `{"state":"rejected"}`, "mismatch done", "entry 2"},
		{"rejected", `{"state":"done"}`, "mismatch done", "entry 2"},
	} {
		const body = `{"operations":[],"state":%q,"members":[{"reference":"a","state":"done"},%s]}`
		got := respondingWith(t, fmt.Sprintf(body, c.whole, c.entry)).QuerySubmission(t.Context(), s)
		states, reasons := got.Result.State.String(), got.Result.Reason
		for _, m := range got.Members {
			states += " " + m.ResultFor(payout).State.String()
			reasons += m.ResultFor(payout).Reason
		}
		if states != c.states || !strings.Contains(reasons, c.reason) {
			t.Errorf("%s with %s gives %q (%s), want %q (%s)", c.whole, c.entry, states, reasons, c.states, c.reason)
		}
	}
}
