package payment

import (
	"encoding/json"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// EntryRepeatReserved is the entry by which a collection reserves a repeat before that starts. It has a [RepeatReservation].
const EntryRepeatReserved = "repeat"

// RepeatReservation names the payment that will repeat a collection.
type RepeatReservation struct {
	TransactionID string `json:"transactionId"`
}

// RepeatOf names the first collection of a series, which has the same tenant. API is the namespace of its idempotency key.
type RepeatOf struct {
	TransactionID string `json:"transactionId"`
	API           string `json:"api"`
}

// IsRepeat reports whether a collection repeats a failed one.
func (t Terms) IsRepeat() bool { return t.RepeatOf.TransactionID != "" }

func (p *Payment) noteRepeat(e Entry) {
	var r RepeatReservation
	if e.Name != EntryRepeatReserved || p.Terms.MaxRepeats == 0 || json.Unmarshal(e.Variables, &r) != nil {
		return
	}
	p.addRepeats(r.TransactionID)
}

func (p *Payment) addRepeats(ids ...string) {
	for _, id := range ids {
		if !slices.Contains(p.Flow.Repeats, id) {
			p.Flow.Repeats = append(p.Flow.Repeats, id)
		}
	}
}

// FailedForNow reports whether a collection has failed for lack of funds or by expiry, and no report of its rail contradicts that.
// A payer who has declined, or has never confirmed, must not be prompted again.
func FailedForNow(p *Payment) bool {
	if p.History.Final != contract.Aborted || p.Failure == nil || p.Failure.ByHook || p.needsConfirmation() {
		return false
	}
	passes := p.Failure.Code == contract.CodeInsufficientFunds || p.Failure.Code == contract.CodeTimeout
	return passes && !IsReportedAsPaid(p)
}

// IsReportedAsPaid reports whether a callback has proved that a rail has moved money for a payment, in any amount.
func IsReportedAsPaid(p *Payment) bool {
	return slices.ContainsFunc(p.Operations, (*Operation).isReportedAsPaid)
}

// MayRepeat reports whether the flow of a failed collection may still collect its money by a repeat.
func MayRepeat(p *Payment) bool { return p.waitedToRepeat() && !p.Flow.Ended && FailedForNow(p) }

// waitedToRepeat reports whether a collection with repeats has failed, and its caller still wants the money. Ending its flow then only
// ends the repeats, and rejects no money that the rail collects after all.
func (p *Payment) waitedToRepeat() bool {
	return p.Terms.MaxRepeats > 0 && p.History.First == contract.Aborted && !p.History.Unwanted
}

// AdmitRepeat returns why the first collection of a series allows no further repeat; nil if it does. The caller checks the earlier
// repeats with [FailedForNow].
func AdmitRepeat(first *Payment) *Rejection {
	const code = contract.CodeNotAdmitted
	switch t := first.Terms; {
	case t.IsRepeat():
		return refundRejection(code, "the payment is a repeat, and only the first collection starts those: test the variable repeatOf")
	case t.KindOrDefault() != KindCollection:
		return refundRejection(code, "the payment is a %s, and only a collection can be repeated", t.KindOrDefault())
	case t.MaxRepeats == 0:
		return refundRejection(code, "the tenant's collectionRepeats allowed no repeat when the collection was accepted")
	case first.History.Unwanted:
		return refundRejection(code, "the caller has cancelled the collection")
	case !FailedForNow(first):
		return refundRejection(code, "the collection has not failed for lack of funds or by expiry, or its rail now reports it as paid")
	case len(first.Flow.Repeats) >= t.MaxRepeats:
		return refundRejection(contract.CodeLimitExceeded, "the collection has had its %d repeats", t.MaxRepeats)
	}
	return nil
}

// RepeatTerms returns the terms of the collection with an id that repeats a first one.
func RepeatTerms(first *Payment, id string, amount money.Amount) Terms {
	from := first.Terms
	t := Terms{
		TransactionID: id, CorrelationID: id, Tenant: from.Tenant, PayeeTenant: from.PayeeTenant, Payer: from.Payer, Payee: from.Payee,
		PayerRail: from.PayerRail, Amount: Wire(amount), Instruction: from.Instruction.clone(),
	}
	t.ExecuteAt, t.ExpiresAt, t.RepeatOf.TransactionID = 0, 0, from.TransactionID
	t.Entrance = contract.EntranceFlow
	// The payee's alias may be another customer's by now.
	if payee := first.Leg(PayeeLeg); !payee.ReplacesPayee() {
		t.Legs = []Leg{
			{ID: PayerLeg, Side: Debit, Role: RolePayer, Amount: amount, Place: t.PayerPlace(), Party: t.Payer},
			{
				ID: PayeeLeg, Side: Credit, Role: RolePayee, Amount: amount, Place: payee.Place, Party: t.Payee,
				Account: payee.Account, Name: payee.Name,
			},
		}
	}
	return t
}
