package observer

import (
	"github.com/payhub/payhub/flows/contract"
)

// This file states what Payment Hub EE's published connectors do. Stored payments are read by these tables, so a released entry must
// never change. A further table needs a further field in [Declared].

// anyTenant stands for a tenant's id at the end of a job type.
const anyTenant = "DFSPID"

// VarConfirmation is false at the start of a paybill, and true once its provider has confirmed the payment.
const VarConfirmation = "confirmationReceived"

const (
	varReceipt   = "externalId"
	varAccountID = "accountId"
)

// mpesaDeclines are the codes by which M-PESA ends a prompt unpaid, or rejects it before the customer is prompted.
const mpesaDeclines = "1|2|3|4|5|6|7|8|11|12|13|14|17|26|1001|1019|1025|1032|1037|1101|2001|2028|8006|9999|SFC_IC0003|" +
	"400.002.02|400.002.05|404.001.01|405.001"

// published are the job types that move money and whose flags prove something. GSMA's initiateTransfer is not among them, because its
// connector reports a pending transfer as a success.
var published = []Declaration{
	// transactionFailed alone proves nothing: it is false once the prompt is sent, and true when the polls have run out.
	{
		Type: "init-transfer", Step: StepCollect, ByMessage: true, Receipt: varReceipt,
		Done: []string{"transactionFailed=false", varReceipt}, Rejected: []string{"transactionFailed=true", "errorCode=" + mpesaDeclines},
	},
	// These connectors set their flag after a timeout too.
	{Type: "transfer-settlement", Step: StepDeposit, Done: settled},
	{Type: "transfer-settlement-paygops", Step: StepDeposit, Done: settled},
	{Type: "transfer-settlement-fineract", Step: StepDeposit, Done: settled},
	{Type: "transfer-validation-and-settlement-fineract", Step: StepDeposit, Done: settled, Receipt: varReceipt},
	{Type: "payee-deposit-transfer-" + anyTenant, Step: StepDeposit, Done: created},
	{Type: "payee-loan-transfer-" + anyTenant, Step: StepDeposit, Done: created},

	{Type: "block-funds", Step: StepHold, Done: []string{"transferPrepareFailed=false"}, Rejected: []string{"transferPrepareFailed=true"}},
	{
		Type: "send-transfer-request-" + anyTenant, Step: StepCredit, ByMessage: true,
		Done: []string{"transferState=COMMITTED"}, Rejected: []string{"transferFailed=true"},
	},
	{Type: "book-funds", Step: StepBook, Done: created},
	{Type: "release-block", Step: StepRelease, Done: []string{"transferReleaseFailed=false"}},
}

var (
	settled = []string{"transferSettlementFailed=false"}
	created = []string{"transferCreateFailed=false"}
)

// paybill stands for the customer's payment, which is under way before the flow starts. No job has its type.
var paybill = Declaration{
	Type: "paybill-confirmation", Step: StepCollect, ByMessage: true, Done: []string{VarConfirmation + "=true"}, Receipt: varReceipt,
}

// confirmed are the variables that a paybill's confirmation replaces. Only it names the account, and the account system expects the
// provider's id as transactionId.
var confirmed = []string{contract.VarTransactionID, contract.VarAmount, "channelRequest", varAccountID}

// jobGivesUp is the job by which a published flow reports that it has stopped waiting for the scheme.
const jobGivesUp = "send-unknown-to-channel"

// publishedHarmless are the job types that move no money. A release only gives the payer's money back.
var publishedHarmless = []string{
	"io.camunda.zeebe:userTask",

	"account-identifier-" + anyTenant, "party-lookup-local-" + anyTenant, "party-lookup-local-response-" + anyTenant,
	"party-lookup-request-" + anyTenant, "payee-quote-" + anyTenant, "payee-quote-response-" + anyTenant,
	"payer-local-quote-" + anyTenant, "payer-request-confirm-" + anyTenant, "quote-" + anyTenant, "quote-gsma-payer",
	"send-transaction-state-response-" + anyTenant, "account-lookup", "accountLookup", "accountLookupCallback", "checkAccountStatus",
	"validate-transactional-data", "transfer-validation", "transfer-validation-paygops", "transfer-validation-fineract",
	"get-transaction-status", "transactionState", "delete-workflow-instancekey", "release-block",

	"notify-ams-failure", "notify-operator", "send-callback", "send-error-to-channel", "send-payee-failure-to-channel",
	"send-payee-success-to-channel", "send-success-to-channel", jobGivesUp, "sendConfirmationChannel", "sendFailureChannel",
	"sendFineractFailure", "sendTimeoutChannel", "transaction-success", "transaction-failure", "notification-service",
	"get-notification-status",

	"getMockStatus", "mockPayeeAccountStatus", "mockPayeeLookup", "mockPayerReleaseBlock", "mockReleaseBlock", "transfer-validation-ams",
}
