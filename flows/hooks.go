package flows

import (
	"embed"

	"github.com/payhub/payhub/flows/contract"
)

//go:embed hooks/*.bpmn
var hookFiles embed.FS

// hookFlows run the hooks that tenants bind.
func hookFlows() []Flow {
	return []Flow{
		{ProcessID: contract.PaymentHooks, File: "hooks/payment-hooks.bpmn", files: &hookFiles, Summary: "runs the screening and fee hooks of a payment"},
		{ProcessID: contract.FeeCredit, File: "hooks/fee-credit.bpmn", files: &hookFiles, Summary: "credits the fee of a hook to the fee account"},
		{ProcessID: contract.PaymentNotification, File: "hooks/payment-notification.bpmn", files: &hookFiles, Summary: "starts a notification hook with the outcome of a payment"},
	}
}
