package bpmn_test

import (
	"encoding/binary"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/feel"
)

func TestLoadAppliesNoValidationRule(t *testing.T) {
	const stricter = modelHead + `<process id="p" isExecutable="true"><startEvent id="1 s"/><startEvent id="s2"/>
		<serviceTask id="t"><extensionElements><zeebe:taskDefinition type="=&quot;a\ +"/></extensionElements></serviceTask></process></definitions>`
	for _, model := range []string{withLoop, stricter} {
		refusal(t, "m.bpmn", model)
		if r, err := bpmn.Load("m.bpmn", []byte(model)); err != nil || len(r.Processes) != 1 {
			t.Fatalf("got %v, %v for %s", r, err, model)
		}
	}
	r, _ := bpmn.Load("m.bpmn", []byte(stricter))
	_, err := r.Processes[0].Element("t").Task.Type.Eval(&feel.Env{}, nil)
	if err == nil || !strings.Contains(err.Error(), `failed to parse expression '"a\ +'`) {
		t.Errorf("an expression that does not compile evaluates with error %v", err)
	}
}

func TestOtherEncodingsAreRead(t *testing.T) {
	const model = modelHead + `<process id="p" name="Gebühr" isExecutable="true"><startEvent id="s"/></process></definitions>`
	var latin1, wide []byte
	for _, r := range `<?xml version="1.0" encoding="ISO-8859-1"?>` + model {
		latin1 = append(latin1, byte(r))
	}
	for _, r := range "\ufeff" + `<?xml version="1.0" encoding="UTF-16"?>` + model {
		wide = binary.LittleEndian.AppendUint16(wide, uint16(r))
	}
	for _, document := range [][]byte{latin1, wide} {
		if r, err := bpmn.Read("m.bpmn", document); err != nil || r.Processes[0].Name != "Gebühr" {
			t.Errorf("got %+v, %v", r, err)
		}
	}
}

func TestWindows1252IsRead(t *testing.T) {
	for mark, name := range map[string]string{"": "Geb\xfchr \x80", "\ufeff": "Gebühr €"} {
		document := mark + `<?xml version="1.0" encoding="windows-1252"?>` + modelHead +
			`<process id="p" name="` + name + `" isExecutable="true"><startEvent id="s"/></process></definitions>`
		if r, err := bpmn.Read("m.bpmn", []byte(document)); err != nil || r.Processes[0].Name != "Gebühr €" {
			t.Errorf("got %+v, %v", r, err)
		}
	}
}

func TestCycleKeepsTheLocalHourOfItsZone(t *testing.T) {
	for _, zone := range []string{"Europe/Paris", "CET"} {
		first, err := (&bpmn.Timer{Kind: bpmn.TimerCycle}).Schedule(feel.String("R/2030-03-30T10:00:00+01:00["+zone+"]/P1D"), 0)
		if err != nil {
			t.Fatal(err)
		}
		if next, _ := first.Next(first.Due, bpmn.Infinite, first.Due); next.Due-first.Due != 23*3600_000 {
			t.Errorf("%s: the day on which summer time begins has %d ms", zone, next.Due-first.Due)
		}
	}
}
