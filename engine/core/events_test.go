package core_test

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/core"
	"github.com/payhub/payhub/engine/coretest"
	"github.com/payhub/payhub/engine/record"
)

// seen lists the keys of the instances of an element that have an event with the intent.
func (c *cluster) seen(element, intent string) (keys []int64) {
	for _, r := range c.records {
		if r.Event("PROCESS_INSTANCE") && r.Intent == intent && r.Text("elementId") == element {
			keys = append(keys, r.Key)
		}
	}
	return keys
}

func variablesOf(t *testing.T, text string) record.Document {
	t.Helper()
	d, err := document(text)
	if err != nil {
		t.Fatal(err)
	}
	return d
}

func TestASignalReachesEveryPartitionAndStartsOneInstance(t *testing.T) {
	for _, thrown := range []bool{false, true} {
		c := newCluster(t, 2, "signal_catch.bpmn", "signal_start.bpmn", "signal_throw.bpmn")
		c.add()
		c.must(1, -1, record.RoutingUpdate, &record.Routing{Partitions: 3}) // which partition 2 does not know
		for partition := int32(1); partition <= 3; partition++ {
			c.create(partition, "signal_catch", `{"name":"next"}`)
		}
		if thrown {
			c.create(2, "signal_throw", `{}`)
		} else {
			c.must(1, -1, record.SignalBroadcast, &record.Signal{SignalName: "go", TenantID: record.DefaultTenant})
		}
		caught, started, own := c.seen("wait", "ELEMENT_COMPLETED"), c.seen("signal_start", "ELEMENT_ACTIVATED"), c.seen("own", "ELEMENT_COMPLETED")
		if len(caught) != 3 || len(started) != 1 || len(own) != 0 {
			t.Errorf("thrown %v: caught by %v, started %v, caught after the throw event by %v", thrown, caught, started, own)
		}
	}
}

func TestALargeBroadcastSpreadsOverDecisionsAndSkipsLaterSubscriptions(t *testing.T) {
	const instances = 250
	c := newCluster(t, 1, "signal_catch.bpmn")
	for range instances {
		c.create(1, "signal_catch", `{"name":"go"}`) // its second event waits for the same signal
	}
	c.limits = core.Limits{MaxRecords: 1}
	c.lead(c.member(1))
	c.begin(1, -1, record.SignalBroadcast, &record.Signal{SignalName: "go", TenantID: record.DefaultTenant})
	triggered := slices.DeleteFunc(slices.Clone(c.records), func(r coretest.Record) bool { return !r.Event("PROCESS_EVENT") })
	if len(triggered) != 100 {
		t.Errorf("the first decision triggers %d events", len(triggered))
	}
	c.limits = core.Limits{}
	c.lead(c.member(1))
	c.come()
	if first, second := c.seen("wait", "ELEMENT_COMPLETED"), c.seen("mapped", "ELEMENT_COMPLETED"); len(first) != instances || len(second) != 0 {
		t.Errorf("%d first and %d second events have caught the signal", len(first), len(second))
	}
}

