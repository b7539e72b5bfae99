package batch

import (
	"context"
	"encoding/json"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/phee/observer"
)

// PayersHandler is [PayerSearchHandler] with the default of each tenant's checks.
//
// Deprecated: Use [PayerSearchHandler].
func PayersHandler(client *sdk.Client, now func() time.Time) sdk.Handler {
	return PayerSearchHandler(client, func(string) (bool, error) { return false, nil }, now)
}

// fenceFirstID keeps a node of an earlier release from paying a repeat of a submission as another batch. That node knows only the key's
// first id, and gets sdk.ErrKeyReused when it stores the rows there. If it has come first, this node gets that error.
func fenceFirstID(ctx context.Context, engine Engine, s Submission) error {
	if s.FirstID == "" {
		return nil
	}
	key := partKey(s.Tenant, contract.BatchOrder{ID: s.FirstID, File: s.Order.File}, 0)
	_, err := createOnce(ctx, engine, sdk.Once{OnceKey: key, BodyHash: []byte("fence"), ProcessID: flows.BatchPart, Variables: struct{}{}})
	return err
}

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
