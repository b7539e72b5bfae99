package lint

import (
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/authoring/moneytask"
)

var (
	// orderingJobs order a further payment, whose key is their request.name.
	orderingJobs = []string{contract.JobPaymentStart, contract.JobPaymentRepeat}
	// movingJobs send the operations of the flow's own payment, and so do the payingFlows.
	movingJobs = []string{
		string(contract.StepReserve), string(contract.StepDeliver), string(contract.StepTransfer), string(contract.StepBook),
	}
	payingFlows = []string{contract.PaymentBetweenAccounts, contract.PaymentPayout, contract.PaymentCollection, contract.PaymentIncoming}
	// addingJobs add a leg, whose key is their request.id.
	addingJobs = []string{string(contract.StepFee), string(contract.StepSplit)}
)

// effects report what an element does with money, itself or through the processes that it calls.
type effects struct {
	moves, mayOrder, transfers func(*bpmn.Element) bool
}

func effectsIn(all []*bpmn.Process) effects {
	return effects{
		moves:     runs(all, movingJobs, payingFlows),
		mayOrder:  runs(all, append([]string{contract.JobTransferStart}, orderingJobs...), nil),
		transfers: runs(all, []string{string(contract.StepTransfer)}, []string{contract.PaymentBetweenAccounts}),
	}
}

// loopWarnings finds the money tasks that a loop of a process repeats without a pause, or to no effect.
func loopWarnings(p *bpmn.Process, does effects) (found []string) {
	spins, repeats := onCycles(p, waits), onCycles(p, func(*bpmn.Element) bool { return false })
	for _, e := range p.Elements {
		warn := func(text string) { found = append(found, fmt.Sprintf("process %s: element %s: %s", p.ID, e.ID, text)) }
		jobType := jobTypeOf(e)
		orders, adds := slices.Contains(orderingJobs, jobType), slices.Contains(addingJobs, jobType)
		moves, mayOrder := does.moves(e), does.mayOrder(e)
		if !moves && !mayOrder && !adds {
			continue
		}
		if (moves || mayOrder) && spins[e.Index] {
			warn("a loop without a timer repeats it as fast as it fails: put a timer into the loop, and limit its rounds")
		}
		if !repeats[e.Index] && !inMultiInstance(e) {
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

// runs returns a test of whether an element is one of some jobs or calls one of some flows, itself or through any of all.
func runs(all []*bpmn.Process, jobTypes, flows []string) func(*bpmn.Element) bool {
	byID := map[string]*bpmn.Process{}
	for _, p := range all {
		byID[p.ID] = p
	}
	itself := func(e *bpmn.Element) bool {
		if e.Called == nil {
			return slices.Contains(jobTypes, jobTypeOf(e))
		}
		id := e.Called.ProcessID.Text()
		return byID[id] == nil && slices.Contains(flows, id)
	}
	having := moneytask.Having(all, func(id string) *bpmn.Process { return byID[id] }, itself)
	return func(e *bpmn.Element) bool {
		return itself(e) || e.Called != nil && having[byID[e.Called.ProcessID.Text()]]
	}
}

// waits reports whether a token passes an element only after a time, or after something has happened outside the flow.
func waits(e *bpmn.Element) bool {
	catches := e.Type == bpmn.IntermediateCatchEvent || e.AttachedTo != nil
	asks := e.Type == bpmn.ReceiveTask || e.Type == bpmn.UserTask || jobTypeOf(e) == contract.JobPaymentAsk
	return asks || catches && (e.Timer != nil || e.Message != nil || e.Signal != nil)
}

// onCycles reports for each element, by its index, whether a path leads back to it without passing one that stops it.
func onCycles(p *bpmn.Process, stops func(*bpmn.Element) bool) []bool {
	return p.OnCycles(func(e *bpmn.Element, visit func(*bpmn.Element)) {
		if stops(e) {
			return
		}
		if e.Loop != nil {
			visit(e.Loop.Inner)
		}
		for _, next := range successors(e) {
			visit(next)
		}
	})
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
