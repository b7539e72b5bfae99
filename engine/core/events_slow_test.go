//go:build slow

package core_test

import (
	"strconv"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/record"
)

func TestProcessesThatStartEachOtherBySignalsEndInIncidents(t *testing.T) {
	const signal = `<signalEventDefinition signalRef="again"/>`
	const start, end = `<startEvent id="s">` + signal + `</startEvent>`, `<endEvent id="e">` + signal + `</endEvent>`
	const once = start + end + `<sequenceFlow id="f" sourceRef="s" targetRef="e"/>`
	for name, processes := range map[string][]string{
		"itself":        {once},
		"two processes": {once, strings.NewReplacer(`"s"`, `"s2"`, `"e"`, `"e2"`, `"f"`, `"f2"`).Replace(once)},
		"twice": {start + end + `<intermediateThrowEvent id="t">` + signal + `</intermediateThrowEvent>
			<sequenceFlow id="f" sourceRef="s" targetRef="t"/><sequenceFlow id="g" sourceRef="t" targetRef="e"/>`},
	} {
		model := `<signal id="again" name="again"/>`
		for i, elements := range processes {
			model += `<process id="p` + strconv.Itoa(i) + `" isExecutable="true">` + elements + `</process>`
		}
		b, answer := deployed(t, model)
		incidents, decisions := 0, 0
		records := submit(t, b, record.NewCommand(-1, record.SignalBroadcast, &record.Signal{SignalName: "again", TenantID: record.DefaultTenant}))
		for ; len(records) > 0 && decisions < 1000; records = submit(t, b) {
			decisions++
			for _, r := range records {
				if v, ok := r.Value.(*record.Incident); ok && strings.Contains(v.ErrorMessage, "started each other by signals") {
					incidents++
				}
			}
		}
		if len(records) > 0 || incidents == 0 {
			t.Errorf("%s: %d incidents after %d decisions; deployment: %+v", name, incidents, decisions, answer)
		}
	}
}
