package core_test

import (
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/core"
	"github.com/payhub/payhub/engine/coretest"
	"github.com/payhub/payhub/engine/record"
)

// submit decides one command and commits its rows, without the records, which are too many to keep here.
func submit(t *testing.T, b *backend, commands ...record.Record) (records []record.Record) {
	t.Helper()
	in := core.Input{Now: b.now}
	for _, c := range commands {
		in.Commands = append(in.Commands, core.Command{Record: c})
	}
	if out := b.core.Decide(in); out.Batch != nil {
		b.store.Apply(out.Batch.Rows)
		b.core.Committed(out.Batch)
		return out.Batch.Records
	}
	return nil
}

func deployed(t *testing.T, processes string) (*backend, coretest.Answer) {
	t.Helper()
	b := &backend{}
	if err := b.Reset(); err != nil {
		t.Fatal(err)
	}
	answer, err := b.Send(coretest.Request{Command: &coretest.Deploy{}, Resources: []coretest.Resource{{Name: "m.bpmn", Content: []byte(
		`<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:z="http://camunda.org/schema/zeebe/1.0">` + processes + `</definitions>`)}}})
	if err != nil {
		t.Fatal(err)
	}
	return b, answer
}

func TestNewEncodingsAreDeployed(t *testing.T) {
	const declaration = `<?xml version="1.0" encoding="windows-1251"?>`
	for name, model := range map[string]string{
		"m.bpmn": `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL">
			<process id="p" name="NAME" isExecutable="true"><startEvent id="s"/></process></definitions>`,
		"m.dmn": `<definitions xmlns="https://www.omg.org/spec/DMN/20191111/MODEL/" id="g" name="NAME" namespace="n">
			<decision id="d" name="d"><literalExpression><text>1</text></literalExpression></decision></definitions>`,
	} {
		b := &backend{}
		if err := b.Reset(); err != nil {
			t.Fatal(err)
		}
		resource := coretest.Resource{Name: name, Content: []byte(declaration + strings.Replace(model, "NAME", "\xc4\xe0", 1))}
		answer, err := b.Send(coretest.Request{Command: &coretest.Deploy{}, Resources: []coretest.Resource{resource}})
		if err != nil || answer.Reason != "" {
			t.Errorf("%s: %+v, %v", name, answer, err)
		}
	}
}

func TestYieldingWorkGetsASmallShareAndReportsTheSendsBehindIt(t *testing.T) {
	b, _ := deployed(t, `<message id="m" name="m"><extensionElements><z:subscription correlationKey="=1"/></extensionElements></message>
		<process id="loop" isExecutable="true"><startEvent id="s"/><exclusiveGateway id="a"/><exclusiveGateway id="b"/>
			<sequenceFlow id="f1" sourceRef="s" targetRef="a"/><sequenceFlow id="f2" sourceRef="a" targetRef="b"/>
			<sequenceFlow id="f3" sourceRef="b" targetRef="a"/></process>
		<process id="wait" isExecutable="true"><startEvent id="ws"/><receiveTask id="r" messageRef="m"/>
			<sequenceFlow id="f4" sourceRef="ws" targetRef="r"/></process>`)
	loop, _ := createCommand(&coretest.Create{Process: "loop"})
	wait, _ := createCommand(&coretest.Create{Process: "wait"})
	submit(t, b, loop)
	full, yielding := b.core.Decide(core.Input{Now: b.now}), b.core.Decide(core.Input{Now: b.now, Yield: true})
	if n, of := len(yielding.Batch.Records), len(full.Batch.Records); 50*n > of || yielding.DeferredSends {
		t.Errorf("a yielding decision has %d records and a full one %d; deferred sends: %v", n, of, yielding.DeferredSends)
	}
	if !b.core.Decide(core.Input{Now: b.now, Yield: true, Commands: []core.Command{{Record: wait}}}).DeferredSends {
		t.Error("the deferred subscription is not reported")
	}
}
