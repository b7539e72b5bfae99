package timeline

import (
	"cmp"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/execution/executor"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
)

// waits lists what the payment waits for now. One that has not ended has at least one entry.
func waits(f Facts) (entries []Entry) {
	t := f.Transfer
	for _, flow := range f.Flows {
		entries = append(entries, flow.waits(f)...)
	}
	switch {
	case len(entries) > 0:
	case t.State == string(contract.InDoubt):
		entries = append(entries, doubtWait(t))
	case t.EndedAt == 0:
		entries = append(entries, newEntry(t.ChangedAt, Wait, "wait.hidden", nil))
	}
	for _, s := range t.Details.Suspense {
		if s.Remaining.IsPositive() {
			e := newEntry(cmp.Or(t.EndedAt, t.ChangedAt), Wait, "wait.suspense", nil).then("suspense", 0)
			e.Amount = payment.Wire(s.Remaining)
			entries = append(entries, e)
		}
	}
	for _, a := range f.Actions {
		if a.State == contract.ActionStateWaiting {
			e := newEntry(a.Action.At.UnixMilli(), Wait, "wait.approval", values{"action": string(a.Action.Kind)})
			entries = append(entries, e.then("approval", max(0, a.Action.Until.UnixMilli())))
		}
	}
	return entries
}

func doubtWait(t ops.Transfer) Entry {
	e := newEntry(t.ChangedAt, Wait, "wait.doubt", nil).then("doubt", 0)
	if e.Detail = t.Reason; t.Details.Summary != nil {
		e.Code = t.Details.Summary.ReasonCode
	}
	return e
}

// paymentWait returns what a money task waits for, which the payment's journal knows better than its flow.
func paymentWait(f Facts, step string, since int64) Entry {
	t, p := f.Transfer, f.Transfer.Payment
	switch {
	case payment.AwaitsDue(p) && !p.Status().State.Final():
		return newEntry(since, Wait, "wait.scheduled", nil).then("scheduled", p.Terms.ExecuteAt)
	case payment.AwaitsConfirmation(p):
		return newEntry(p.Draft.AskedAt, Wait, "wait.confirmation", nil).then("confirmation", payment.ConfirmBy(p))
	}
	isOverdue := func(o *payment.Operation) bool { return o.Overdue }
	if m, o := lastOperation(t, isOverdue); o != nil {
		return operationWait(f, m, o)
	}
	if t.State == string(contract.InDoubt) {
		return doubtWait(t)
	}
	if m, o := lastOperation(t, (*payment.Operation).Unresolved); o != nil {
		return operationWait(f, m, o)
	}
	if m, o := lastOperation(t, func(o *payment.Operation) bool { return o.Unverified }); o != nil {
		return operationEntry(t, m, o.Since, Wait, "wait.unverified").then("unverified", 0)
	}
	if p.Draft.Since == 0 || p.Draft.LookedUp {
		return newEntry(since, Wait, "wait.attempt", values{"step": step}).then("retries", 0)
	}
	e := newEntry(p.Draft.Since, Wait, "wait.lookup", nil)
	if p.MustComplete() || p.Restore != nil {
		return e.then("retries", 0)
	}
	return e.then("expires", f.expiry(p.Draft.Since))
}

// lastOperation returns the latest operation that the user may see and that matches, or nil.
func lastOperation(t ops.Transfer, matches func(*payment.Operation) bool) (ops.Movement, *payment.Operation) {
	for _, m := range slices.Backward(t.Details.Movements) {
		if o := t.OperationOf(m); o != nil && matches(o) {
			return m, o
		}
	}
	return ops.Movement{}, nil
}

func operationWait(f Facts, m ops.Movement, o *payment.Operation) Entry {
	p := f.Transfer.Payment
	if o.State == payment.Unsent {
		return unsentWait(f, m, o)
	}
	key, next, until := "pending", "result", int64(0)
	if on, isKnown := f.Rails[m.Rail]; isKnown || m.Rail == "" {
		until = executor.InDoubtAt(p, o, on.Capabilities)
	}
	switch {
	case o.Decision != nil:
		key, next, until = "decided", "decided", 0
	case o.Overdue:
		key, next, until = "overdue", "overdue", 0
	case payment.IsMember(o): // Its submission has the deadline.
		key, until = "submission", 0
	case o == payment.AwaitingPayer(p):
		key = "payer"
	case o.State == payment.Open:
		key = "response"
	}
	e := operationEntry(f.Transfer, m, cmp.Or(payment.TimeOfSending(o), o.Since), Wait, "wait."+key)
	if key == "pending" && o.ExpectedBy != 0 {
		e.Wording.Values["date"] = dateText(o.ExpectedBy)
		e = e.reworded("wait.pending.expected")
	}
	e.Detail, e.Reference = m.Reason, m.Reference
	return e.then(next, until)
}

func unsentWait(f Facts, m ops.Movement, o *payment.Operation) Entry {
	p, key := f.Transfer.Payment, "unsent"
	switch rejected, _ := payment.Shortage(p, o); {
	case o.Kind == payment.Payout && f.Rails[m.Rail].Paused:
		key = "paused"
	case rejected != nil:
		key = "shortage"
	case o.Member.Gathering != "":
		key = "gathering"
	}
	e := operationEntry(f.Transfer, m, cmp.Or(payment.WaitingSince(p, o), o.Since), Wait, "wait."+key)
	if !p.MayVoid(o) {
		return e.then("retries", 0)
	}
	return e.then("expires", f.expiry(e.At))
}

// expiry returns when work that has waited since a time is given up. It is 0 if that depends on a rail which this node lacks.
func (f Facts) expiry(since int64) int64 {
	p := f.Transfer.Payment
	id := p.Leg(payment.PayeeLeg).Rail
	on, isKnown := f.Rails[id]
	if id != "" && !isKnown {
		return p.Terms.ExpiresAt
	}
	return executor.ExpiresAt(p, since, on.Capabilities)
}
