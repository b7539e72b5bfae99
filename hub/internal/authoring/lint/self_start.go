package lint

import (
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/flows/contract"
)

// outcomeVariables say how a step has ended. They cannot tell a started payment from the one that has started it.
var outcomeVariables = []string{"paymentOutcome", "startedPayment", contract.VarResponse}

// selfStarts finds the tasks by which the flow of a transfer starts another transfer, whatever its own payment is. That transfer runs the
// same flow.
func selfStarts(p *bpmn.Process, does effects) (found []string) {
	if !slices.ContainsFunc(p.Elements, does.transfers) {
		return nil
	}
	seen := map[*bpmn.Element]bool{}
	for open := slices.Clone(p.Root().Starts); len(open) > 0; open = open[1:] {
		e := open[0]
		if seen[e] || testsThePayment(e) {
			continue
		}
		seen[e], open = true, append(open, successors(e)...)
		if jobTypeOf(e) == contract.JobPaymentStart && mayRunTheFlowOfTransfers(e) {
			found = append(found, fmt.Sprintf("process %s: element %s: the payment that it starts runs this flow too, and would start "+
				"another: put a gateway before it that tests prepared.origin.parentId = null", p.ID, e.ID))
		}
	}
	return found
}

// testsThePayment reports whether a condition after an element reads more than outcomes.
func testsThePayment(e *bpmn.Element) bool {
	isNoOutcome := func(name string) bool { return !slices.Contains(outcomeVariables, name) }
	return slices.ContainsFunc(e.Outgoing, func(flow *bpmn.SequenceFlow) bool {
		return flow.Condition != nil && slices.ContainsFunc(flow.Condition.Variables(), isNoOutcome)
	})
}

// mayRunTheFlowOfTransfers is false for a start under a named grant, which runs the built-in flow, and for one to a fixed institution,
// which may be a rail.
func mayRunTheFlowOfTransfers(start *bpmn.Element) bool {
	return !slices.ContainsFunc(start.Inputs, func(input bpmn.Mapping) bool {
		target := strings.Join(input.Target, ".")
		isFixed := input.Source != nil && len(input.Source.Variables()) == 0
		return target == "request.grant" || target == "request.payee.fspId" && isFixed
	})
}
