package mpesa

import (
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
)

// payoutResults is the allow-list of result codes after which nothing was paid. The same codes mean other things for a prompt.
// Each names a rule or a lookup that M-PESA applies before it posts. Daraja's current page no longer has 5 to 7, 12 to 14 and 20.
var payoutResults = map[string]rail.Result{
	"1":          halted(rail.ScopeAmount, "the shortcode's utility account has insufficient funds"),
	"2":          rejected(contract.CodeLimitExceeded, "the amount is below M-PESA's minimum"),
	"3":          rejected(contract.CodeLimitExceeded, "the amount is above M-PESA's maximum"),
	"4":          rejected(contract.CodeLimitExceeded, "the amount would exceed the daily limit"),
	"5":          halted(rail.ScopeAmount, "the shortcode's account would fall below its minimum balance"),
	"6":          halted(rail.ScopeKind, "M-PESA does not know the shortcode"),
	"7":          rejected(contract.CodePartyNotFound, "M-PESA does not know the payee"),
	"8":          rejected(contract.CodeLimitExceeded, "the payee's balance would exceed its maximum"),
	"11":         halted(rail.ScopeKind, "the shortcode's account is not active"),
	"12":         rejected(contract.CodeOther, "the payee's account cannot be credited"),
	"13":         halted(rail.ScopeKind, "M-PESA does not find the shortcode's account"),
	"14":         rejected(contract.CodeAccountNotFound, "M-PESA does not find the payee's account"),
	"20":         halted(rail.ScopeKind, "M-PESA does not know the initiator"),
	"21":         halted(rail.ScopeKind, "the initiator lacks the role for this request"),
	"2001":       locked("the initiator's credential is wrong"),
	"2006":       halted(rail.ScopeKind, "the shortcode's account is not active"),
	"2028":       halted(rail.ScopeKind, "the shortcode lacks the product for this request"),
	"2040":       rejected(contract.CodePartyNotFound, "the payee is not registered with M-PESA"),
	"8006":       locked("the initiator's credential is locked"),
	"R000002":    rejected(contract.CodeOriginalNotFound, "M-PESA does not know the receipt to reverse"),
	"SFC_IC0003": rejected(contract.CodePartyNotFound, "the payee does not exist"),
}

// undecidedResults are the codes that do not prove that nothing was paid. Only a status query or an operator decides them.
var undecidedResults = map[string]string{
	"15": "M-PESA calls the request a duplicate (result 15), so an earlier one may have been paid",
	"17": "M-PESA had an internal failure (result 17), which may have come after the posting",
	"26": "M-PESA is blocking traffic (result 26), and does not document that it discards such a request",
}
