package executor

import (
	"fmt"
	"strconv"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// Malformed returns the incident of a task whose request is a mistake of its model. A boundary event would let the flow go on as if a
// rule had refused the task. It returns nil for any other rejection, and once staff have set [contract.VarFailJob] to the job's key.
func Malformed[Out any](job sdk.JobInfo, failJob string, r *payment.Rejection) sdk.Outcome[Out] {
	if r == nil || !r.Malformed || failJob == strconv.FormatInt(job.Key, 10) {
		return nil
	}
	return sdk.Fatal[Out](fmt.Errorf(`%s. %s {%q: "%d"}`, r.Reason, contract.FailJobHint, contract.VarFailJob, job.Key))
}
