package lint

import (
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/flows/contract"
)

var (
	// orderingJobs order a further payment, whose key is their request.name.
	orderingJobs = []string{contract.JobPaymentStart, contract.JobPaymentRepeat}
	// movingJobs send the operations of the flow's own payment, and so do the payingFlows.
	movingJobs  = []string{string(contract.StepReserve), string(contract.StepDeliver), string(contract.StepTransfer), string(contract.StepBook)}
	payingFlows = []string{contract.PaymentBetweenAccounts, contract.PaymentPayout, contract.PaymentCollection, contract.PaymentIncoming}
	// addingJobs add a leg, whose key is their request.id.
	addingJobs = []string{string(contract.StepFee), string(contract.StepSplit)}
)

// loopWarnings finds the money tasks that a loop of a process repeats without a pause, or to no effect. all are the processes that it
// may call.
func loopWarnings(p *bpmn.Process, all []*bpmn.Process) (found []string) {
	for _, e := range p.Elements {
		warn := func(text string) { found = append(found, fmt.Sprintf("process %s: element %s: %s", p.ID, e.ID, text)) }
		jobType := jobTypeOf(e)
		orders, adds := slices.Contains(orderingJobs, jobType), slices.Contains(addingJobs, jobType)
		moves := runs(e, all, movingJobs, payingFlows, map[*bpmn.Process]bool{})
		mayOrder := runs(e, all, append([]string{contract.JobTransferStart}, orderingJobs...), nil, map[*bpmn.Process]bool{})
		if !moves && !mayOrder && !adds {
			continue
		}
		if (moves || mayOrder) && reachesItself(e, waits) {
			warn("a loop without a timer repeats it as fast as it fails: put a timer into the loop, and limit its rounds")
		}
		if !reachesItself(e, func(*bpmn.Element) bool { return false }) && !inMultiInstance(e) {
			continue
		}
		switch {
		case orders && isConstant(e, "name"):
			warn("its request.name is constant, so every round of the loop finds the first payment and pays nothing: put the round into the name")
		case adds && isConstant(e, "id"):
			warn("its request.id is constant, so the loop repeats it to no effect: put the round into the id")
		case moves:
			warn("the loop repeats it to no effect, because a payment is tried only once: use " +
				contract.JobPaymentRepeat + " for a collection, or " + contract.JobPaymentStart)
		}
	}
	return found
}

// runs reports whether an element is one of some jobs or calls one of some flows, itself or through the processes that it calls.
func runs(e *bpmn.Element, all []*bpmn.Process, jobTypes, flows []string, seen map[*bpmn.Process]bool) bool {
	if e.Called == nil {
		return slices.Contains(jobTypes, jobTypeOf(e))
	}
	id := e.Called.ProcessID.Text()
	i := slices.IndexFunc(all, func(p *bpmn.Process) bool { return p.ID == id })
	if i < 0 || seen[all[i]] {
		return slices.Contains(flows, id)
	}
	seen[all[i]] = true
	return slices.ContainsFunc(all[i].Elements, func(inner *bpmn.Element) bool { return runs(inner, all, jobTypes, flows, seen) })
}

// waits reports whether a token passes an element only after a time, or after something has happened outside the flow.
func waits(e *bpmn.Element) bool {
	catches := e.Type == bpmn.IntermediateCatchEvent || e.AttachedTo != nil
	asks := e.Type == bpmn.ReceiveTask || e.Type == bpmn.UserTask || jobTypeOf(e) == contract.JobPaymentAsk
	return asks || catches && (e.Timer != nil || e.Message != nil || e.Signal != nil)
}

// reachesItself reports whether a path leads from an element back to it, without passing one that stops it.
func reachesItself(from *bpmn.Element, stops func(*bpmn.Element) bool) bool {
	seen := map[*bpmn.Element]bool{}
	for open := successors(from); len(open) > 0; open = open[1:] {
		e := open[0]
		if e == from || e == from.Parent && e.Loop != nil {
			return true
		}
		if !seen[e] && !stops(e) {
			seen[e], open = true, append(open, successors(e)...)
		}
	}
	return false
}

// successors returns the elements that a token can enter next, whatever the conditions are.
func successors(e *bpmn.Element) (next []*bpmn.Element) {
	for scope := e; scope != nil; scope = scope.Parent {
		for _, boundary := range scope.Boundary {
			// An error can leave every scope around it, but another event of a scope does not follow from this element.
			if scope == e && boundary.Event != bpmn.EventCompensation || boundary.Event == bpmn.EventError {
				next = append(next, boundary)
			}
		}
	}
	switch {
	case e.Link != nil:
		return append(next, e.Link)
	case len(e.Starts) > 0:
		return append(next, e.Starts...)
	}
	for len(e.Outgoing) == 0 && e.Parent != nil {
		e = e.Parent
	}
	for _, flow := range e.Outgoing {
		next = append(next, flow.Target)
	}
	return next
}

func inMultiInstance(e *bpmn.Element) bool {
	return e.Parent != nil && (e.Parent.Loop != nil || inMultiInstance(e.Parent))
}

// isConstant reports whether a field of a task's request is the same in every round.
func isConstant(e *bpmn.Element, field string) bool {
	return !slices.ContainsFunc(e.Inputs, func(input bpmn.Mapping) bool {
		target := strings.Join(input.Target, ".")
		setsField := target == contract.VarRequest || target == contract.VarRequest+"."+field
		return setsField && input.Source != nil && len(input.Source.Variables()) > 0
	})
}
