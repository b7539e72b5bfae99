package mpesa

import (
	"context"
	"encoding/json"
	"strings"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
)

// trustsConfirmations reports whether a confirmation is credited without a status query. That holds only if M-PESA cannot verify each
// one, and its source has been checked. The query needs an initiator, and only a pull verifies the confirmation of a prompt.
func (s Settings) trustsConfirmations() bool {
	canVerify := s.Initiator != "" && (s.Passkey == "" || s.PullFrom != "")
	return !canVerify && len(s.Sources) > 0
}

// requestVerification asks for a callback with the status of a receipt that a confirmation has reported.
func (r *Rail) requestVerification(ctx context.Context, op rail.Operation) rail.Result {
	if r.settings.Initiator == "" {
		return rail.Result{Reason: "the confirmation cannot be verified, because the rail has no initiator"}
	}
	if r.credentialRejected.Load() {
		return rail.Result{Reason: "M-PESA has rejected the initiator's credential"}
	}
	body := r.command("TransactionStatusQuery", op.CallbackURL, statusPath)
	body["TransactionID"], body["PartyA"], body["IdentifierType"] = op.ProviderReference, r.settings.Shortcode, "4"
	if _, err := r.request(ctx, "/mpesa/transactionstatus/v1/query", body); err != nil {
		return rail.Unanswered(failure(err))
	}
	return rail.Result{State: rail.Pending, ProviderReference: op.ProviderReference}
}

// readVerification reads that callback. Daraja has no documented "not found", so a receipt that it does not know stays pending.
func (r *Rail) readVerification(op rail.Operation, body []byte) rail.Result {
	var message result
	_ = json.Unmarshal(body, &message) // it then has no result code
	code, status := string(message.Result.ResultCode), message.parameter("TransactionStatus")
	if isCredentialFailure(code) {
		r.credentialRejected.Store(true)
		return rail.Result{State: rail.Pending, Halted: true, Reason: message.explain(payoutResults[code].Reason)}
	}
	// A payout of the shortcode has a completed receipt too, so the credited party counts. It is written as "600000 - Name".
	credited, _, _ := strings.Cut(message.parameter("CreditPartyName"), " ")
	ours := credited == r.settings.Shortcode || credited != "" && credited == r.settings.Till
	switch {
	case code != "0" || message.parameter("ReceiptNo") != op.ProviderReference:
	case unpaidStatuses[status]:
		return rejected(contract.CodeOther, "M-PESA has the receipt as "+status)
	case status == "Reversed":
		return rail.Result{State: rail.Mismatch, Reason: "M-PESA has reversed the receipt, and does not say how much of it"}
	case status == "Completed" && !ours:
		return rail.Result{State: rail.Mismatch, Reason: "M-PESA does not confirm that the receipt has credited this shortcode"}
	case status == "Completed":
		moved, _ := shillings(message.parameter("Amount")) // an invalid one is a mismatch
		return rail.Executed(op, op.ProviderReference, moved)
	}
	return rail.Result{State: rail.Pending}
}
