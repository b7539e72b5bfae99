// Package lateresults judges the messages that arrive after a flow without legs has stopped waiting for them.
package lateresults

import (
	"cmp"
	"encoding/json"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/orders/inbox"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/phee/observer"
)

// Wrap is the argument of [inbox.WrapLateResults].
func Wrap(next inbox.LateResults, engine inbox.Engine) inbox.LateResults { return judge{next, engine} }

type judge struct {
	next   inbox.LateResults
	engine inbox.Engine
}

func hasLegs(view sdk.InstanceView) bool {
	return len(view.Journal) > 0 && entry.Convert(view.Journal[0]).Opens()
}

// Confirms accepts the provider's callback about a payout that a flow's own task has completed. The task had the result already.
func (j judge) Confirms(m contract.Inbound, view sdk.InstanceView) bool {
	if hasLegs(view) {
		return j.next.Confirms(m, view)
	}
	p := observer.Of(view)
	if stated := m.Facts.Amount; stated.Value != "" {
		got, unreadable := money.Parse(stated.Value, cmp.Or(stated.Currency, p.Terms.Amount.Currency))
		want, _ := money.Parse(p.Terms.Amount.Value, p.Terms.Amount.Currency) // an unreadable amount equals none
		if unreadable != nil || got != want {
			return false
		}
	}
	return p.PaysByOwnTask() && p.Status().State == contract.Committed
}

// Doubt also covers a payment that still runs with the payer's money held. That may be about to release it, and the message is not
// checked again then.
func (j judge) Doubt(m contract.Inbound, view sdk.InstanceView) (d inbox.Doubt, err error) {
	if hasLegs(view) {
		return j.next.Doubt(m, view)
	}
	switch p := observer.Of(view); {
	case inbox.ReportsAbort(m):
		return takenBack(m, p, view.Variables), nil
	case mayHaveFailed(p):
		err = json.Unmarshal(view.Variables, &d.Payment)
	}
	return d, err
}

// mayHaveFailed reports whether a payment has ended without being committed, or runs and holds money at an account system of this hub.
func mayHaveFailed(p *observer.Payment) bool {
	hold := p.Steps().Hold
	return p.Status().State != contract.Committed && (p.Ended || hold.Outcome == contract.Done && hold.Source != contract.SourceScheme)
}

// takenBack is the doubt about an incoming transfer that the scheme aborted after its payee was credited.
func takenBack(abort contract.Inbound, p *observer.Payment, variables []byte) inbox.Doubt {
	if p.Terms.Incoming {
		if p.Status().State != contract.Committed {
			return inbox.Doubt{}
		}
		return inbox.Doubt{TransferID: p.Terms.TransactionID}
	}
	var v struct { // of flows that begin with the quote, such as Payment Hub EE's
		contract.EndedPayment
		TransferID string `json:"incomingTransferId"`
	}
	_ = json.Unmarshal(variables, &v) // a flow with other variables is not one of these
	if v.TransferID != abort.Aliases[0].Key || p.Steps().Credit.Outcome != contract.Done {
		return inbox.Doubt{}
	}
	// A request to pay knows the transfer by its own id, which may differ from the transaction's.
	return inbox.Doubt{Payment: v.EndedPayment, TransferID: v.TransferID}
}

func (j judge) Progress(view sdk.InstanceView, variables map[string]json.RawMessage) (inbox.Progress, error) {
	if hasLegs(view) {
		return j.next.Progress(view, variables)
	}
	p := observer.Of(view)
	p.RestoreTerms(variables)
	return inbox.Progress{Steps: p.Steps(), State: p.Status().State, Decision: p.Decision.Decision}, nil
}
