package jobs

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment/amscall"
)

// longestBackoff is the value of contract.VarRetryDelay, in seconds, once a flow has been retrying for five minutes.
const longestBackoff = 300

// lastingCodes are the rejections of a booking or release that do not pass with time, as a freeze or a lack of funds does.
var lastingCodes = []ams.Code{ams.CodeUnsupported, ams.CodeLimitExceeded, ams.CodeInvalidRequest, ams.CodeAccountClosed, ams.CodeOther}

// failing handles an operation that a running account system has not executed, and that its flow will send again. It reports the
// system's own code, and raises an incident once the flow has been retrying for five minutes. An outage raises none, because it needs
// no operator. failing returns nil for any other outcome.
func (m movement[In]) failing(
	ctx context.Context, systems Systems, job sdk.Job[movementInput[In]], outcome ams.Outcome[ams.Receipt],
) sdk.Outcome[resultAnswer] {
	var backoff int
	// After the incident the result goes to the flow, which then waits for its backoff or for an operator's decision.
	escalate := job.Attempt == 1 && json.Unmarshal(job.Variables.Backoff, &backoff) == nil && backoff >= longestBackoff
	var why string
	switch r, isRejected := outcome.Rejection(); {
	case isRejected && escalate && m.endsHold() && slices.Contains(lastingCodes, r.Code):
		why = rejected(sdk.Rejection{Code: string(r.Code), Message: r.Reason}).Reason
	case outcome.Kind() == ams.KindUnknown && ams.SystemCode(outcome.Err().Error()) != "" && (escalate || last(job.JobInfo)):
		tenant, key := m.of(job.Variables.Request)
		status, _ := askStatus(ctx, systems, contract.StatusRequest{Tenant: tenant, Operation: m.operation, Key: key})
		if status.Outcome != contract.None {
			return nil
		}
		why = amscall.WithCodeOf(outcome.Err().Error(), "the account system responded with an error, and has no trace of the operation")
	default:
		return nil
	}
	if escalate {
		return sdk.Escalated[resultAnswer](fmt.Errorf("the %s keeps failing: %s", m.operation, why))
	}
	return sdk.Done(resultAnswer{Result: contract.Result{Outcome: contract.None, Reason: why}})
}

func (m movement[In]) endsHold() bool {
	return m.operation == contract.OpBook || m.operation == contract.OpRelease
}
