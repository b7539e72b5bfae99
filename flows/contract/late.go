package contract

import (
	"crypto/sha256"
	"encoding/json"
	"strconv"
)

// The keys by which a payment that had ended leads to what came about it afterwards.
const (
	APILate        = "inbox.late" // the message that says that it succeeded after all; an instance of InboundMessage
	APILateSettled = "inbox.desk" // the flow that makes the books agree; an instance of LateBooking, LateCollection or LateReversal
)

// The process ids of the flows that make the books agree after a late success. They start with VarLate, VarMessage and VarDecision.
const (
	LateBooking    = "late-booking"    // the payer is debited after all
	LateCollection = "late-collection" // the payee is credited with what a provider has collected
	LateReversal   = "late-reversal"   // the payee's credit is given back
)

// SettlementHash is the hash of what is started under APILateSettled: whoever has the same done starts it once.
func SettlementHash(action InboxAction) []byte {
	sum := sha256.Sum256([]byte(strconv.Itoa(len(action)) + ":" + string(action)))
	return sum[:]
}

// EndedPayment names a payment about which something came after its end, and who may have asked to hear of it.
type EndedPayment struct {
	TransactionID string `json:"transactionId"`
	Tenant        string `json:"tenantId"`
	PayeeTenant   string `json:"payeeTenantId"`
	CorrelationID string `json:"clientCorrelationId"` // the caller's own id; of a transfer that follows from a request, that one's
}

// AfterLate is the status of a payment that had been given up when its success came, and a sentence that says what came of that success.
// message holds the variables of that message's instance, and is empty when the scheme was asked; settling those of the flow that was started to make the books agree, empty while
// there is none. What cannot be read is in doubt. A transfer that a scheme brought can have been COMMITTED too: then the scheme took it back, and
// a person has its credit reversed.
func AfterLate(given Status, message, settling []byte) (now Status, why string) {
	inDoubt := func(step, reason string) (Status, string) { return doubt(step, reason), reason }
	var m struct {
		Inbound InboundStatus `json:"inbound"`
	}
	if given.State == Committed {
		if len(settling) == 0 && json.Unmarshal(message, &m) == nil && !m.Inbound.Resolved.IsZero() {
			return given, "the scheme reported a reversal, and an operator dismissed it"
		}
		var s struct {
			Reversal Result `json:"reversal"`
		}
		if json.Unmarshal(settling, &s) == nil && s.Reversal.Outcome == Done {
			const reason = "the scheme reversed the payment, and the credit was reversed"
			return aborted(VarCredit, Result{Reason: reason}), reason
		}
		return inDoubt(VarCredit, "the scheme reversed the payment, and the credit is being reversed")
	}
	if err := json.Unmarshal(message, &m); len(message) > 0 && err != nil {
		return inDoubt(VarCredit, "the payment has ended, and a late message about it cannot be read: "+err.Error())
	}
	if len(settling) == 0 {
		if !m.Inbound.Resolved.IsZero() { // somebody has seen it, and nothing was to be done
			return given, "a late success arrived, and an operator dismissed it"
		}
		return inDoubt(VarCredit, "a late success arrived and waits for an operator's decision")
	}
	var s struct {
		Decision InboxDecision `json:"decision"`
		Book     Result        `json:"book"`
		Credit   Result        `json:"credit"`
		Reversal Result        `json:"reversal"`
	}
	if err := json.Unmarshal(settling, &s); err != nil {
		return inDoubt(VarCredit, "the settlement of the payment's late success cannot be read: "+err.Error())
	}
	switch {
	case s.Decision.Action == InboxRefund && s.Reversal.Outcome == Done:
		return given, "the payee was paid late, and the credit was reversed"
	case s.Decision.Action == InboxRefund:
		return inDoubt(VarCredit, "the payee was paid late, and the credit is being reversed")
	case s.Book.Outcome == Done:
		return Status{State: Committed, Step: VarBook}, "the payee was paid late, and the payer was debited by a late posting"
	case s.Credit.Outcome == Done:
		return Status{State: Committed, Step: VarCredit}, "the payer paid late, and the payee was credited by a late posting"
	}
	return inDoubt(VarBook, "the payment succeeded late, and its late posting is in progress")
}
