package executor_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
)

// drawer draws a flow as a careless author might: the usual steps with some missing, repeated or swapped, inside any construct.
type drawer struct {
	*rand.Rand
	ids    int
	called []string // the models of called processes
	// exchanges is true if the payee's account is in another currency.
	exchanges bool
	// verdict is the result of the hooks; empty if none is bound.
	verdict contract.Outcome
}

// fragment is some flow nodes with one way in and one way out.
type fragment struct{ xml, in, out string }

func (d *drawer) id(kind string) string {
	d.ids++
	return fmt.Sprint(kind, d.ids)
}

func (d *drawer) chance(percent int) bool { return d.IntN(100) < percent }

func (d *drawer) link(from, to string) string {
	return fmt.Sprintf(`<sequenceFlow id=%q sourceRef=%q targetRef=%q/>`, d.id("f"), from, to)
}

func (d *drawer) node(kind, attributes, body string) fragment {
	id := d.id(kind)
	return fragment{fmt.Sprintf(`<%s id=%q %s>%s</%s>`, kind, id, attributes, body, kind), id, id}
}

func (d *drawer) sequence(parts ...fragment) fragment {
	whole := parts[0]
	for _, next := range parts[1:] {
		whole = fragment{whole.xml + next.xml + d.link(whole.out, next.in), whole.in, next.out}
	}
	return whole
}

var requests = map[contract.Step][]string{
	contract.StepFee: {
		`{amount: number(amount.amount) * 0.015, account: "fees"}`,
		`{amount: 0.3, bearer: "PAYEE", account: "fees", id: "second"}`,
		`{amount: 0.7, account: "fees", tenant: "blue"}`,
	},
	contract.StepSplit: {
		`{amount: 2, party: {partyIdType: "MSISDN", partyIdentifier: "partner"}}`,
		`{amount: 1, account: "agent", tenant: "green", id: "agent" + string(if loopCounter = null then 0 else loopCounter)}`,
		`{amount: 500, account: "agent"}`,
	},
	contract.StepExchange: {`{amount: 1300.456, currency: "KES", sourceAccount: "position", targetAccount: "kesposition"}`},
}

func (d *drawer) task(step contract.Step, attributes string) fragment {
	mapping := ""
	choices := requests[step]
	if step == contract.StepHooks {
		choices = []string{fmt.Sprintf(`{outcome: %q}`, d.verdict)}
	}
	if choices != nil {
		mapping = fmt.Sprintf(`<z:ioMapping><z:input source='=%s' target="request"/></z:ioMapping>`, choices[d.IntN(len(choices))])
	}
	return d.node("serviceTask", attributes,
		fmt.Sprintf(`<extensionElements><z:taskDefinition type=%q/>%s</extensionElements>`, step, mapping))
}

func (d *drawer) anyStep() contract.Step {
	steps := slices.DeleteFunc(contract.PaymentSteps(), func(s contract.Step) bool { return s == contract.StepHooks })
	return steps[d.IntN(len(steps))]
}

func (d *drawer) steps() []contract.Step {
	steps := []contract.Step{contract.StepPrepare, contract.StepReserve, contract.StepDeliver, contract.StepBook}
	if d.chance(20) {
		steps = []contract.Step{contract.StepPrepare, contract.StepTransfer}
	}
	if d.verdict != "" {
		steps = slices.Insert(steps, 1, contract.StepHooks)
		if d.chance(40) {
			steps = slices.Insert(steps, 2, contract.StepSplit)
		}
	}
	for _, edit := range []contract.Step{contract.StepFee, contract.StepSplit} {
		if d.chance(30) {
			steps = slices.Insert(steps, d.IntN(2), edit)
		}
	}
	if d.exchanges {
		steps = slices.Insert(steps, 0, contract.StepExchange)
	}
	for d.chance(40) {
		i, j := d.IntN(len(steps)), d.IntN(len(steps))
		switch mistake := d.IntN(4); {
		case mistake == 0 && len(steps) > 1:
			steps = slices.Delete(steps, i, i+1)
		case mistake == 1:
			steps[i], steps[j] = steps[j], steps[i]
		case mistake == 2:
			steps = slices.Insert(steps, i, steps[j])
		default:
			steps = slices.Insert(steps, i+1, d.anyStep())
		}
	}
	return steps
}

func (d *drawer) timer() string {
	return fmt.Sprintf(`<timerEventDefinition><timeDuration>PT%dS</timeDuration></timerEventDefinition>`, []int{1, 5, 20, 120}[d.IntN(4)])
}

// block draws some steps in order, at any depth of constructs.
func (d *drawer) block(steps []contract.Step, depth int) fragment {
	if depth > 0 && d.chance(25) {
		return d.construct(steps, depth-1)
	}
	if len(steps) == 1 {
		return d.withBoundaries(d.task(steps[0], ""))
	}
	cut := 1 + d.IntN(len(steps)-1)
	return d.sequence(d.block(steps[:cut], depth), d.block(steps[cut:], depth))
}

