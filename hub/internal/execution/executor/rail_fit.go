package executor

import (
	"context"
	"fmt"
	"slices"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/partyid"
)

// DropsBankCode reports whether a rail would ignore a bank code that the party's identifier needs, and so might reach a stranger with
// the same number. A rail that declares no required fields may be older than bank codes, and still gets the payments that it always got.
func DropsBankCode(can rail.Capabilities, kind rail.Kind, party contract.Party, stated payment.Profile) bool {
	asAlways := stated.BankCodeOptional && can.Requires == nil
	return NeedsBankCode(party, stated) && !asAlways && !can.ReadsBankCodes(kind)
}

// NeedsBankCode reports whether a party has a bank code without which its identifier may be a stranger's.
func NeedsBankCode(party contract.Party, stated payment.Profile) bool {
	return stated.BankCode != "" && !partyid.IsGlobal(party)
}

var (
	railFits = rail.Result{State: rail.Done}
	// fitUnknown has the scope of one operation, because the rail that does not respond may be another one of the route.
	fitUnknown = rail.Result{Scope: rail.ScopeOperation, Reason: "the capabilities of a rail of the route cannot be read"}
)

func misfit(format string, args ...any) rail.Result {
	return rail.Result{State: rail.Rejected, Code: contract.CodeInvalidRequest, Reason: fmt.Sprintf(format, args...)}
}

// checkFit returns Done if a rail can carry the instruction of a leg, and Rejected if it cannot. The entrances check only the first
// rail of a new payment, and only if that responds.
func checkFit(ctx context.Context, d *delivery, l *payment.Leg, railID string) rail.Result {
	t := d.payment.Terms
	if t.Received != "" {
		return railFits
	}
	can, known := capabilitiesOf(ctx, d, payment.Place{Tenant: l.Tenant, Rail: railID})
	if !known {
		return fitUnknown
	}
	kind := railKind(l)
	if t.RefundOf != "" {
		kind = rail.Refund
	}
	if missing := can.Missing(kind, payment.Describe(d.payment)); len(missing) > 0 {
		return misfit("the rail %s requires the field %s, which the payment lacks", railID, missing[0])
	}
	stated := t.ProfileOf(l.ID)
	switch {
	case stated.BankCode == "", kind == rail.Refund: // a refund's code came with the money, on the same rail
		return railFits
	case DropsBankCode(can, kind, l.Party, stated):
		return misfit("the rail %s does not read bank codes", railID)
	case !can.ReadsBankCodes(kind) && partyid.IsGlobal(l.Party):
		return railFits
	}
	// The code is one of the first rail of the route that reads any.
	for _, id := range t.Route[:max(slices.Index(t.Route, railID), 0)] {
		earlier, known := capabilitiesOf(ctx, d, payment.Place{Tenant: l.Tenant, Rail: id})
		switch {
		case !known:
			return fitUnknown
		case !earlier.ReadsBankCodes(kind):
			continue
		case can.BankCodes == "" || can.BankCodes != earlier.BankCodes:
			return misfit("the bank code is one of the rail %s, and the rail %s does not declare the same bankCodes", id, railID)
		}
		break
	}
	return railFits
}

func capabilitiesOf(ctx context.Context, d *delivery, at payment.Place) (can rail.Capabilities, known bool) {
	r, configured := d.Rails(at)
	if !configured {
		return can, false
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	can, err := r.Capabilities(ctx)
	return can, err == nil
}
