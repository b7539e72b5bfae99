// Package timeline lists what has happened to a payment, and what it waits for. The console, the command line and the operations API
// all show the result of [Of].
package timeline

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
)

// Kind says what an entry is about.
type Kind string

// The kinds of entries.
const (
	Request   Kind = "request"
	Step      Kind = "step"
	Operation Kind = "operation"
	Incident  Kind = "incident"
	Action    Kind = "action"
	Outcome   Kind = "outcome"
	Delivery  Kind = "delivery"
	Wait      Kind = "wait"
)

// Entry is one line of a timeline. Times are ms since the epoch.
type Entry struct {
	At   int64 `json:"at"`
	Kind Kind  `json:"kind"`
	// Text never has personal data. Detail may, because a provider, a worker or an operator has written it.
	Text   string `json:"text"`
	Detail string `json:"detail,omitempty"`
	// By is the caller or the operator. Reference is the id of the request or the webhook, or a receipt.
	By        string `json:"by,omitempty"`
	Reference string `json:"reference,omitempty"`
	// Until is when a wait ends at the latest, or when a delivery is attempted again.
	Until int64 `json:"until,omitempty"`
	// Times is set if the entry stands for several equal ones in a row.
	Times int `json:"times,omitempty"`
}

// Facts are what one user may see of a payment.
type Facts struct {
	Transfer  ops.Transfer
	Flows     []Flow
	Incidents []ops.Incident
	Actions   []ops.Action
	Callbacks []Callback
	Webhooks  []ops.PaymentDelivery
}

// Callback is one attempt to call the X-CallbackURL of a payment.
type Callback struct {
	At        int64
	Delivered bool
	Error     string
}

// Of returns the past in order, followed by the current waits.
func Of(f Facts) []Entry {
	t := f.Transfer
	entries := []Entry{{At: t.StartedAt, Kind: Request, Text: "Accepted", By: t.Details.CreatedBy, Reference: t.Details.RequestID}}
	var waits []Entry
	for _, flow := range f.Flows {
		entries = append(entries, flow.steps()...)
		waits = append(waits, flow.waits(f)...)
	}
	for _, m := range t.Details.Movements {
		entries = append(entries, operationEntry(t, m))
	}
	for _, i := range f.Incidents {
		entries = append(entries, Entry{At: i.CreatedAt, Kind: Incident, Text: "Incident at " + i.ElementID, Detail: i.Error})
		if i.ResolvedAt != 0 {
			entries = append(entries, Entry{At: i.ResolvedAt, Kind: Incident, Text: "Incident at " + i.ElementID + " resolved"})
		}
	}
	for _, a := range f.Actions {
		entries = append(entries, actionEntries(a)...)
	}
	if t.EndedAt != 0 {
		entries = append(entries, Entry{At: t.EndedAt, Kind: Outcome, Text: withCode(t.State, t.Details.Code), Detail: t.Reason})
	}
	for _, c := range f.Callbacks {
		entries = append(entries, callbackEntry(c))
	}
	for _, d := range f.Webhooks {
		entries = append(entries, webhookEntry(d))
	}
	slices.SortStableFunc(entries[1:], func(a, b Entry) int { return cmp.Compare(a.At, b.At) })
	return append(foldRepeats(entries), waits...)
}

// ChangeTimes returns the times at which a payment may have had an event.
func ChangeTimes(f Facts) []int64 {
	times := []int64{f.Transfer.ChangedAt}
	for _, e := range Of(f) {
		times = append(times, e.At)
	}
	for _, flow := range f.Flows {
		for _, s := range flow.Steps {
			times = append(times, cmp.Or(s.LeftAt, s.EnteredAt))
		}
	}
	return times
}

func foldRepeats(entries []Entry) (folded []Entry) {
	for _, e := range entries {
		if n := len(folded); n > 0 && isRepeat(folded[n-1], e) {
			folded[n-1].Times = max(folded[n-1].Times, 1) + 1
		} else {
			folded = append(folded, e)
		}
	}
	return folded
}

func isRepeat(first, next Entry) bool {
	next.At, next.Times = first.At, first.Times
	return first == next
}

func withCode(text, code string) string {
	if code == "" {
		return text
	}
	return text + " (" + code + ")"
}

// operationNames has the operations whose wire names are not the usual terms.
var operationNames = map[contract.Operation]string{
	contract.OpBook: "debit", contract.Operation(payment.Reverse): "reversal", contract.Operation(payment.Collect): "collection",
}

// OperationName returns the noun for an operation.
func OperationName(o contract.Operation) string { return cmp.Or(operationNames[o], string(o)) }

// describe names an operation and its place.
func describe(m ops.Movement) string {
	return OperationName(m.Operation) + " at " + cmp.Or(m.Rail, m.Tenant)
}

var operationResults = map[payment.State]string{
	payment.Unsent: "not sent yet", payment.Open: "outcome unknown", payment.Pending: "accepted, not finished",
	payment.Done: "succeeded", payment.Rejected: "rejected", payment.Void: "never sent",
}

func operationEntry(t ops.Transfer, m ops.Movement) Entry {
	name, result := describe(m), cmp.Or(operationResults[payment.State(m.State)], string(m.Outcome))
	e := Entry{At: t.ChangedAt, Kind: Operation, Detail: m.Reason}
	e.Text = withCode(strings.ToUpper(name[:1])+name[1:]+": "+result, string(m.Code))
	if m.Source == contract.SourceOperator {
		e.Text += ", as an operator has decided"
	}
	if m.Reference != m.Key {
		e.Reference = m.Reference
	}
	if t.Payment == nil { // A flow without legs records no time for an operation.
		return e
	}
	if o := t.Payment.Operation(m.Key); o != nil {
		e.At = cmp.Or(o.SentAt, o.Since, t.StartedAt)
	}
	return e
}

func actionEntries(a ops.Action) []Entry {
	name := "Action " + string(a.Action.Kind)
	entries := []Entry{{
		At: a.Action.At.UnixMilli(), Kind: Action, Text: name + ": " + strings.ToLower(string(a.State)),
		By: a.Action.By, Detail: a.Action.Reason,
	}}
	if approval := a.Approval; approval != nil {
		verdict := " rejected"
		if approval.Approve {
			verdict = " approved"
		}
		at := approval.At.UnixMilli()
		entries = append(entries, Entry{At: at, Kind: Action, Text: name + verdict, By: approval.By, Detail: approval.Reason})
	}
	return entries
}

func callbackEntry(c Callback) Entry {
	if c.Delivered {
		return Entry{At: c.At, Kind: Delivery, Text: "Callback delivered"}
	}
	return Entry{At: c.At, Kind: Delivery, Text: "Callback failed", Detail: c.Error}
}

var deliveryResults = map[string]string{
	ops.DeliveryPending: "not delivered yet", ops.DeliverySucceeded: "delivered", ops.DeliveryFailed: "failed, and is not retried",
}

func webhookEntry(d ops.PaymentDelivery) Entry {
	e := Entry{At: d.At.UnixMilli(), Kind: Delivery, Text: "Webhook " + d.EventType + " " + deliveryResults[d.State], Reference: d.Webhook}
	if n := len(d.Attempts); n > 0 {
		last := d.Attempts[n-1]
		e.At, e.Detail = last.At.UnixMilli(), last.Error
		if n > 1 {
			e.Text += fmt.Sprintf(" (%d attempts)", n)
		}
	}
	if d.State == ops.DeliveryPending {
		e.Until = d.DueAt.UnixMilli()
	}
	return e
}
