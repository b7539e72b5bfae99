package executor

import (
	"cmp"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// receiptWait is how long after its start a collection waits for its receipt. A prompt ends within about two minutes.
const receiptWait = 5 * time.Minute

// lacksReceipt reports whether a rail confirms a collection without the receipt that the account system of the payee or a split needs.
func lacksReceipt(d *delivery, o *payment.Operation, answer rail.Result) bool {
	p := d.payment
	if o.Kind != payment.Collect || answer.State != rail.Done || !p.Terms.Ruleset().Claims {
		return false
	}
	needsReceipt := func(l payment.Leg) bool { return paysCustomer(&l) && d.abilitiesAt(l.Place).NeedsReceipt }
	if !slices.ContainsFunc(p.Legs, needsReceipt) {
		return false
	}
	if answer.Return != nil { // Its booking must not wait.
		return false
	}
	if o.Notice != nil && o.Notice.Receipt != "" {
		return false
	}
	reference := cmp.Or(answer.ProviderReference, o.ProviderReference)
	return answer.NoReceipt || reference == "" || reference == o.RequestID
}

// awaitReceipt keeps such a collection pending, so that no credit is admitted, until a callback or an operator gives the receipt.
func awaitReceipt(d *delivery, o *payment.Operation, answer rail.Result) *payment.Result {
	switch {
	case o.Decision != nil && o.Decision.Decision == contract.DecideDone && o.Decision.Reference != "":
		return new(payment.DecisionResult(o))
	case o.Decision != nil: // The money has arrived, whatever the operator has decided.
		return result(o, payment.FoundDone, answer)
	case o.State != payment.Pending:
		return result(o, payment.FoundPending, answer)
	case o.Overdue, payment.Age(o.Since, d.Now) < receiptWait:
		return nil
	}
	answer.Reason = "the provider confirms the money, and has not sent the receipt that the account system needs. " +
		"Decide done, with the receipt as the reference"
	return result(o, payment.FoundOverdue, answer)
}
