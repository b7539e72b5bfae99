package devrail

import (
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract/money"
)

// Kind is that of the simulated rail. It reports payouts as done and pays nobody, so only payhub dev has it.
const Kind = "simulated"

// Open returns nil for a kind that is not simulated. float is nil for a rail that reports no balance.
func Open(kind string, float *money.Amount) rail.Rail {
	switch {
	case kind == Kind && float != nil:
		return &RailWithFloat{Float: Float(*float)}
	case kind == Kind:
		return &Rail{}
	case kind == Kind+"-bank" && float != nil:
		return BankWithFloat{Float: Float(*float)}
	case kind == Kind+"-bank":
		return Bank{}
	}
	return nil
}