// Zeebe 8.8 has no conditional events, so there are no traces: the expectations follow the documentation of 8.9.
func TestConditionalEvents(t *testing.T) {
	for _, c := range []struct{ name, model, steps, want string }{
		{"holds at once", "catch", `{"amount":11}`, "wait"},
		{"holds later", "catch", `{}; set conditional_catch {"amount":5}; set conditional_catch {"amount":11}`, "wait"},
		{"no boolean", "catch", `{"amount":"x"}`, ""},
		{"after a gateway", "catch", `{"amount":11}; set conditional_catch {"funded":true}; advance 2h`, "wait funded"},
		{"timer first", "catch", `{"amount":11}; advance 2h`, "wait late"},
		{"outer scope first", "boundary", `{}; set conditional_boundary {"stop":true}`, "outer"},
		{"local variable", "boundary", `{}; set task local {"stop":true}`, "inner"},
		{"once per write", "boundary", `{"a":0}; set sub local {"a":0}; set task {"a":1,"b":1}`, "noted"},
		{"each change", "boundary", `{}; set conditional_boundary {"a":1}; set conditional_boundary {"a":2}`, "noted changed noted"},
		{"other variable", "boundary", `{"b":1}; set conditional_boundary {"x":1}`, "named noted"},
		{"named variable", "boundary", `{}; set other local {"b":1}; set conditional_boundary {"c":1}`, "named"},
		{"own result", "boundary", `{}; complete task {"halt":true}`, ""},
		{"result of another job", "boundary", `{}; complete other {"halt":true}`, "inner"},
		{"event sub-process", "boundary", `{}; set conditional_boundary {"abort":true,"stop":true}; set conditional_boundary {"abort":1}`, "stopped"},
	} {
		t.Run(c.name, func(t *testing.T) {
			process := "conditional_" + c.model
			text := "scenario s\ndeploy " + process + ".bpmn\ncreate " + process + " " + strings.ReplaceAll(c.steps, "; ", "\n")
			script, err := coretest.ParseScript(c.name, text)
			if err != nil {
				t.Fatal(err)
			}
			b := &backend{checked: true}
			r, err := coretest.NewRunner(b, filepath.Join(testdata, "models"))
			if err != nil {
				t.Fatal(err)
			}
			if _, err := r.Run(script.Scenarios[0], false); err != nil {
				t.Fatal(err)
			}
			var happened []string
			for _, e := range b.records {
				if kind := e.Text("bpmnEventType"); e.Intent == "ELEMENT_COMPLETED" && (kind == "CONDITIONAL" || kind == "TIMER") {
					happened = append(happened, e.Text("elementId"))
				}
			}
			if got := strings.Join(happened, " "); got != c.want || len(r.Model.OpenIncidents()) > 0 {
				t.Errorf("events %q, want %q; incidents %q", got, c.want, r.Section("incidents"))
			}
		})
	}
}

func TestConditionsStartTheLatestVersion(t *testing.T) {
	c := newCluster(t, 2)
	model := modelText(t, "conditional_start.bpmn")
	old := c.deploy("a.bpmn", model).ProcessesMetadata[0].ProcessDefinitionKey
	latest := c.deploy("a.bpmn", model+" ").ProcessesMetadata[0].ProcessDefinitionKey
	for _, step := range []struct {
		definition int64
		variables  string
		want       int
	}{
		{-1, `{"amount":5}`, 0}, // the condition on the currency is true of null, but no currency is given
		{-1, `{"amount":500}`, 1},
		{latest, `{"amount":500,"currency":"USD"}`, 2},
		{old, `{"amount":500}`, 0},
	} {
		v := &record.ConditionalEvaluation{ProcessDefinitionKey: step.definition, Variables: variablesOf(t, step.variables), TenantID: record.DefaultTenant}
		started := c.must(1, -1, record.ConditionalEvaluationEvaluate, v).Value.(*record.ConditionalEvaluation).StartedProcessInstances
		if len(started) != step.want {
			t.Errorf("%+v: started %v", step, started)
		}
		for _, s := range started {
			if s.ProcessDefinitionKey != latest || !slices.Contains(c.seen("conditional_start", "ELEMENT_ACTIVATED"), s.ProcessInstanceKey) {
				t.Errorf("%+v: %+v is no instance of the latest version", step, s)
			}
		}
	}
	if got := c.answered(1, record.ConditionalEvaluationEvaluate, &record.ConditionalEvaluation{ProcessDefinitionKey: 7}); got != "NOT_FOUND" {
		t.Errorf("an unknown definition: %s", got)
	}
}

func TestAClientActivatesAdHocElements(t *testing.T) {
	c := newCluster(t, 1, "ad_hoc.bpmn")
	instance := c.create(1, "ad_hoc", `{"wanted":["a"]}`)
	tools := c.seen("tools", "ELEMENT_ACTIVATED")[0]
	for _, step := range []struct {
		key           int64
		element, want string
	}{{instance, "b", "NOT_FOUND"}, {tools, "c", "NOT_FOUND"}, {tools, "b", "ACTIVATED"}} {
		v := &record.AdHocSubProcessInstruction{
			AdHocSubProcessInstanceKey: step.key, ActivateElements: []record.AdHocElement{{ElementID: step.element}}, CancelRemainingInstances: true,
		}
		if got := c.answered(1, record.AdHocSubProcessInstructionActivate, v); got != step.want {
			t.Errorf("%+v: %s", step, got)
		}
	}
	if len(c.seen("a", "ELEMENT_TERMINATED")) != 1 || len(c.seen("b", "ELEMENT_ACTIVATED")) != 1 || len(c.seen("tools", "ELEMENT_COMPLETING")) != 0 {
		t.Error("b has not replaced a")
	}
}

