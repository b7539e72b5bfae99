package submission

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/platform/isoxml"
)

// A payout that is rejected after it was reported as paid gets a return, whose id is its reference with rejectionSuffix. The code of that
// return is certainRejection if the rejection can be neither an old one nor that of another copy.
const (
	rejectionSuffix  = payment.RejectionSuffix
	certainRejection = payment.CertainRejection
)

// RejectedPayout returns the reference of the payout whose late rejection is the return with an id. No statement has such a return.
func RejectedPayout(returnID string) (reference string, isRejection bool) {
	return strings.CutSuffix(returnID, rejectionSuffix)
}

// RejectionOf is the reverse of [RejectedPayout]. It also serves a collection whose money never came.
func RejectionOf(reference string) (returnID string) { return reference + rejectionSuffix }

func lateRejection(p *payment.Payment, o *payment.Operation) *payment.Return {
	return payment.FindReturn(p, payment.Return{ID: o.Reference + rejectionSuffix, Operation: o.Reference, Amount: p.Leg(o.Leg).Amount})
}

// isCertain reports whether a late rejection gives the payer the money back.
func isCertain(r payment.Return) bool {
	return r.State == payment.ReturnBooked || r.State == "" && r.Code == certainRejection
}

// secondReturnID names a return that has no id, and the amount of an earlier one which waits.
func secondReturnID(o *payment.Operation) string { return rail.ReturnReference(o.Reference) + "-2" }

// WhyReturnWaits returns why the payee may still have the money of a returned payout, or "". entries are its journal.
func WhyReturnWaits(o *payment.Operation, r payment.Return, entries []sdk.JournalEntry) string {
	switch {
	case r.ID == o.Reference+rejectionSuffix && r.Code != certainRejection:
		return "the rail has reported it as paid, and then as rejected or with an unlisted status"
	case r.ID == secondReturnID(o):
		return "the rail has reported a second return, which may also be the first one again"
	case isoxml.IsDuplicateReason(r.Code):
		return fmt.Sprintf("the rail has returned it as a duplicate (%s)", r.Code)
	case payment.IsMember(o) && wasDebitedTwice(o, entries):
		return "the rail has debited the payout under two references"
	case len(notedReferences(entryUntraced, o, entries)) > 0:
		return "a restore may have lost that the rail has executed the payout's submission twice"
	case payment.IsMember(o) && slices.ContainsFunc(objections(o, entries), mayBeCreditedBack):
		return "the rail had rejected the payout before it paid it, and may have credited that rejection back"
	}
	return ""
}

// objections returns the rejections and doubts of an operation that are in its payment's journal.
func objections(o *payment.Operation, entries []sdk.JournalEntry) (notices []*payment.Result) {
	for _, entry := range entries {
		var s payment.Signal
		if entry.Name != payment.SignalCallback || json.Unmarshal(entry.Variables, &s) != nil || s.Reference != o.Reference {
			continue
		}
		if s.Notice != nil && (s.Notice.Finding == payment.FoundRejected || s.Notice.Finding == payment.FoundOverdue) {
			notices = append(notices, s.Notice)
		}
	}
	return notices
}

// mayBeCreditedBack is false for a halted member, which its provider has not debited.
func mayBeCreditedBack(notice *payment.Result) bool {
	return notice.Finding == payment.FoundRejected && !notice.Halted
}
