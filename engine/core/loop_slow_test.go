//go:build slow

package core_test

import (
	"strings"
	"testing"
)

func TestAnEndlessCycleAroundALoopStillEndsInAnIncident(t *testing.T) {
	model := itemLoop{kind: "scriptTask", extension: doubleTask, output: collects, beside: `<exclusiveGateway id="again"/>
		<sequenceFlow id="f1" sourceRef="each" targetRef="again"/><sequenceFlow id="f2" sourceRef="again" targetRef="each"/>`}
	e := runLoop(t, model, 10)
	if len(e.incidents) == 0 || !strings.Contains(e.incidents[0], "more than 100500 elements") {
		t.Errorf("incidents: %q", e.incidents)
	}
}
