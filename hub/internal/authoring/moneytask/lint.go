package moneytask

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// Lint returns the warnings about the money tasks of some processes, by process. A process that another one calls is checked as a part
// of its caller, which may have reserved the money or may catch the errors.
func Lint(processes []*bpmn.Process) map[*bpmn.Process][]string {
	called := map[string]bool{contract.PaymentChecks: true}
	for _, p := range processes {
		for _, e := range p.Elements {
			if calledID(e) != p.ID {
				called[calledID(e)] = true
			}
		}
	}
	find := FinderOf(processes)
	isFlow := Having(processes, find, isMoneyTask)
	found := map[*bpmn.Process][]string{}
	for _, p := range processes {
		var w warnings
		for _, e := range p.Elements {
			if isMoneyTask(e) {
				w.checkTask(e)
				w.checkStartTarget(e)
			}
		}
		w.checkStartNames(p)
		if called[p.ID] {
			w.checkCalled(p)
		}
		if !called[p.ID] && isFlow[p] {
			m := newModel(p, find)
			w.checkElements(m)
			w.checkOrder(m)
			w.checkIDs(m)
			w.checkHooks(m)
			w.checkOutcome(m)
		}
		found[p] = w
	}
	return found
}

// FinderOf finds some processes, and otherwise the built-in ones.
func FinderOf(processes []*bpmn.Process) Finder {
	known := map[string]*bpmn.Process{}
	for _, p := range processes {
		known[p.ID] = p
	}
	return func(id string) *bpmn.Process {
		if known[id] == nil {
			known[id] = builtIn(id)
		}
		return known[id]
	}
}

func builtIn(id string) *bpmn.Process {
	flow, ok := flows.Find(id)
	if !ok {
		return nil
	}
	read, err := bpmn.Read(flow.File, flow.BPMN())
	if err != nil {
		return nil
	}
	return read.Processes[0]
}

type warnings []string

func (w *warnings) add(e *bpmn.Element, format string, args ...any) {
	where := "process " + processOf(e).ID
	if e.Parent != nil {
		where += ": element " + e.ID
	}
	*w = append(*w, where+": "+fmt.Sprintf(format, args...))
}

func processOf(e *bpmn.Element) *bpmn.Element {
	for e.Parent != nil {
		e = e.Parent
	}
	return e
}

// knownTasks saves building every task's schema for each element.
var knownTasks = sync.OnceValue(tasks)

// checkTask checks what one money task shows by itself.
func (w *warnings) checkTask(e *bpmn.Element) {
	all, step := knownTasks(), StepOf(e)
	i := slices.IndexFunc(all, func(t task) bool { return t.step == step })
	if i < 0 {
		w.add(e, "there is no money task %q, so the payment waits here: see docs/reference/money-tasks.md", step)
		return
	}
	maySettle := processOf(e).ID == contract.PaymentSettlement || processOf(e).ID == flows.PaymentRecord
	if step == contract.StepSettle && !maySettle {
		w.add(e, "only %s may use %s: end this flow instead, and the hub settles the payment", contract.PaymentSettlement, step)
	}
	for _, header := range e.Task.Headers {
		if IsResultHeader(header.Key) {
			w.add(e, "the header %s would replace the result that the hub records for a money task: remove it", header.Key)
		}
	}
	if step != contract.StepHooks {
		w.checkRequest(e, all[i])
	}
}

func (w *warnings) checkRequest(e *bpmn.Element, t task) {
	var mapped []string // paths below request; empty for the whole
	for _, input := range e.Inputs {
		if input.Target[0] == contract.VarRequest {
			mapped = append(mapped, strings.Join(input.Target[1:], "."))
		}
	}
	if t.request == nil && len(mapped) > 0 {
		w.add(e, "%s ignores its input request, because the legs have the accounts and amounts: remove the mapping", t.step)
	}
	if t.request == nil || slices.Contains(mapped, "") {
		return
	}
	for _, name := range t.required {
		object, _, _ := strings.Cut(name, ".")
		if !slices.Contains(mapped, name) && !slices.Contains(mapped, object) {
			w.add(e, "%s needs an input mapping to request.%s", t.step, name)
		}
	}
	for _, name := range mapped {
		if !slices.ContainsFunc(t.fields(), func(f field) bool { return f.name == name || strings.HasPrefix(f.name, name+".") }) {
			w.add(e, "%s has no input request.%s, and rejects a request with it", t.step, name)
		}
	}
}

