package payment

import (
	"cmp"
	"strings"

	"github.com/payhub/payhub/flows/contract/money"
)

// RejectionSuffix ends the id of a return of money that never moved at its rail, so that no statement has a row for it.
const RejectionSuffix = ":rejection"

// CertainRejection is the code of such a return if the rejection can be neither an old one nor that of another copy.
const CertainRejection = "RJCT"

// IsRejection reports whether a return stands for the rail's rejection of all of its operation.
func IsRejection(r Return) bool { return r.ID == r.Operation+RejectionSuffix }

// ShortfallID returns the id under which an operator returns the part of a payout that its statement lacks.
func ShortfallID(o *Operation, missing money.Amount) string { return shortfallID(o.Reference, missing) }

// IsShortfall reports whether a return has such an id.
func IsShortfall(r Return) bool { return r.ID == shortfallID(r.Operation, r.Amount) }

func shortfallID(operation string, missing money.Amount) string {
	return operation + ":" + missing.Decimal() + RejectionSuffix
}

// HasNoRow reports whether a payment books a return of money that never moved.
func HasNoRow(t Terms) bool {
	return t.ReturnOf != "" && strings.HasSuffix(cmp.Or(t.Received, t.PaidOut), RejectionSuffix)
}

// AdjustedRail returns the rail at which a return, or its undoing, changes what the statements must have of another payment; or "".
func AdjustedRail(p *Payment) string {
	switch t := p.Terms; {
	case HasNoRow(t):
		return RailLeg(p).Rail
	case t.Relink.Alone:
		return PositionOf(RailLeg(p).Account)
	}
	return ""
}
