package moneytask

import (
	"fmt"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/internal/testkit/phee/retiredflows"
)

const (
	catchAll = `<subProcess id="handler" triggeredByEvent="true"><startEvent id="caught"><errorEventDefinition/></startEvent></subProcess>`
	checks   = `<callActivity id="checks"><extensionElements><z:calledElement processId="payment-checks"/></extensionElements></callActivity>`
)

// step is a money task whose id is the name of its step.
func step(name string, extensions ...string) string {
	return job(name, "payhub.payment."+name, extensions...)
}

func job(id, jobType string, extensions ...string) string {
	return fmt.Sprintf(`<serviceTask id=%q><extensionElements><z:taskDefinition type=%q/>%s</extensionElements></serviceTask>`,
		id, jobType, strings.Join(extensions, ""))
}

func call(id string) string {
	return `<callActivity id="call"><extensionElements><z:calledElement processId="` + id + `"/></extensionElements></callActivity>`
}

func input(target string) string {
	return `<z:ioMapping><z:input source="=1" target="` + target + `"/></z:ioMapping>`
}

// modelText joins elements along paths such as "start a b, a c".
func modelText(id, paths string, elements ...string) string {
	text := `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:z="http://camunda.org/schema/zeebe/1.0" ` +
		`targetNamespace="t"><process id="` + id + `" isExecutable="true"><startEvent id="start"/>` + strings.Join(elements, "")
	for path := range strings.SplitSeq(paths, ",") {
		ids := strings.Fields(path)
		for i := 1; i < len(ids); i++ {
			text += fmt.Sprintf(`<sequenceFlow id="%s_%s" sourceRef="%[1]s" targetRef="%[2]s"/>`, ids[i-1], ids[i])
		}
	}
	return text + `</process></definitions>`
}

func process(t *testing.T, id, paths string, elements ...string) *bpmn.Process {
	t.Helper()
	read, err := bpmn.Read(id+".bpmn", []byte(modelText(id, paths, elements...)))
	if err != nil {
		t.Fatal(err)
	}
	return read.Processes[0]
}

func TestTheReadyFlowsHaveNoWarning(t *testing.T) {
	for _, f := range flows.Payments() {
		p := builtIn(f.ProcessID)
		if got := Lint([]*bpmn.Process{p})[p]; len(got) > 0 || !In(p, builtIn) {
			t.Errorf("%s: %q", f.ProcessID, got)
		}
	}
	withoutLegs, err := bpmn.Read("own.bpmn", retiredflows.BPMN(retiredflows.LocalTransfer))
	if err != nil {
		t.Fatal(err)
	}
	if In(withoutLegs.Processes[0], builtIn) {
		t.Error("local-transfer counts as a flow with money tasks")
	}
}

func TestLintFindsEachMistakeOnce(t *testing.T) {
	flow := func(paths string, elements ...string) []*bpmn.Process {
		return []*bpmn.Process{process(t, "p", "start checks "+paths, append(elements, checks, catchAll)...)}
	}
	reserve, deliver, book, transfer := step("reserve"), step("deliver"), step("book"), step("transfer")
	late := `<boundaryEvent id="late" attachedToRef="reserve"><timerEventDefinition><timeDuration>PT1S</timeDuration>` +
		`</timerEventDefinition></boundaryEvent>`
	each := strings.Replace(deliver, "</serviceTask>", `<multiInstanceLoopCharacteristics><extensionElements>`+
		`<z:loopCharacteristics inputCollection="=[1]"/></extensionElements></multiInstanceLoopCharacteristics></serviceTask>`, 1)
	header := `<z:taskHeaders><z:header key="errorExpression" value="=null"/></z:taskHeaders>`
	child := process(t, "child", "start deliver", deliver)
	start := func(id, name string) string {
		named := `/><z:input source='` + name + `' target="request.name"/>`
		return job(id, "payhub.payment.start", strings.Replace(input("request"), "/>", named, 1))
	}
	for name, c := range map[string]struct {
		processes []*bpmn.Process
		want      string // empty for no warning
	}{
		"in order":              {flow("fee reserve deliver book", step("fee", input("request.amount")), reserve, deliver, book), ""},
		"a whole request":       {flow("split transfer", step("split", input("request")), transfer), ""},
		"a parallel branch":     {flow("reserve join deliver, checks join", reserve, `<parallelGateway id="join"/>`, deliver), ""},
		"a called part":         {append(flow("reserve call book", reserve, call("child"), book), child), ""},
		"an unknown call":       {flow("reserve call book", reserve, call("elsewhere"), book), ""},
		"a multi-instance task": {flow("reserve deliver book", reserve, each, book), ""},
		"an unknown type":       {flow("pay", step("pay")), `element pay: there is no money task "payhub.payment.pay"`},
		"a released job":        {flow("transfer credit", transfer, job("credit", "ams.credit")), "element credit: ams.credit would move"},
		"no reserve":            {flow("deliver book", deliver, book), "element deliver: it can be reached without payhub.payment.reserve"},
		"a timer skips reserve": {flow("reserve deliver, late deliver", reserve, late, deliver), "element deliver: it can be reached"},
		"no reserve in caller":  {append(flow("call", call("child")), child), "process child: element deliver: it can be reached"},
		"a payout of one's own": {flow("reserve pay book", reserve, job("pay", "http.request"), book), "connect it as a rail"},
		"a late fee":            {flow("reserve fee", reserve, step("fee", input("request"))), "element fee: the legs are fixed"},
		"a fee after a call":    {flow("call fee", call("payment-payout"), step("fee", input("request"))), "element fee: the legs are fixed"},
		"no request":            {flow("fee", step("fee")), "needs an input mapping to request.amount"},
		"an ignored request":    {flow("reserve", step("reserve", input("request.amount"))), "ignores its input"},
		"settle":                {flow("settle", step("settle")), "only payment-settlement may use"},
		"a result mapping":      {flow("transfer", step("transfer", header)), "the header errorExpression"},
		"a misspelt field": {
			flow("fee", step("fee", strings.Replace(input("request.amount"), "/>", `/><z:input source="PAYEE" target="request.baerer"/>`, 1))),
			"has no input request.baerer",
		},
		"paying after a call": {
			flow("call pass", call("payment-collection"), job("pass", "hub.transfer.start")),
			"element pass: it pays even if",
		},
		"paying after a test": {
			flow("call paid", call("payment-collection"), job("pass", "hub.transfer.start"), `<exclusiveGateway id="paid"/>`,
				`<sequenceFlow id="yes" sourceRef="paid" targetRef="pass">`+
					`<conditionExpression>=paymentOutcome.state = "COMMITTED"</conditionExpression></sequenceFlow>`),
			"",
		},
		"a name twice":    {flow("a b", start("a", "sweep"), start("b", `="sweep"`)), `element b: its request.name "sweep"`},
		"two names":       {flow("a b", start("a", "sweep"), start("b", "tip")), ""},
		"computed names":  {flow("a b", start("a", "=name"), start("b", "=name")), ""},
		"nothing catches": {[]*bpmn.Process{process(t, "p", "start prepare", step("prepare"))}, "element prepare: a rejection"},
		"no hooks":        {[]*bpmn.Process{process(t, "p", "start transfer", transfer, catchAll)}, "process p: hint: it never calls"},
	} {
		var got []string
		for _, warnings := range Lint(c.processes) {
			got = append(got, warnings...)
		}
		if len(got) != min(len(c.want), 1) || !strings.Contains(strings.Join(got, ""), c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
