package journal

import (
	"encoding/json"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
)

// APIRequest is the namespace of the idempotency keys of requests to pay.
const APIRequest = "transactionRequest"

// EntryWithdrawn marks a request to pay that its payee has cancelled.
const EntryWithdrawn = "withdrawn"

// entryOrder opens the journal of a request. That of an earlier release has another name, and no terms.
const entryOrder = "order"

// RequestResults are the variables in which the flow of a request keeps its results.
func RequestResults() []string {
	return []string{
		contract.VarPayerLookup, contract.VarConsent, contract.VarRefundCheck, contract.VarTransfer,
		contract.VarHold, contract.VarCredit, contract.VarBook, contract.VarRelease, // a tenant's flow may move the money itself
	}
}

// OpenRequest returns the journal with which a request to pay or a refund starts. It protects the terms of the transfer that follows,
// and records the outcome of a request that leads to none.
func OpenRequest(once sdk.Once, terms payment.Terms) *sdk.Journal {
	terms.Key = RecordKey(once, terms)
	return openRequest(order{Terms: terms})
}

// ReopenRequest returns the journal of a request that had its outcome before a restore lost it.
func ReopenRequest(recorded Request) *sdk.Journal {
	return openRequest(order{Terms: recorded.Terms, Outcome: recorded.Outcome, Times: recorded.History.Times(recorded.Ended)})
}

// RestartRequest returns the journal of a request that was open when a restore lost it.
func RestartRequest(recorded Request) *sdk.Journal {
	return openRequest(order{Terms: recorded.Terms, Times: recorded.History.Times(false)})
}

// order is the first entry of a request. Bare terms would be taken for a payment.
type order struct {
	payment.Terms
	Outcome `json:"recordedOutcome,omitzero"`
	Times   payment.OriginalTimes `json:"recordedTimes,omitzero"`
}

func openRequest(first order) *sdk.Journal {
	j := entry.RequestJournal()
	j.Name, j.Variables = entryOrder, first
	j.Rules.Watched = RequestResults()
	return j
}

// OpensRequest reports whether an entry is the first one of a journal from [OpenRequest].
func OpensRequest(e sdk.JournalEntry) bool {
	if e.Sequence != 1 || e.Name != entryOrder {
		return false
	}
	var in payment.Instruction
	return json.Unmarshal(e.Variables, &in) == nil && (in.Kind == payment.KindRequest || in.Kind == payment.KindRefund)
}

// Request is the fold of the journal of a request to pay or a refund. It can be stored as JSON between two entries.
type Request struct {
	Terms payment.Terms `json:"terms"`
	Outcome
	// History has the length of the journal, and the times of its first entry and its latest result.
	History payment.History `json:"history"`
	Ended   bool            `json:"ended,omitempty"`
	// Prompt is the one-time password that the request waits for. It is in other instances, so the reader sets it.
	Prompt *contract.PasswordQuestion `json:"-"`
}

// Outcome is what has become of a request so far.
type Outcome struct {
	Results   map[string]contract.TransferStartResult `json:"results,omitempty"` // by variable
	Withdrawn bool                                    `json:"withdrawn,omitempty"`
	// WithdrawnBy is the operator who has withdrawn it in the payee's place.
	WithdrawnBy string `json:"withdrawnBy,omitempty"`
}

// ReadRequest reads the instance of a request. That of an earlier release is read from its variables.
func ReadRequest(view sdk.InstanceView) *Request {
	r := &Request{}
	if len(view.Journal) > 0 && OpensRequest(view.Journal[0]) {
		for _, e := range view.Journal {
			r.Apply(e)
		}
		return r
	}
	var v struct {
		Original string `json:"originalTransactionId"`
	}
	_ = json.Unmarshal(view.Variables, &v) // a request to pay has none
	r.Terms = Read(view).Terms
	r.Terms.CorrelationID, r.Terms.RefundOf = "", v.Original
	if v.Original == "" {
		r.Terms.Kind = payment.KindRequest
	}
	r.set(view.Variables)
	r.History = payment.History{AcceptedAt: view.CreatedAt.UnixMilli(), ChangedAt: view.EndedAt.UnixMilli()}
	r.Ended = view.Ended
	return r
}

// Apply folds the next entry.
func (r *Request) Apply(e sdk.JournalEntry) {
	r.History.Length = e.Sequence
	switch {
	case OpensRequest(e):
		var first order
		_ = json.Unmarshal(e.Variables, &first) // openRequest has written it
		r.Terms, r.Outcome = first.Terms, first.Outcome
		r.History.AcceptedAt, r.History.Original = e.At.UnixMilli(), first.Times
	case e.Kind == record.JournalSet, e.Name == entry.Rejected:
		r.set(e.Variables)
		r.History.ChangedAt = e.At.UnixMilli()
	case e.Kind == record.JournalEnd:
		r.Ended, r.History.ChangedAt = true, e.At.UnixMilli()
	case e.Name == EntryWithdrawn:
		r.Withdrawn = r.Results[contract.VarConsent].Outcome == ""
		var s payment.Signal
		_ = json.Unmarshal(e.Variables, &s) // a payee's own entry may have no variables
		r.WithdrawnBy = s.By
	}
}

// set keeps the variables that are results. A tenant's flow may give their names any other value.
func (r *Request) set(variables []byte) {
	var all map[string]json.RawMessage
	_ = json.Unmarshal(variables, &all) // the engine has written an object
	if r.Results == nil {
		r.Results = map[string]contract.TransferStartResult{}
	}
	for name, value := range all {
		var result contract.TransferStartResult
		if json.Unmarshal(value, &result) == nil && result.Outcome != "" {
			r.Results[name] = result
		}
	}
}

// Payment returns the request as a payment. It returns nil once a transfer has started, whose journal continues it.
func (r *Request) Payment() *payment.Payment {
	results, _ := json.Marshal(r.Results) // they were read from JSON
	status := contract.Status{State: contract.Received}
	switch outcome := contract.RequestStateOf(results); {
	case outcome.State == contract.RequestAccepted:
		return nil
	case !r.Ended:
	case outcome.State == contract.RequestRejected:
		return r.Rejected(outcome.Code, outcome.Reason)
	default:
		status = StatusOfVariables(results)
	}
	return r.WithStatus(status)
}

// Rejected is [Request.Payment] for a request that has ended with a rejection. If it went over a scheme, its payer may still pay.
func (r *Request) Rejected(code contract.Code, reason string) *payment.Payment {
	p := r.WithStatus(contract.Status{State: contract.Aborted, Code: code, Reason: reason})
	p.Inferred.Void = r.Terms.PayerRail == ""
	return p
}

// WithStatus is [Request.Payment] for a status that is known from elsewhere.
func (r *Request) WithStatus(status contract.Status) *payment.Payment {
	if r.Withdrawn && status.Code == contract.CodePayerRejected {
		status.Code, status.Reason = payment.CodeCancelled, "the payee has cancelled the request"
		if r.WithdrawnBy != "" {
			status.Reason = payment.CancelledBy(r.WithdrawnBy)
		}
	}
	stage := payment.RequestReceived
	switch {
	case status.State.Final():
		stage = payment.RequestFinal
	case r.Ended, r.Results[contract.VarConsent].Outcome != "":
		stage = payment.RequestDecided
	case r.Terms.Kind == payment.KindRequest && r.Results[contract.VarPayerLookup].Outcome == contract.Done:
		stage = payment.RequestAwaitsPayer
	}
	return payment.NewRequest(r.Terms, r.History, status, stage, r.Prompt)
}
