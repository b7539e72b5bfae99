// Package timeline lists what has happened to a payment, and what it waits for. The console, the command line and the operations API
// all show the result of [Of]. Nothing is stored for it.
package timeline

import (
	"cmp"
	"net/http"
	"reflect"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/platform/rejection"
)

// Facts are what one user may see of a payment.
type Facts struct {
	Transfer  ops.Transfer
	Flows     []Flow
	Incidents []ops.Incident
	Actions   []ops.Action
	// Sequels are the payments that have moved its money since, such as refunds, corrections and the bookings of returns.
	Sequels   []ops.Transfer
	Callbacks []Callback
	Webhooks  []ops.PaymentDelivery
	// Rejections are the messages of rails that payhub has not accepted.
	Rejections []rejection.Rejection
	// Rails are those of the payment that this node has, by id.
	Rails map[string]Rail
}

// Rail is what decides how long a payment waits for a rail.
type Rail struct {
	rail.Capabilities
	Paused bool
}

// Callback is one attempt to call the X-CallbackURL of a payment.
type Callback struct {
	At        int64
	Delivered bool
	Error     string
}

// Of returns the past in order, followed by the current waits.
func Of(f Facts) []Entry {
	// Within one millisecond, a result ends its step, and the next step then sends a request.
	requests, past := operationEntries(f.Transfer)
	for _, flow := range f.Flows {
		past = append(past, flow.steps()...)
	}
	past = slices.Concat(past, requests, rejectionEntries(f), incidentEntries(f), outcomeEntries(f.Transfer), sequelEntries(f))
	for _, a := range f.Actions {
		past = append(past, actionEntries(a)...)
	}
	for _, c := range f.Callbacks {
		past = append(past, callbackEntry(c))
	}
	for _, d := range f.Webhooks {
		past = append(past, webhookEntry(d))
	}
	slices.SortStableFunc(past, func(a, b Entry) int { return cmp.Compare(a.At, b.At) })
	return slices.Concat([]Entry{requestEntry(f.Transfer)}, foldRepeats(past), waits(f))
}

// ChangeTimes returns the times at which a payment may have had an event.
func ChangeTimes(f Facts) []int64 {
	times := []int64{f.Transfer.ChangedAt}
	for _, e := range Of(f) {
		times = append(times, e.At)
	}
	for _, flow := range f.Flows {
		for _, s := range flow.Steps {
			times = append(times, s.EnteredAt)
		}
	}
	return times
}

func foldRepeats(entries []Entry) (folded []Entry) {
	for _, e := range entries {
		if n := len(folded); n > 0 && isRepeat(folded[n-1], e) {
			folded[n-1].Times = max(folded[n-1].Times, 1) + max(e.Times, 1)
		} else {
			folded = append(folded, e)
		}
	}
	return folded
}

func isRepeat(first, next Entry) bool {
	next.At, next.Times = first.At, first.Times
	return first.Kind != Operation && reflect.DeepEqual(first, next) // Two legs may have the same amount.
}

func requestEntry(t ops.Transfer) Entry {
	e := newEntry(t.StartedAt, Request, "accepted", nil)
	if t.Payment != nil && t.Payment.Terms.ExecuteAt > t.StartedAt {
		e = newEntry(t.StartedAt, Request, "accepted.scheduled", values{"date": dateText(t.Payment.Terms.ExecuteAt)})
	}
	e.By, e.Reference, e.Amount = t.Details.CreatedBy, t.Details.RequestID, contract.Amount{Value: t.Amount, Currency: t.Currency}
	return e
}

func rejectionEntries(f Facts) (entries []Entry) {
	for _, r := range f.Rejections {
		key := "message.rejected"
		if r.Status < http.StatusBadRequest {
			key = "message.unusable"
		}
		sender := strings.TrimPrefix(r.Caller, rejection.RailPrefix)
		e := newEntry(r.At, Operation, key, values{"sender": sender, "route": r.Route, "error": r.Code})
		e.Detail = r.Cause
		entries = append(entries, e)
	}
	return entries
}

func incidentEntries(f Facts) (entries []Entry) {
	for _, i := range f.Incidents {
		step := values{"step": i.ElementID}
		if at := slices.IndexFunc(f.Flows, func(flow Flow) bool { return flow.Key == i.InstanceKey }); at >= 0 {
			step["step"] = f.Flows[at].name(i.ElementID)
		}
		raised := newEntry(i.CreatedAt, Incident, "incident", step)
		raised.Detail = i.Error
		if entries = append(entries, raised); i.ResolvedAt != 0 {
			entries = append(entries, newEntry(i.ResolvedAt, Incident, "incident.resolved", step))
		}
	}
	return entries
}

