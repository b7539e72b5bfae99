package devrail

import (
	"context"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract/money"
)

// Float is a balance that never changes.
type Float money.Amount

// Balance implements rail.BalanceReader.
func (f Float) Balance(context.Context) (money.Amount, rail.Result) {
	return money.Amount(f), rail.Result{State: rail.Done}
}

// RailWithFloat is a [Rail] that reports a balance.
type RailWithFloat struct {
	Rail
	Float
}

// BankWithFloat is a [Bank] that reports a balance.
type BankWithFloat struct {
	Bank
	Float
}