// The gateway of Zeebe's test kit drops job results, so there are no traces of them.
func TestAWorkerDirectsAnAdHocSubProcess(t *testing.T) {
	for _, cancel := range []bool{false, true} {
		c := newCluster(t, 1, "ad_hoc_worker.bpmn")
		c.create(1, "ad_hoc_worker", `{}`)
		complete := func(element string, v record.AdHocSubProcessInstruction) string {
			var job int64
			for _, r := range c.records {
				if r.Event("JOB") && r.Intent == "CREATED" && r.Text("elementId") == element {
					job = r.Key
				}
			}
			answer, err := c.ask(1, record.NewCommand(job, record.JobComplete, &record.Job{Result: &record.JobResult{AdHoc: v}}))
			if err != nil {
				t.Fatal(err)
			}
			return answer.RejectionReason
		}
		both := []record.AdHocElement{{ElementID: "a"}, {ElementID: "b"}}
		for i, step := range []struct {
			element  string
			result   record.AdHocSubProcessInstruction
			rejected string
		}{
			{"tools", record.AdHocSubProcessInstruction{ActivateElements: []record.AdHocElement{{ElementID: "c"}}}, "[c] do not exist"},
			{"tools", record.AdHocSubProcessInstruction{ActivateElements: both, CompletionConditionFulfilled: true}, "condition is fulfilled"},
			{"tools", record.AdHocSubProcessInstruction{ActivateElements: both}, ""},
			{"b", record.AdHocSubProcessInstruction{}, ""},
			{"c", record.AdHocSubProcessInstruction{}, ""},
			{"tools", record.AdHocSubProcessInstruction{CompletionConditionFulfilled: true, CancelRemainingInstances: cancel}, ""},
		} {
			if got := complete(step.element, step.result); !strings.Contains(got, step.rejected) || (got == "") != (step.rejected == "") {
				t.Fatalf("step %d: %q", i, got)
			}
		}
		if ended := len(c.seen("tools", "ELEMENT_COMPLETED")) == 1; ended != cancel {
			t.Errorf("cancel %v: completed %v while a task was active", cancel, ended)
		}
		if rejected := complete("a", record.AdHocSubProcessInstruction{}) != ""; rejected != cancel || len(c.seen("ad_hoc_worker", "ELEMENT_COMPLETED")) != 1 {
			t.Errorf("cancel %v: the last task was rejected: %v, or the process has not completed", cancel, rejected)
		}
	}
}

func TestASubProcessOpensItsBoundaryEventsOnce(t *testing.T) {
	b, _ := deployed(t, `<process id="p" isExecutable="true"><startEvent id="s"/><subProcess id="sub"><startEvent id="inner"/></subProcess>
			<boundaryEvent id="b" attachedToRef="sub"><timerEventDefinition><timeDuration>PT1H</timeDuration></timerEventDefinition></boundaryEvent>
			<sequenceFlow id="f" sourceRef="s" targetRef="sub"/></process>`)
	create, _ := createCommand(&coretest.Create{Process: "p"})
	timers := timersCreated(submit(t, b, create))
	if len(timers) != 1 {
		t.Errorf("%d timers", len(timers))
	}
}

func TestAnInterruptedInstanceIsModifiedOnlyInsideItsEventSubProcess(t *testing.T) {
	c := newCluster(t, 1, "signal_boundary.bpmn")
	instance := c.create(1, "signal_boundary", `{}`)
	c.must(1, -1, record.SignalBroadcast, &record.Signal{SignalName: "halt", TenantID: record.DefaultTenant})
	for element, want := range map[string]string{"undo": "MODIFIED", "task": "INVALID_ARGUMENT"} {
		v := &record.ProcessInstanceModification{ProcessInstanceKey: instance, ActivateInstructions: []record.ActivateInstruction{{ElementID: element}}}
		if got := c.answered(1, record.ProcessInstanceModificationModify, v); got != want {
			t.Errorf("%s: %s, want %s", element, got, want)
		}
	}
	if got := c.seen("undo", "ELEMENT_ACTIVATED"); len(got) != 2 {
		t.Errorf("instances of undo: %v", got)
	}
}
