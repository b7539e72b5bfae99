package entry

import (
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/flows/contract"
)

// RequestJournal returns the journal of a request to pay or a refund. It only protects the terms of the transfer that follows.
func RequestJournal() *sdk.Journal {
	return &sdk.Journal{Name: "request", Rules: &enginepb.JournalRules{
		Constant: append(TermVariables(), contract.VarOriginal, "paymentInstruction"),
		Protected: []string{
			contract.VarRequest, contract.VarConsent, contract.VarRefundCheck, contract.VarTransfer, contract.VarHold,
			contract.VarCredit, contract.VarBook, contract.VarRelease,
		},
	}}
}

// TermVariables are the variables that hold the terms. The amount comes first.
func TermVariables() []string {
	return []string{
		contract.VarAmount, contract.VarTransactionID, contract.VarTenant, contract.VarPayeeTenant, contract.VarPayer, contract.VarPayee,
		contract.VarRefundOf, contract.VarRefundAccounts, "channelRequest", "gsmaChannelRequest",
	}
}
