package lint

import (
	"fmt"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
)

// shape is a kind of model whose size grows with n.
type shape struct {
	name  string
	n     int
	model func(n int) sdk.Resource
}

// BenchmarkGrowth reports how many times as much CPU a model takes that is ten times as large. Linear is 10.
func BenchmarkGrowth(b *testing.B) {
	for _, s := range shapes() {
		b.Run(s.name, func(b *testing.B) {
			smallModel, largeModel := s.model(s.n), s.model(10*s.n)
			lintCPU(b, smallModel, 1) // fills the caches
			var small, large time.Duration
			for b.Loop() {
				small += lintCPU(b, smallModel, 10)
				large += lintCPU(b, largeModel, 1)
			}
			b.ReportMetric(float64(large)/float64(small), "times")
			b.ReportMetric(float64(large)/float64(b.N), "ns/op")
		})
	}
}

// lintCPU returns the mean CPU time of some runs.
func lintCPU(b *testing.B, model sdk.Resource, runs int) time.Duration {
	cpu := func() time.Duration {
		var usage syscall.Rusage
		if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
			b.Fatal(err)
		}
		return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
	}
	runtime.GC()
	began := cpu()
	for range runs {
		if problem := All(b.Context(), []sdk.Resource{model}, "", time.Time{})[0].Error; problem != "" {
			b.Fatal(problem)
		}
	}
	return (cpu() - began) / time.Duration(runs)
}

// repeat joins n copies of a text. In each, # stands for its number and ^ for the next.
func repeat(n int, text string) string {
	var all strings.Builder
	for i := range n {
		all.WriteString(strings.NewReplacer("#", strconv.Itoa(i), "^", strconv.Itoa(i+1)).Replace(text))
	}
	return all.String()
}

func flow(from, to string) string {
	return fmt.Sprintf(`<sequenceFlow id="%s_%s" sourceRef="%[1]s" targetRef="%[2]s"/>`, from, to)
}

func job(id, jobType, mappings string) string {
	return fmt.Sprintf(`<serviceTask id="%s"><extensionElements><z:taskDefinition type="%s"/><z:ioMapping>%s</z:ioMapping>`+
		`</extensionElements></serviceTask>`, id, jobType, mappings)
}

func process(id, elements string) string {
	return `<process id="` + id + `" isExecutable="true">` + elements + `</process>`
}

func definitions(processes string) sdk.Resource {
	return sdk.Resource{Name: "p.bpmn", Content: []byte(`<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" ` +
		`xmlns:z="http://camunda.org/schema/zeebe/1.0" targetNamespace="t">` + processes + `</definitions>`)}
}

// chainOf puts n copies of a link in a row. A link begins and ends at its element e#.
func chainOf(n int, link string) string {
	return `<startEvent id="s"/>` + flow("s", "e0") + repeat(n, link+flow("e#", "e^")) + fmt.Sprintf(`<endEvent id="e%d"/>`, n)
}

func chain(link string) func(int) sdk.Resource {
	return func(n int) sdk.Resource { return definitions(process("p", chainOf(n, link))) }
}

// wide puts n copies of a branch between the gateways fork and join, after a first task.
func wide(first, gateway, branch string) func(int) sdk.Resource {
	return func(n int) sdk.Resource {
		return definitions(process("p", `<startEvent id="s"/>`+flow("s", "first")+job("first", first, "")+flow("first", "fork")+
			fmt.Sprintf(`<%s id="fork"/><%[1]s id="join"/>`, gateway)+repeat(n, branch)+
			flow("join", "last")+job("last", "payhub.payment.transfer", "")))
	}
}

const (
	setsVariable = `<z:input source="=v# + number(amount.amount)" target="in#"/><z:output source="=in#" target="v^"/>`
	startsOne    = `<z:input source="n#" target="request.name"/><z:input source="g" target="request.grant"/>`
	forEachRow   = `<multiInstanceLoopCharacteristics><extensionElements><z:loopCharacteristics inputCollection="=rows"/>` +
		`</extensionElements></multiInstanceLoopCharacteristics>`
)

