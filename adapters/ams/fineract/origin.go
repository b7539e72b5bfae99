package fineract

import (
	"regexp"
	"strings"

	"github.com/payhub/payhub/adapters/ams"
)

// ourReference matches a payment's id followed by an operation.
var ourReference = regexp.MustCompile(`^\S+:[a-z]\S*$`)

// ourReceipt is stricter, for a receipt number that a teller may have typed.
var ourReceipt = regexp.MustCompile(`^\S+:(hold|credit|transfer|reverse)$`)

// origin returns the operation that has made a deposit or withdrawal; nothing if it is not payhub's. The receipt number decides, because
// Fineract drops the note when it reposts a transaction, and a teller can write any note. A note that agrees with the receipt number adds
// what that lacks: the reference of a booking, whose receipt number is its hold's, and a reference that was too long.
func (t transaction) origin(note string) (ams.Operation, ams.Reference) {
	code, routed := t.Payment.Receipt, t.Payment.Routing == routing
	if t.Type.ID != typeDeposit && t.Type.ID != typeWithdrawal || code == "" {
		return "", ""
	}
	operation, reference := remarked(note)
	payment, _, _ := strings.Cut(string(reference), ":")
	booking := operation == ams.OperationBook && t.Type.ID == typeWithdrawal && routed
	ofItsHold := booking && (strings.HasPrefix(code, payment+":") || !strings.Contains(code, ":"))
	switch {
	case reference != "" && transferCode(reference) == code, ofItsHold:
		return operation, reference
	case !ourReceipt.MatchString(code) && !(routed && ourReference.MatchString(code)):
		return "", ""
	case strings.HasSuffix(code, ":"+string(ams.OperationReverse)):
		return ams.OperationReverse, ams.Reference(code)
	case strings.HasSuffix(code, ":"+string(ams.OperationTransfer)):
		return ams.OperationTransfer, ams.Reference(code)
	case t.Type.ID == typeWithdrawal:
		return ams.OperationBook, ams.Reference(code)
	}
	return ams.OperationCredit, ams.Reference(code)
}
