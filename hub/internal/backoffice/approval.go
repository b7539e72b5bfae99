package backoffice

import (
	"slices"
	"time"

	"github.com/payhub/payhub/flows/contract"
)

// makerChecker says which actions need a second operator, and how long that operator has.
type makerChecker struct {
	fourEyes     []contract.ActionKind
	approvalTime time.Duration
}

// optionalApproval are the kinds of action that need an approval only if operations.fourEyes lists them. Under maker-checker every
// other kind needs one, because it can change what a flow reads or which steps it runs, or creates money.
var optionalApproval = []contract.ActionKind{
	contract.ActionRetry, contract.ActionCancel, contract.ActionDecide, contract.ActionRefund, contract.ActionSettle,
	contract.ActionApproveBatch, contract.ActionOpenAccount, contract.ActionBlockAccount, contract.ActionUnblockAccount,
	contract.ActionPauseRail, contract.ActionResumeRail, contract.ActionRegisterRail, contract.ActionSealSubmission,
	contract.ActionAssignBreak, contract.ActionNoteBreak, contract.ActionAcceptStatement, contract.ActionWithdrawStatement,
}

// OptionalApproval returns the kinds of action that need an approval under maker-checker only if operations.fourEyes lists them.
func OptionalApproval() []contract.ActionKind {
	return slices.Clone(optionalApproval)
}

// NeedsApproval reports whether an action of a kind waits for a second operator.
func (a *API) NeedsApproval(kind contract.ActionKind) bool {
	return a.needsApproval(kind, contract.ActionDetails{})
}

// needsApproval also covers an action of an optional kind that carries variables into a flow, or decides a pending operation.
func (a *API) needsApproval(kind contract.ActionKind, details contract.ActionDetails) bool {
	if kind == contract.ActionSignDay {
		return true
	}
	if len(a.fourEyes) == 0 {
		return false
	}
	if kind == contract.ActionApproveNewRows && !slices.Contains(a.fourEyes, kind) {
		kind = contract.ActionApproveBatch
	}
	if details.Pending {
		return true
	}
	setsVariables := len(details.Variables) > 0 || details.Attach != nil
	return setsVariables || slices.Contains(a.fourEyes, kind) || !slices.Contains(optionalApproval, kind)
}
