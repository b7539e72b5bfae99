package batch

import (
	"encoding/json"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/phee/observer"
)

func rowWithoutLegs(view sdk.InstanceView, amount money.Amount) rowPayment {
	p := observer.Of(view)
	p.Decision = contract.OperatorDecision{} // a row is counted as it ended; withChanges adds what came later
	now := p.Status()
	seen := rowPayment{ended: view.Ended || now.State.Final(), stuck: view.Stuck, state: now.State, amount: amount, view: view}
	seen.atScheme = !seen.ended && !seen.stuck && waitsForScheme(view.Variables)
	return seen
}

// waitsForScheme reports whether an instance of mojaloop-transfer, or of a copy, waits for the response to its lookup, quote or transfer.
func waitsForScheme(variables []byte) bool {
	var v struct {
		contract.Steps
		PartyTimeout float64 `json:"partyTimeout"`
		QuoteID      string  `json:"quoteId"`
	}
	_ = json.Unmarshal(variables, &v) // another flow may use these names for something else
	switch {
	case v.QuoteID == "":
		return v.PartyTimeout > 0 && v.PayerLookup.Outcome == contract.Done && v.PayeeLookup.Outcome == ""
	case v.Hold.Outcome == "":
		return v.Quote.Outcome == ""
	}
	return v.Hold.Outcome == contract.Done && v.Credit.Outcome == ""
}
