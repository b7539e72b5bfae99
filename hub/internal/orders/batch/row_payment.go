package batch

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/phee/observer"
	"github.com/payhub/payhub/internal/platform/fastjson"
)

// rowPayment is the payment of a row as it is now.
type rowPayment struct {
	ended, stuck bool
	atScheme     bool // it waits for a scheme's response
	pending      bool // its rail has accepted the payout, or it waits for a submission
	state        contract.State
	amount       money.Amount
	view         sdk.InstanceView
}

// rowOf reads the payment of a row. That is counted as it first ended, and withChanges adds what came later.
func rowOf(key sdk.OnceKey, view sdk.InstanceView) (rowPayment, error) {
	type variables struct {
		Amount money.Amount `json:"amount"`
	}
	v, err := fastjson.Decode[variables](view.Variables)
	if err != nil {
		return rowPayment{}, fmt.Errorf("payment %s: its amount cannot be read: %w", key.Key, err)
	}
	p := entry.WithLegs(view)
	if p == nil {
		return rowWithoutLegs(view, v.Amount), nil
	}
	now, overScheme := p.Status().State, p.Terms.PayeeRail == "mojaloop"
	return rowPayment{
		ended: p.History.First != "", stuck: now == contract.InDoubt, state: cmp.Or(p.History.First, now), amount: v.Amount, view: view,
		atScheme: now == contract.Received && overScheme && !p.Draft.LookedUp,
		// A scheme's transfers expire within seconds, so it must set the pace.
		pending: !overScheme && payment.PendingPayout(p) != nil || payment.IsGathering(p),
	}, nil
}

// waitsToBeSent reports whether the payment's flow can be cancelled with its batch. One without legs has no settlement to unwind it.
func (r rowPayment) waitsToBeSent() bool {
	p := entry.WithLegs(r.view)
	if p == nil || r.view.Ended || p.MustComplete() {
		return false
	}
	return len(p.Operations) == 0 || slices.ContainsFunc(p.Operations, func(o *payment.Operation) bool { return o.State == payment.Unsent })
}

func rowWithoutLegs(view sdk.InstanceView, amount money.Amount) rowPayment {
	p := observer.Of(view)
	p.Decision = contract.OperatorDecision{} // It came after the end.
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
