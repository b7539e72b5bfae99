package mpesa

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"path"
	"strconv"
	"strings"

	"github.com/google/uuid"

	daraja "github.com/payhub/payhub/connectors/mpesa"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/platform/plaintext"
	"github.com/payhub/payhub/internal/platform/providertext"
	"github.com/payhub/payhub/internal/platform/rejection"
)

// The last segments of an operation's callback addresses. A status query that fails must never be read as a payout that failed.
const (
	resultPath  = "result"
	statusPath  = "status"
	timeoutPath = "timeout"
)

// Errors of a request.
const (
	errorDuplicate    = "500.002.1001" // Daraja also gives it for an internal error, so only the message proves a duplicate
	errorInvalidField = "400.002.02"
	errorInvalidToken = "401.002.01"
)

// maxDeclines is how often a payout is sent again that only a status query shows as declined. The cause was in the callback that was
// lost. It may be a low float, which is no fault of the payment, and the next attempt's callback names it.
const maxDeclines = 3

const maxRemarks = 100

// unpaidStatuses are the values of TransactionStatus after which nothing was paid.
var unpaidStatuses = map[string]bool{"Cancelled": true, "Declined": true, "Expired": true, "Failed": true}

func isCredentialFailure(code string) bool { return code == "2001" || code == "8006" }

func rejected(code contract.Code, reason string) rail.Result {
	return rail.Result{State: rail.Rejected, Code: code, Reason: reason}
}

func halted(scope rail.Scope, reason string) rail.Result {
	return rail.Result{State: rail.Rejected, Code: contract.CodeOther, Reason: reason, Halted: true, Scope: scope}
}

// locked has no scope, so the rail waits for an operator: further requests would lock the credential.
func locked(reason string) rail.Result { return halted("", reason) }

// keyOf is the OriginatorConversationID of a payout, which is its idempotency key.
func keyOf(op rail.Operation) string { return uuid.NewSHA1(uuid.Nil, []byte(op.Reference)).String() }

// hasKey reports whether M-PESA knows an operation by [keyOf]. It assigns the id of all but a payout to a phone in version 3.
func hasKey(s Settings, op rail.Operation) bool {
	return s.B2CVersion == "v3" && !isReversal(op) && !paysBusiness(op)
}

func (r *Rail) payOut(ctx context.Context, op rail.Operation) rail.Result {
	phone := strings.TrimPrefix(op.Party.ID, "+")
	switch {
	case op.Amount.Currency != "KES":
		return rejected(contract.CodeCurrencyMismatch, "M-PESA pays Kenyan shillings (KES) only")
	case op.Amount.Minor%100 != 0:
		return rejected(contract.CodeInvalidRequest, "M-PESA pays whole shillings only")
	case paysBusiness(op):
		return r.payBusiness(ctx, op)
	case op.Party.Type != "MSISDN" || !phoneNumber.MatchString(phone):
		return rejected(contract.CodePartyNotFound, "the payee is not a phone number of 12 digits that begins with 254")
	}
	remarks := cmp.Or(plaintext.Of(op.Description, maxRemarks), "Payment")
	body := map[string]string{
		"OriginatorConversationID": keyOf(op), "InitiatorName": r.settings.Initiator, "SecurityCredential": r.settings.SecurityCredential,
		"CommandID": r.settings.Command, "Amount": strconv.FormatInt(op.Amount.Minor/100, 10), "PartyA": r.settings.Shortcode, "PartyB": phone,
		"Remarks": remarks, "Occassion": remarks,
		"ResultURL": op.CallbackURL + "/" + resultPath, "QueueTimeOutURL": op.CallbackURL + "/" + timeoutPath,
	}
	if id := nationalID(op); id != "" {
		body["IDType"], body["IDNumber"] = r.settings.IDType, id
	}
	ack, err := r.request(ctx, "/mpesa/b2c/"+r.settings.B2CVersion+"/paymentrequest", body)
	if !hasKey(r.settings, op) {
		return acknowledged(ack.OriginatorConversationID, err)
	}
	return acknowledged(keyOf(op), err)
}

// nationalID returns the payee's attribute of that name, or "".
func nationalID(op rail.Operation) string {
	if op.Instruction == nil {
		return ""
	}
	return strings.TrimSpace(op.Instruction.Payee.Attributes["nationalId"])
}

func acknowledged(conversation string, err error) rail.Result {
	fault := &daraja.Fault{}
	errors.As(err, &fault)
	duplicate := fault.Code == errorDuplicate && strings.Contains(strings.ToLower(fault.Message), "duplicate")
	switch {
	case err == nil, duplicate:
		return rail.Result{State: rail.Pending, ProviderReference: conversation}
	case fault.Code == errorInvalidField:
		return rejected(contract.CodeInvalidRequest, providertext.Append("M-PESA rejected a field of the request", fault.Message))
	case fault.Code == errorInvalidToken:
		return rail.Result{State: rail.NotSent, Reason: providertext.Append("M-PESA rejected the access token", fault.Message)}
	}
	return failure(err)
}

// isReversal reports whether a refund returns a whole receipt. It needs no phone number then, which a paybill payment has masked.
func isReversal(op rail.Operation) bool {
	return op.Refunds != nil && op.Refunds.Amount == op.Amount && receiptNumber.MatchString(op.Refunds.ProviderReference)
}