func shapes() []shape {
	conditional := strings.Replace(flow("fork", "e#"), "/>", `><conditionExpression>=kind = #</conditionExpression></sequenceFlow>`, 1)
	catchEvent := `<boundaryEvent id="b#" attachedToRef="e#"><errorEventDefinition/></boundaryEvent>` + flow("b#", "e0")
	timeout := `<subProcess id="t#" triggeredByEvent="true"><startEvent id="ts#"><timerEventDefinition><timeDuration>P1D</timeDuration>` +
		`</timerEventDefinition></startEvent></subProcess>`
	return []shape{
		{"chain of tasks", 200, chain(job("e#", "work", ""))},
		{"chain of variables", 200, chain(job("e#", "work", setsVariable))},
		{"chain of fees", 200, chain(job("e#", "payhub.payment.fee", `<z:input source="=1" target="request.amount"/>`))},
		{"chain of starts", 200, chain(job("e#", "payhub.payment.start", startsOne))},
		{"chain of retries", 200, chain(job("e#", "payhub.payment.start", startsOne) + catchEvent)},
		{"chain of REST tasks", 200, chain(job("e#", "io.camunda:http-json:1", setsVariable))},
		{"chain of holds", 200, chain(job("e#", "ams.hold", "") + flow("e#", "x#") + `<endEvent id="x#"/>`)},
		{"chain of event sub-processes", 200, chain(job("e#", "payhub.payment.reserve", "") + timeout)},
		{"chain of compensated loops", 200, compensatedLoops},
		{"wide exclusive gateway", 200, wide("work", "exclusiveGateway", conditional+job("e#", "work", "")+flow("e#", "join"))},
		{"wide parallel gateway", 200, wide("work", "parallelGateway", flow("fork", "e#")+job("e#", "work", "")+flow("e#", "join"))},
		{"wide gateway after a hold", 200, wide("ams.hold", "exclusiveGateway", conditional+`<endEvent id="e#"/>`)},
		{"nested sub-processes", 19, nested},
		{"variables of a sub-process", 200, localVariables},
		{"calls of one process", 200, callsOfOneProcess},
		{"chain of processes", 100, chainOfProcesses},
		{"decision table", 200, decisionTable},
	}
}

// nested has as many levels as a model may have, at n = 190.
func nested(n int) sdk.Resource {
	level := `<startEvent id="s#"/>` + flow("s#", "a#") + job("a#", "work", setsVariable) + flow("a#", "b#") +
		job("b#", "payhub.payment.start", startsOne) + flow("b#", "sub#") + `<subProcess id="sub#">`
	return definitions(process("p", repeat(n, level)+`<startEvent id="s"/>`+repeat(n, `</subProcess>`)))
}

func localVariables(n int) sdk.Resource {
	return definitions(process("p", `<startEvent id="first"/>`+flow("first", "sub")+`<subProcess id="sub"><extensionElements><z:ioMapping>`+
		repeat(n, `<z:input source="=payment.id" target="v^"/>`)+`</z:ioMapping></extensionElements>`+forEachRow+
		chainOf(n, job("e#", "work", setsVariable))+`</subProcess>`))
}

func compensatedLoops(n int) sdk.Resource {
	link := strings.Replace(job("e#", "work", ""), "</serviceTask>", forEachRow+"</serviceTask>", 1) +
		`<boundaryEvent id="b#" attachedToRef="e#"><compensateEventDefinition/></boundaryEvent>` +
		`<task id="undo#" isForCompensation="true"/><association id="a#" sourceRef="b#" targetRef="undo#"/>`
	return definitions(process("p", chainOf(n, link)+`<endEvent id="compensate"><compensateEventDefinition/></endEvent>`))
}

func callsOfOneProcess(n int) sdk.Resource {
	calls := chainOf(n, strings.Replace(call("other"), `id="e"`, `id="e#"`, 1))
	tasks := `<startEvent id="start"/>` + flow("start", "t0") + repeat(n, job("t#", "payhub.payment.reserve", "")+flow("t#", "t^"))
	return definitions(process("p", calls) + process("other", tasks+fmt.Sprintf(`<endEvent id="t%d"/>`, n)))
}

func chainOfProcesses(n int) sdk.Resource {
	link := process("p#", `<startEvent id="s#"/>`+flow("s#", "e#")+strings.Replace(call("p^"), `id="e"`, `id="e#"`, 1))
	return definitions(repeat(n, link) + process("p"+strconv.Itoa(n), `<startEvent id="s"/>`+job("pay", "payhub.payment.transfer", "")))
}

func decisionTable(n int) sdk.Resource {
	rule := `<rule id="r#"><inputEntry><text>&lt; #</text></inputEntry><outputEntry><text>#</text></outputEntry></rule>`
	return sdk.Resource{Name: "d.dmn", Content: []byte(`<definitions xmlns="https://www.omg.org/spec/DMN/20191111/MODEL/" id="d" name="D" ` +
		`namespace="t"><decision id="fees" name="Fees"><decisionTable hitPolicy="FIRST"><input><inputExpression><text>` +
		`number(payment.amount.amount)</text></inputExpression></input><output name="fee"/>` + repeat(n, rule) +
		`</decisionTable></decision></definitions>`)}
}
