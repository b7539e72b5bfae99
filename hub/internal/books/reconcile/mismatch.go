package reconcile

import (
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/ops"
	model "github.com/payhub/payhub/internal/payment"
)

// Mismatch words how the row of a break differs from a payment's leg at its rail, or returns "".
func Mismatch(b ops.Break, t ops.Transfer) string {
	if b.Kind != ops.BreakMissingInHub || b.Item == nil || t.Payment.CheckAdjustable() != nil {
		return "" // The item of another kind may be only a difference, and the legs of another payment prove nothing.
	}
	i := slices.IndexFunc(t.Payment.Legs, func(l model.Leg) bool { return ops.PlaceRailPrefix+l.Rail == b.Item.Place })
	if i < 0 {
		return ""
	}
	leg, direction := t.Payment.Legs[i], "out"
	if leg.Side == model.Debit {
		direction = "in"
	}
	size, _ := money.Parse(strings.TrimPrefix(b.Item.Amount, "-"), b.Item.Currency) // A run has written it.
	// The credit of a failed payout is its row too.
	isOpposite := b.Item.Direction != "" && b.Item.Direction != direction && t.State == string(contract.Committed)
	switch {
	case isOpposite:
		return fmt.Sprintf("the row is money %s, but the payment is %s %s", b.Item.Direction, leg.Amount, direction)
	case size != leg.Amount:
		return fmt.Sprintf("the payment has another amount, %s", leg.Amount)
	}
	return ""
}
