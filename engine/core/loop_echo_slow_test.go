//go:build slow

package core_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/record"
)

func TestALoopOfCallsThatCopyAllVariablesIsNotEndless(t *testing.T) {
	const fee = `<process id="fee" isExecutable="true"><startEvent id="fs"/><sequenceFlow id="ff" sourceRef="fs" targetRef="rate"/>
		<scriptTask id="rate"><extensionElements>` + doubleTask + `</extensionElements></scriptTask></process>`
	calls := itemLoop{kind: "callActivity", output: collects, extension: `<z:calledElement processId="fee"/>
		<z:ioMapping><z:output source="=r" target="r"/></z:ioMapping>`}
	e := newLoopEngine(t, calls.String()+fee)
	items := list(1000, func(i int) string { return fmt.Sprint(i) })
	e.do(-1, record.ProcessInstanceCreationCreate, creation(t, "p", `{"items":`+items+`,"list":"`+strings.Repeat("x", 85_000)+`"}`))
	e.wantResults(list(1000, doubled))
}
