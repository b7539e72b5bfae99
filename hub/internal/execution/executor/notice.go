package executor

import (
	"cmp"
	"strconv"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
)

// RailOperation describes an operation in the terms of its rail, without a callback address. owner is the key of the journal.
func RailOperation(owner int64, p *payment.Payment, o *payment.Operation) rail.Operation {
	l := p.Leg(o.Leg)
	op := rail.Operation{
		Reference: o.Reference, Kind: railKind(l), Party: l.Party, Amount: l.Amount, ProviderReference: o.ProviderReference,
		SentAt: time.UnixMilli(o.SentAt), Deadline: time.UnixMilli(o.SentAt).Add(p.Terms.Timeout()), ProviderRequestID: o.RequestID,
	}
	if o.Notice != nil {
		op.ProviderReference = cmp.Or(op.ProviderReference, o.Notice.ProviderReference)
	}
	if op.Kind == rail.Collect {
		op.Alias, op.Incoming = Alias(owner), p.Terms.Received != ""
	}
	for _, earlier := range p.Operations {
		halted := earlier.Halted && rail.Scope(earlier.Scope) == rail.ScopeOperation
		if halted && earlier.Rail == o.Rail && earlier.Attempt < o.Attempt {
			op.Halts++
		}
	}
	return withInstruction(op, p, l)
}

// withInstruction adds the payment's parties and purpose to an operation on one of its legs.
func withInstruction(op rail.Operation, p *payment.Payment, l *payment.Leg) rail.Operation {
	if l.Returns != (payment.Receipt{}) {
		amount := money.Amount{Minor: l.Returns.Minor, Currency: l.Amount.Currency}
		op.Refunds = &rail.Original{Reference: l.Returns.Reference, ProviderReference: l.Returns.ProviderReference, Amount: amount}
	}
	stated := p.Terms.ProfileOf(l.ID)
	op.Name, op.BankCode = cmp.Or(stated.Name, l.Name), stated.BankCode
	op.Description, op.Instruction = p.Terms.Description, new(payment.Describe(p))
	op.TransactionID = p.Terms.TransactionID
	return op
}

// Alias returns the account text by which an incoming payment finds the collection that has a journal.
func Alias(owner int64) string { return strings.ToUpper(strconv.FormatInt(owner, 36)) }

// JournalOfAlias returns the key of the journal that a text names if it is the alias of a collection; 0 if it cannot be one.
func JournalOfAlias(text string) int64 {
	const partitionShift, maxCounter = 51, 1 << 44 // a key is a partition's number and its counter
	text = strings.ToUpper(strings.TrimSpace(text))
	owner, err := strconv.ParseInt(text, 36, 64)
	if err != nil || Alias(owner) != text || owner>>partitionShift < 1 || owner%(1<<partitionShift) >= maxCounter {
		return 0
	}
	return owner
}

var noticeFindings = map[rail.State]payment.Finding{
	rail.Done: payment.FoundDone, rail.Rejected: payment.FoundRejected,
	rail.Mismatch: payment.FoundOverdue, rail.Pending: payment.FoundPending,
}

// Notice turns what a callback proves into the form that a journal keeps; nil if it proves nothing.
func Notice(o *payment.Operation, proven rail.Result) *payment.Result {
	proven = executed(proven)
	finding, known := noticeFindings[proven.State]
	if !known {
		return nil
	}
	return result(o, finding, proven)
}

// ActionOf converts a payer's action to the form that a journal keeps.
func ActionOf(a rail.Action) payment.Action {
	return payment.Action{Type: string(a.Type), URL: a.URL, Message: shorten(a.Message)}
}

// isNewAction compares only the types, so that a provider which signs its address anew for each query does not grow the journal.
func isNewAction(o *payment.Operation, a rail.Action) bool {
	return a.Type != "" && string(a.Type) != o.Action.Type
}

// noticed returns the outcome that a callback has proved.
func noticed(o *payment.Operation) (rail.Result, bool) {
	n := o.Notice
	if n == nil || n.Finding == payment.FoundPending {
		return rail.Result{}, false
	}
	r := rail.Result{Code: n.Code, Reason: n.Reason, ProviderReference: n.ProviderReference, Charge: n.Charge, Halted: n.Halted}
	r.Scope = rail.Scope(n.Scope)
	for state, finding := range noticeFindings {
		if finding == n.Finding {
			r.State = state
		}
	}
	return r, true
}

// paidTwice is the answer about the reversal of a payout. The hub cannot take money back from a rail, so an operator has to.
var paidTwice = rail.Result{
	State:  rail.Mismatch,
	Reason: "the rail rejected a payout and executed it later, so the payee was paid twice. Recover or write off the money, then decide done",
}
