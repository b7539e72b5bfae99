package journal

import (
	"context"
	"encoding/json"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/phee/current"
	"github.com/payhub/payhub/internal/phee/observer"
)

// Engine finds instances by their idempotency keys; *sdk.Client is one.
type Engine = entry.Engine

func readObserved(view sdk.InstanceView) *payment.Payment {
	observed := observer.Of(view)
	p := Translate(observed, observed.Status())
	p.History.AcceptedAt = view.CreatedAt.UnixMilli()
	if view.Ended && p.Status().State.Final() {
		p.History.Final, p.History.ChangedAt = p.Status().State, view.EndedAt.UnixMilli()
	}
	return p
}

func loadObserved(ctx context.Context, engine Engine, tenant, transactionID string, view sdk.InstanceView) (*payment.Payment, error) {
	observed := observer.Of(view)
	now, err := current.Status(ctx, engine, tenant, transactionID, view)
	if err != nil {
		return nil, err
	}
	if now.Charge.Value != "" {
		observed.LateCharge = now.Charge
	}
	p := Translate(observed, now.Status)
	variables := struct { // Its journal has no instruction, so an order of /v1 keeps that in a variable.
		Instruction *payment.Instruction `json:"paymentInstruction"`
	}{&p.Terms.Instruction}
	_ = json.Unmarshal(view.Variables, &variables) // A tenant's flow may use the name for something else.
	p.History.AcceptedAt = view.CreatedAt.UnixMilli()
	if view.Ended && now.State.Final() {
		p.History.Final, p.History.ChangedAt = now.State, view.EndedAt.UnixMilli()
	}
	return p, nil
}

// observedFollower folds the journal of a flow without legs.
type observedFollower struct {
	*observer.Payment
	// late is the status that other instances have given the payment after its end.
	late *contract.Status
}

func (f *observedFollower) apply(e sdk.JournalEntry) {
	late, isLate := observer.LateStatusIn(e)
	switch {
	case observer.Opens(e):
		f.Payment = &observer.Payment{}
	case isLate && f.Payment == nil: // the journal has expired, and the entry repeats the terms
		f.Payment = &observer.Payment{Terms: late.Terms}
	case f.Payment == nil:
		return
	}
	f.Apply(e)
	if isLate {
		f.late = &contract.Status{State: late.State, Code: late.Code, Reason: late.Reason}
	}
}

func (f *observedFollower) status() contract.Status {
	if f.late != nil {
		return *f.late
	}
	return f.Status()
}

// IsLate reports whether an entry announces a new status of a payment without legs after its end.
func IsLate(e sdk.JournalEntry) bool {
	_, isLate := observer.LateStatusIn(e)
	return isLate
}

// StatusOfVariables is the status of an ended payment that has no journal.
func StatusOfVariables(variables []byte) contract.Status {
	return observer.FromVariables(variables, true).Status()
}

// FromVariables translates the payment of a flow without legs from its root variables. status is what is known of it otherwise.
func FromVariables(variables []byte, ended bool, status contract.Status) *payment.Payment {
	return Translate(observer.FromVariables(variables, ended), status)
}
