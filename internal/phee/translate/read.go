package translate

import (
	"context"
	"encoding/json"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/phee/current"
	"github.com/payhub/payhub/internal/phee/observer"
)

// Read translates an instance by its own journal or variables.
func Read(view sdk.InstanceView) *payment.Payment {
	observed := observer.Of(view)
	p := Payment(observed, observed.Status())
	p.History.AcceptedAt = view.CreatedAt.UnixMilli()
	if view.Ended && p.Status().State.Final() {
		p.History.Final, p.History.ChangedAt = p.Status().State, view.EndedAt.UnixMilli()
	}
	return p
}

// Load is [Read] with what other instances have done to the payment after its end.
func Load(ctx context.Context, engine current.Engine, tenant, transactionID string, view sdk.InstanceView) (*payment.Payment, error) {
	observed := observer.Of(view)
	now, err := current.Status(ctx, engine, tenant, transactionID, view)
	if err != nil {
		return nil, err
	}
	if now.Charge.Value != "" {
		observed.LateCharge = now.Charge
	}
	p := Payment(observed, now.Status)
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

// Follower folds the journal of a flow without legs.
type Follower struct {
	// folded is nil before the first entry.
	folded *observer.Payment
	// late is the status that other instances have given the payment after its end.
	late *contract.Status
}

// Apply folds the next entry. It ignores the entries of any other journal.
func (f *Follower) Apply(e sdk.JournalEntry) {
	late, isLate := observer.LateStatusIn(e)
	switch {
	case observer.Opens(e):
		f.folded = &observer.Payment{}
	case isLate && f.folded == nil: // the journal has expired, and the entry repeats the terms
		f.folded = &observer.Payment{Terms: late.Terms}
	case f.folded == nil:
		return
	}
	f.folded.Apply(e)
	if isLate {
		f.late = &contract.Status{State: late.State, Code: late.Code, Reason: late.Reason}
	}
}

// Status includes a late one.
func (f *Follower) Status() contract.Status {
	if f.late != nil {
		return *f.late
	}
	return f.folded.Status()
}

// IsPayment reports whether the journal has opened a payment. The other methods need that.
func (f *Follower) IsPayment() bool { return f.folded != nil }

// Length is the sequence number of the last entry.
func (f *Follower) Length() int32 { return f.folded.Length }

// Payment translates what has been folded.
func (f *Follower) Payment() *payment.Payment { return Payment(f.folded, f.Status()) }

// Idle reports whether the flow has ended.
func (f *Follower) Idle() bool { return f.folded.Ended || f.late != nil }

// FromVariables translates the payment of a flow without legs from its root variables. status is what is known of it otherwise.
func FromVariables(variables []byte, ended bool, status contract.Status) *payment.Payment {
	return Payment(observer.FromVariables(variables, ended), status)
}