func (r *Rail) reverse(ctx context.Context, op rail.Operation) rail.Result {
	body := r.command("TransactionReversal", op.CallbackURL, resultPath)
	body["TransactionID"], body["Amount"] = op.Refunds.ProviderReference, strings.TrimSuffix(op.Amount.Decimal(), ".00")
	body["ReceiverParty"], body["RecieverIdentifierType"] = r.settings.Shortcode, "11"
	ack, err := r.request(ctx, "/mpesa/reversal/v1/request", body)
	return acknowledged(ack.OriginatorConversationID, err)
}

// command returns the fields that reversals, status queries and balance queries share.
func (r *Rail) command(id, address, lastSegment string) map[string]string {
	return map[string]string{
		"Initiator": r.settings.Initiator, "SecurityCredential": r.settings.SecurityCredential, "CommandID": id, "Remarks": id,
		"ResultURL": address + "/" + lastSegment, "QueueTimeOutURL": address + "/" + timeoutPath,
	}
}

// requestStatus asks for a callback with the operation's status.
func (r *Rail) requestStatus(ctx context.Context, op rail.Operation) rail.Result {
	conversation := keyOf(op)
	if !hasKey(r.settings, op) {
		conversation = op.ProviderReference
	}
	if conversation == "" || op.CallbackURL == "" {
		return rail.Result{Reason: "M-PESA's response was lost, so only its callback can give the outcome"}
	}
	if r.credentialRejected.Load() {
		return rail.Result{Reason: "M-PESA has rejected the initiator's credential"}
	}
	body := r.command("TransactionStatusQuery", op.CallbackURL, statusPath)
	body["OriginalConversationID"], body["PartyA"], body["IdentifierType"] = conversation, r.settings.Shortcode, "4"
	_, err := r.request(ctx, "/mpesa/transactionstatus/v1/query", body)
	if err == nil && op.ProviderReference != "" {
		return rail.Result{State: rail.Pending, ProviderReference: op.ProviderReference}
	}
	unknown := rail.Result{Scope: rail.ScopeOperation, Reason: "M-PESA has not acknowledged the request, and has not given its status"}
	if err != nil {
		unknown = rail.Unanswered(failure(err))
	}
	if hasKey(r.settings, op) {
		unknown.ResendFor = r.settings.ResendWithin
	}
	return unknown
}

// readPayout reads a callback of a payout or a reversal. One that settles nothing is Pending, because a query would only cause the next.
func (r *Rail) readPayout(op rail.Operation, request *http.Request, body []byte) rail.Result {
	var message result
	err := json.Unmarshal(body, &message)
	kind, code := path.Base(request.URL.Path), string(message.Result.ResultCode)
	if isCredentialFailure(code) {
		r.credentialRejected.Store(true)
	}
	switch {
	case kind != resultPath && kind != statusPath:
		return rail.Result{State: rail.Pending}
	case err != nil || code == "":
		rejection.Note(request.Context()).Cause = "the callback has no readable Result.ResultCode"
		return rail.Result{State: rail.Pending}
	case kind == statusPath:
		return readStatus(op, message)
	case hasKey(r.settings, op) && message.Result.OriginatorConversationID != keyOf(op):
		return rail.Result{Reason: "the callback is about another payout"}
	case code == "0":
		receipt := cmp.Or(message.parameter("TransactionReceipt"), message.Result.TransactionID)
		return withCharge(op, message, paid(op, receipt, cmp.Or(message.parameter("TransactionAmount"), message.parameter("Amount"))))
	case code == "R000001":
		reason := message.explain("M-PESA has reversed the receipt before, perhaps on a request from its portal")
		return rail.Result{State: rail.Mismatch, Reason: reason}
	}
	if listed, ok := payoutResults[code]; ok { // a failure has a TransactionID too, which is no receipt
		if paysBusiness(op) {
			listed = ofBusiness(op, listed)
		}
		listed.Reason = message.explain(listed.Reason)
		return listed
	}
	return rail.Result{Reason: message.explain(cmp.Or(undecidedResults[code], fmt.Sprintf("M-PESA's result code %.32q is not listed", code)))}
}

// readStatus reads the result of a status query, whose own code only says whether the query worked.
func readStatus(op rail.Operation, message result) rail.Result {
	status, about := message.parameter("TransactionStatus"), message.parameter("OriginatorConversationID")
	ours := about == "" || about == keyOf(op) || about == op.ProviderReference
	switch code := string(message.Result.ResultCode); {
	case isCredentialFailure(code):
		return rail.Result{State: rail.Pending, Halted: true, Reason: message.explain(payoutResults[code].Reason)}
	case code != "0" || !ours:
	case status == "Completed":
		return withCharge(op, message, paid(op, message.parameter("ReceiptNo"), message.parameter("Amount")))
	case status == "Reversed" && !isReversal(op):
		return rail.Result{
			State: rail.Returned, ProviderReference: message.parameter("ReceiptNo"),
			Return: &rail.Return{Reason: "M-PESA has reversed the payout"}, // a reversal may be partial, and the status does not say
		}
	case status == "Declined" && op.Halts < maxDeclines:
		return halted(rail.ScopeOperation, "M-PESA has declined the payout, and its status names no cause")
	case unpaidStatuses[status]:
		return rejected(contract.CodeOther, "M-PESA has the transaction as "+status)
	}
	return rail.Result{State: rail.Pending}
}