// checkElements checks each element of a payment's flow in its context.
func (w *warnings) checkElements(m *model) {
	forbidden, uncaught := payment.Rules().Steps.Forbidden, m.uncaught()
	for _, e := range m.elements {
		step := StepOf(e)
		if slices.Contains(forbidden, string(step)) {
			w.add(e, "%s would move money outside the legs, so it raises an incident in a flow with money tasks: use a money task", step)
		}
		// A tally throws no error. A process that asks and cannot pay is a hook, whose errors the flow payment-checks catches.
		isCaught := step == contract.JobPaymentAsk && len(m.with(contract.PaymentSteps()...)) == 0 && !m.callsUnknown()
		mayThrow := isMoneyTask(e) && step != contract.StepSettle && step != contract.JobPaymentTally && !isCaught
		if mayThrow && uncaught[e] {
			w.add(e, "a rejection of %s can become an incident: catch it with an error event that has no code", step)
		}
	}
}

// checkOrder finds the steps that the hub would not admit where they stand.
func (w *warnings) checkOrder(m *model) {
	unreserved := m.without(contract.StepReserve, contract.StepTransfer)
	for _, e := range m.with(contract.StepDeliver) {
		if unreserved[e] && !slices.Contains(e.Task.Headers, bpmn.Header{Key: HeaderReceived, Value: "true"}) {
			w.add(e, "it can be reached without %s, and is then not admitted: reserve first, "+
				"or set the header %s to true in a flow for incoming payments", contract.StepReserve, HeaderReceived)
		}
	}
	undelivered := m.without(contract.StepDeliver, contract.StepTransfer)
	for _, e := range m.with(contract.StepBook) {
		if undelivered[e] {
			w.add(e, "it can be reached without %s, and is then not admitted: to pay through a system of your own, connect it as a rail",
				contract.StepDeliver)
		}
	}
	fixed := m.after(contract.StepReserve, contract.StepDeliver, contract.StepTransfer)
	for _, e := range m.with(contract.StepFee, contract.StepSplit, contract.StepExchange) {
		if fixed[e] {
			w.add(e, "the legs are fixed once money moves: put this task before %s", contract.StepReserve)
		}
	}
}

// checkIDs finds a fee or a split that gets the same default id as one before it.
func (w *warnings) checkIDs(m *model) {
	for _, step := range []contract.Step{contract.StepFee, contract.StepSplit} {
		s := m.newSearch(nil)
		for _, first := range slices.DeleteFunc(m.with(step), mayGiveID) {
			before := len(s.order)
			s.leave(first)
			for _, e := range s.order[before:] {
				if e != first && StepOf(e) == step && !mayGiveID(e) {
					w.add(e, "its leg has the same id as that of %s, so it is rejected: give each its own request.id", first.ID)
				}
			}
		}
	}
}

// checkStartNames finds a start with the same literal name as another one of its process.
func (w *warnings) checkStartNames(p *bpmn.Process) {
	first := map[string]*bpmn.Element{}
	for _, e := range p.Elements {
		name := startLiteral(e, "name")
		if name == "" {
			continue
		}
		if earlier := first[name]; earlier != nil {
			w.add(e, "its request.name %q is also that of %s, so both mean one payment, and other terms raise an incident: "+
				"give each payment its own name", name, earlier.ID)
			continue
		}
		first[name] = e
	}
}

func mayGiveID(e *bpmn.Element) bool {
	for _, input := range e.Inputs {
		if target := strings.Join(input.Target, "."); target == contract.VarRequest || target == contract.VarRequest+".id" {
			return true
		}
	}
	return false
}

// checkOutcome finds a payment that is started after a call of a built-in payment flow, which ends in the same way after a rejection.
func (w *warnings) checkOutcome(m *model) {
	payingFlows := []string{contract.PaymentBetweenAccounts, contract.PaymentPayout, contract.PaymentCollection, contract.PaymentIncoming}
	if slices.ContainsFunc(m.elements, testsOutcome) {
		return
	}
	s := m.newSearch(nil)
	for _, e := range m.elements {
		if slices.Contains(payingFlows, calledID(e)) {
			s.leave(e)
		}
	}
	for _, e := range m.with(contract.JobTransferStart) {
		if s.entered[e] {
			w.add(e, "it pays even if the called flow's payment has failed: test %s first", contract.VarPaymentOutcome)
		}
	}
	for _, e := range m.with(contract.JobPaymentStart) {
		if s.entered[e] {
			w.add(e, "it is not admitted if the called flow's payment has failed: test %s first", contract.VarPaymentOutcome)
		}
	}
}

func testsOutcome(e *bpmn.Element) bool {
	return slices.ContainsFunc(e.Outgoing, func(flow *bpmn.SequenceFlow) bool {
		return flow.Condition != nil && slices.Contains(flow.Condition.Variables(), contract.VarPaymentOutcome)
	})
}

func (w *warnings) checkHooks(m *model) {
	if m.root.ID == contract.PaymentRailReturn { // its money has already moved, so no hook is required
		return
	}
	moves := len(m.with(contract.StepReserve, contract.StepDeliver, contract.StepTransfer)) > 0
	if moves && !m.callsUnknown() && len(m.with(contract.StepHooks)) == 0 {
		w.add(m.root, "hint: it never calls %s, so a payment with a screening or fees hook is rejected", contract.PaymentChecks)
	}
}