func (d *drawer) construct(steps []contract.Step, depth int) fragment {
	switch d.IntN(7) {
	case 0: // a parallel branch with the same steps or any other
		other := steps
		if d.chance(50) {
			other = []contract.Step{d.anyStep()}
		}
		fork, join := d.node("parallelGateway", "", ""), d.node("parallelGateway", "", "")
		main, branch := d.sequence(fork, d.block(steps, depth), join), d.block(other, depth)
		main.xml += branch.xml + d.link(fork.out, branch.in) + d.link(branch.out, join.in)
		return main
	case 1:
		loop := fmt.Sprintf(`<multiInstanceLoopCharacteristics isSequential="%t"><extensionElements>`+
			`<z:loopCharacteristics inputCollection="=[1, 2]"/></extensionElements></multiInstanceLoopCharacteristics>`, d.chance(50))
		return d.withBoundaries(d.node("subProcess", "", loop+d.scope(d.block(steps, depth))))
	case 2:
		id := d.id("called")
		model := d.model(id, d.scope(d.block(steps, depth)))
		d.called = append(d.called, model)
		called := fmt.Sprintf(`<extensionElements><z:calledElement processId=%q/></extensionElements>`, id)
		return d.withBoundaries(d.node("callActivity", "", called))
	case 3:
		return d.loop(d.block(steps, depth))
	case 4:
		return d.sequence(d.node("intermediateCatchEvent", "", d.timer()), d.block(steps, depth))
	case 5:
		return d.compensated(d.node("subProcess", "", d.scope(d.block(steps, depth))))
	}
	return d.withBoundaries(d.node("subProcess", "", d.scope(d.block(steps, depth))))
}

// loop runs a fragment twice, by a sequence flow that leads back.
func (d *drawer) loop(body fragment) fragment {
	counter := d.id("round")
	count := d.node("scriptTask", "", fmt.Sprintf(
		`<extensionElements><z:script expression="=if %s = null then 1 else %[1]s + 1" resultVariable=%[1]q/></extensionElements>`, counter))
	exit, onwards := d.node("task", "", ""), d.id("f")
	gateway := d.node("exclusiveGateway", fmt.Sprintf("default=%q", onwards), "")
	whole := d.sequence(d.node("exclusiveGateway", "", ""), body, count, gateway)
	whole.xml += exit.xml + fmt.Sprintf(`<sequenceFlow id=%q sourceRef=%q targetRef=%q/>`, onwards, gateway.out, exit.in)
	whole.xml += fmt.Sprintf(`<sequenceFlow id=%q sourceRef=%q targetRef=%q><conditionExpression>=%s = 1</conditionExpression></sequenceFlow>`,
		d.id("f"), gateway.out, whole.in, counter)
	whole.out = exit.out
	return whole
}

// compensated runs an activity, and then its compensation by a release.
func (d *drawer) compensated(activity fragment) fragment {
	boundary := d.node("boundaryEvent", fmt.Sprintf("attachedToRef=%q", activity.in), "<compensateEventDefinition/>")
	handler := d.task(contract.StepRelease, `isForCompensation="true"`)
	activity.xml += boundary.xml + handler.xml
	activity.xml += fmt.Sprintf(`<association id=%q associationDirection="One" sourceRef=%q targetRef=%q/>`,
		d.id("a"), boundary.out, handler.in)
	return d.sequence(activity, d.node("intermediateThrowEvent", "", "<compensateEventDefinition/>"))
}

// withBoundaries may give an activity a timer and an error event. Their paths run another step or none, and go on as if all were well.
func (d *drawer) withBoundaries(activity fragment) fragment {
	merge := d.node("exclusiveGateway", "", "")
	whole := d.sequence(activity, merge)
	for _, event := range []string{d.timer(), "<errorEventDefinition/>"} {
		if !d.chance(15) {
			continue
		}
		interrupts := !strings.HasPrefix(event, "<timer") || d.chance(70)
		path := d.node("boundaryEvent", fmt.Sprintf(`attachedToRef=%q cancelActivity="%t"`, activity.in, interrupts), event)
		if d.chance(60) {
			path = d.sequence(path, d.task([]contract.Step{contract.StepRelease, contract.StepDeliver, d.anyStep()}[d.IntN(3)], ""))
		}
		whole.xml += path.xml + d.link(path.out, merge.in)
	}
	return whole
}

func (d *drawer) scope(body fragment) string {
	return d.sequence(d.node("startEvent", "", ""), body, d.node("endEvent", "", "")).xml
}

func (d *drawer) model(id, body string) string {
	return fmt.Sprintf(`<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:z="http://camunda.org/schema/zeebe/1.0" `+
		`id="d" targetNamespace="t"><process id=%q isExecutable="true">%s</process></definitions>`, id, body)
}

// flow draws the process "own", and returns its model and those that it calls.
func (d *drawer) flow() []string {
	body := d.scope(d.block(d.steps(), 3))
	if d.chance(80) {
		handler := d.sequence(d.node("startEvent", "", "<errorEventDefinition/>"), d.node("endEvent", "", ""))
		body += d.node("subProcess", `triggeredByEvent="true"`, handler.xml).xml
	}
	return append(d.called, d.model("own", body))
}
