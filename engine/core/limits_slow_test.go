//go:build slow

package core_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/core"
	"github.com/payhub/payhub/engine/coretest"
	"github.com/payhub/payhub/engine/record"
)

func TestRunawayModelsEndInAnIncidentAndDelayNoOtherInstance(t *testing.T) {
	const loop = `<exclusiveGateway id="a"/><sequenceFlow id="f1" sourceRef="s" targetRef="a"/><sequenceFlow id="f2" sourceRef="a" targetRef="b"/>
		<sequenceFlow id="f3" sourceRef="b" targetRef="a"/>`
	const call = `<extensionElements><z:calledElement processId="=next"/></extensionElements>`
	for want, elements := range map[string]string{
		"100000 elements": loop + `<exclusiveGateway id="b"/>`,
		"64 MiB": loop + `<subProcess id="b"><extensionElements><z:ioMapping><z:output source="=append(l, x)" target="l"/></z:ioMapping>
			</extensionElements><startEvent id="bs"/></subProcess>`,
		"10000 active called": `<callActivity id="a">` + call + `</callActivity><callActivity id="b">` + call + `</callActivity>
			<sequenceFlow id="f1" sourceRef="s" targetRef="a"/><sequenceFlow id="f2" sourceRef="s" targetRef="b"/>`,
	} {
		b, _ := deployed(t, `<process id="p" isExecutable="true"><startEvent id="s"/>`+elements+`</process>
			<process id="short" isExecutable="true"><startEvent id="only"/></process>`)
		runaway, _ := createCommand(&coretest.Create{Process: "p", Variables: `{"next":"p","l":[],"x":"` + strings.Repeat("x", 4000) + `"}`})
		short, _ := createCommand(&coretest.Create{Process: "short"})
		records := submit(t, b, runaway)
		root := records[slices.IndexFunc(records, func(r record.Record) bool {
			return r.Intent == record.ElementActivating && r.ValueType == record.ProcessInstanceValue
		})].Key
		records = submit(t, b, short)
		if last := records[len(records)-1]; last.Intent != record.ElementCompleted || last.Value.(*record.ProcessInstance).ElementID != "short" {
			t.Errorf("%s: another instance did not complete in its own decision", want)
		}
		for len(submit(t, b)) > 0 {
		}
		incidents := b.core.Lookup(core.LookupRequest{ProcessInstanceKey: root}).Incidents
		if len(incidents) == 0 || !strings.Contains(incidents[0].ErrorMessage, want) {
			t.Fatalf("%s: %d incidents", want, len(incidents))
		}
		submit(t, b, record.NewCommand(root, record.ProcessInstanceCancel, &record.ProcessInstance{}))
		for len(submit(t, b)) > 0 {
		}
		if b.core.Lookup(core.LookupRequest{ProcessInstanceKey: root}).Found {
			t.Errorf("%s: the instance outlives its cancellation", want)
		}
	}
}