func outcomeEntries(t ops.Transfer) (entries []Entry) {
	at := t.EndedAt
	if t.Late != nil && t.Late.EndedAs != t.State {
		late := newEntry(t.Late.ChangedAt, Outcome, "outcome.late", values{"state": t.Late.EndedAs})
		late.Detail = t.Late.Reason
		if entries = append(entries, late); !contract.State(t.State).Final() {
			return entries
		}
		at = max(at, late.At)
	}
	if at == 0 {
		return entries
	}
	isInSuspense := func(l payment.Line) bool { return l.Role == payment.RoleSuspense && l.Side == payment.Credit }
	e := newEntry(at, Outcome, "outcome", values{"state": t.State})
	switch state := contract.State(t.State); {
	case state == contract.Committed && slices.ContainsFunc(t.Details.Legs, isInSuspense):
		return append(entries, newEntry(at, Outcome, "outcome.suspense", nil))
	case state == contract.Committed: // Its reason is about what has happened since.
		return append(entries, newEntry(at, Outcome, "outcome.COMMITTED", nil))
	case state == contract.Aborted:
		e = newEntry(at, Outcome, "outcome.ABORTED", nil)
	}
	e.Code, e.Detail = t.Details.Code, t.Reason
	return append(entries, e)
}

func sequelEntries(f Facts) (entries []Entry) {
	returns := f.Transfer.Details.Returns
	for _, s := range f.Sequels {
		e := newEntry(s.StartedAt, Sequel, "sequel", values{"kind": s.Details.Summary.Kind, "state": s.State})
		e.Amount, e.Reference = contract.Amount{Value: s.Amount, Currency: s.Currency}, s.TransactionID
		if i := slices.IndexFunc(returns, func(r payment.ReturnLine) bool { return r.TransactionID == s.TransactionID }); i >= 0 {
			e = e.reworded("return")
			e.Detail = returns[i].Reason
		}
		entries = append(entries, e)
	}
	for _, r := range returns {
		if r.TransactionID == "" {
			e := newEntry(f.Transfer.ChangedAt, Sequel, "return.unbooked", nil)
			e.Amount, e.Detail = r.Amount, cmp.Or(r.Problem, r.Reason)
			entries = append(entries, e)
		}
	}
	return entries
}

func actionEntries(a ops.Action) []Entry {
	name := values{"action": string(a.Action.Kind)}
	request := newEntry(a.Action.At.UnixMilli(), Action, "action", name)
	if decision := string(a.Action.Decision); decision != "" {
		request = newEntry(request.At, Action, "action.decision", values{"action": name["action"], "decision": decision})
	}
	request.By, request.Detail = a.Action.By, a.Action.Reason
	if a.Action.Amount != nil && len(a.Action.Targets) == 1 {
		request.Amount = *a.Action.Amount
	}
	entries := []Entry{request}
	if verdict := a.Approval; verdict != nil {
		key := "action.REFUSED"
		if verdict.Approve {
			key = "action.approved"
		}
		e := newEntry(verdict.At.UnixMilli(), Action, key, name)
		e.By, e.Detail = verdict.By, verdict.Reason
		entries = append(entries, e)
	}
	if !a.State.Final() || a.State == contract.ActionStateRefused {
		return entries
	}
	end := newEntry(max(a.ChangedAt, entries[len(entries)-1].At), Action, "action."+string(a.State), name)
	if a.Result != nil && len(a.Result.Items) == 1 { // The other items of a bulk action are about other payments.
		end.Detail, end.Result = a.Result.Items[0].Detail, a.Result.Items[0].Fact
	}
	return append(entries, end)
}

func callbackEntry(c Callback) Entry {
	if c.Delivered {
		return newEntry(c.At, Delivery, "callback.delivered", nil)
	}
	e := newEntry(c.At, Delivery, "callback.failed", nil)
	e.Detail = c.Error
	return e
}

func webhookEntry(d ops.PaymentDelivery) Entry {
	e := newEntry(d.At.UnixMilli(), Delivery, "webhook."+d.State, values{"event": d.EventType})
	e.Reference = d.Webhook
	if n := len(d.Attempts); n > 0 {
		e.At, e.Detail = d.Attempts[n-1].At.UnixMilli(), d.Attempts[n-1].Error
	}
	if len(d.Attempts) > 1 {
		e.Times = len(d.Attempts)
	}
	if d.State == ops.DeliveryPending {
		e.Until = d.DueAt.UnixMilli()
	}
	return e
}
