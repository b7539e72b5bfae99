package entry

import (
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// Rejected names the entry that gives a refund the rejection which a restore has lost. It stands in for the variable of the transfer's
// result, which only the flow may set.
const Rejected = "rejected before the restore"

// Reject returns that entry.
func Reject(instance int64, code contract.Code, reason string) sdk.Append {
	results := map[string]contract.Result{contract.VarTransfer: {Outcome: contract.Rejected, Code: code, Reason: reason}}
	return sdk.Append{Instance: instance, Name: Rejected, Variables: results, Unique: true}
}

// RequestState returns the state of the instance of a request to pay or a refund.
func RequestState(view sdk.InstanceView) contract.RequestStatus {
	for _, e := range view.Journal {
		if e.Name == Rejected {
			return contract.RequestStateOf(e.Variables)
		}
	}
	return contract.RequestStateOf(view.Variables)
}
