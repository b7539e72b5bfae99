package jobs

import (
	"encoding/json"

	"github.com/payhub/payhub/flows/contract"
)

// movementInput is the request of a job, with what its flow knows about the payment's hooks and earlier attempts.
type movementInput[In any] struct {
	Request In              `json:"request" required:"handler"`
	Hooks   json.RawMessage `json:"paymentHooks,omitempty"`
	Run     json.RawMessage `json:"hookRun,omitempty"`
	Backoff json.RawMessage `json:"retryDelay,omitempty"`
	Journal json.RawMessage `json:"payhubJournal,omitempty"`
}

// hooksSkipped is the reason for rejecting a hold or credit that comes before the payment's hooks have allowed it. A copy of a
// built-in flow from an earlier release has the same process id, but no hooks.
const hooksSkipped = "the flow did not run the payment's hooks: export the built-in flow again, or call payment-hooks from it"

// skipsHooks reports whether an operation would begin to move the money of a payment that has not passed its hooks.
func (in movementInput[In]) skipsHooks(op contract.Operation) bool {
	if op != contract.OpHold && op != contract.OpCredit || in.Hooks == nil || string(in.Hooks) == "null" {
		return false
	}
	var run contract.Result
	return json.Unmarshal(in.Run, &run) != nil || run.Outcome != contract.Done
}
