package fieldlint

import (
	"slices"

	"github.com/payhub/payhub/connectors/sdk/schema"
	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/rules/hooks"
)

func jobTypeOf(e *bpmn.Element) string {
	if e.Task == nil || e.Task.Type == nil {
		return ""
	}
	return e.Task.Type.Text()
}

func namesGrant(e *bpmn.Element) bool {
	isGrant := func(m bpmn.Mapping) bool { return slices.Equal(m.Target, []string{contract.VarRequest, "grant"}) }
	return jobTypeOf(e) == contract.JobPaymentStart && slices.ContainsFunc(e.Inputs, isGrant)
}

// hasTasksOfHook reports whether a process with money tasks is a hook, because it reads its payment and cannot pay it.
func hasTasksOfHook(p *bpmn.Process) bool {
	mayPay := func(e *bpmn.Element) bool {
		return e.Called != nil || slices.Contains(contract.PaymentSteps(), contract.Step(jobTypeOf(e)))
	}
	needsPayment := func(e *bpmn.Element) bool {
		tasks := []string{contract.JobPaymentTally, contract.JobPaymentBalance, contract.JobPaymentAsk}
		return namesGrant(e) || slices.Contains(tasks, jobTypeOf(e))
	}
	return slices.ContainsFunc(p.Elements, needsPayment) && !slices.ContainsFunc(p.Elements, mayPay)
}

// forbiddenTasks finds the tasks that raise an incident in a hook.
func forbiddenTasks(p *bpmn.Process, hook string) (found []string) {
	for _, e := range p.Elements {
		switch jobType := jobTypeOf(e); {
		case hook != contract.HookCommitted && (namesGrant(e) || jobType == contract.JobPaymentBalance):
			found = append(found, located(p, e.ID, "only a committed hook may read a balance or name a grant")...)
		case hook == contract.HookNotification && jobType == contract.JobPaymentTally:
			found = append(found, located(p, e.ID, "a notification hook may not read a tally")...)
		}
	}
	return found
}

// noFees is an object without fields, whereas any other schema without properties allows every field.
var noFees = object(nil)

// withFees limits the fees of a hook's payment to those that it may read.
func withFees(s scope, call contract.HookCall) scope {
	if call.Hook == contract.HookNotification {
		return s
	}
	fees := variables{}
	for _, id := range call.FeeIDs {
		fees[id] = schema.For[int]()
	}
	shape := noFees
	if len(fees) > 0 {
		shape = object(fees)
	}
	s.known["payment"] = with(s.known["payment"], variables{hooks.FieldFees: shape})
	return s
}
