package core_test

import (
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/record"
)

// Each iteration returns the output collection as it was when the loop began.
func TestNoEchoReplacesTheOutputCollection(t *testing.T) {
	const stale = `{"results":[null,null,null]}`
	const output = `outputCollection="results" outputElement="=item * 2"`
	echo := func(int, record.Document) string { return stale }

	t.Run("an end listener", func(t *testing.T) {
		listener := `<z:executionListeners><z:executionListener eventType="end" type="pay"/></z:executionListeners>`
		e := newLoopEngine(t, itemLoop{kind: "scriptTask", extension: doubleTask + listener, output: output}.String())
		e.start(3)
		e.work(3, nil, echo)
		e.wantResults("[2,4,6]")
	})
	t.Run("SetVariables", func(t *testing.T) {
		e := newLoopEngine(t, itemLoop{kind: "serviceTask", extension: payTask, output: output}.String())
		e.start(3)
		request := &record.JobBatch{Type: "pay", Worker: "w", Timeout: 1000, MaxJobsToActivate: 3}
		batch := e.do(-1, record.JobBatchActivate, request).Value.(*record.JobBatch)
		for i, job := range batch.Jobs {
			scope := job.ElementInstanceKey
			e.do(scope, record.VariableDocumentUpdate, &record.VariableDocument{ScopeKey: scope, Variables: e.document(stale)})
			e.do(batch.JobKeys[i], record.JobComplete, &record.Job{})
		}
		e.wantResults("[2,4,6]")
	})
	t.Run("a message at a boundary event", func(t *testing.T) {
		model := strings.Replace(itemLoop{kind: "subProcess", output: output}.String(), "</subProcess>", `<startEvent id="is"/>
			<sequenceFlow id="if" sourceRef="is" targetRef="t"/><serviceTask id="t"><extensionElements>`+payTask+`</extensionElements></serviceTask>
			<boundaryEvent id="b" attachedToRef="t"><messageEventDefinition messageRef="m"/></boundaryEvent></subProcess>`, 1)
		e := newLoopEngine(t, model+`<message id="m" name="paid">
			<extensionElements><z:subscription correlationKey="=item"/></extensionElements></message>`)
		e.start(3)
		for _, item := range []string{"1", "2", "3"} {
			e.do(-1, record.MessagePublish, &record.Message{
				Name: "paid", CorrelationKey: item, Variables: e.document(stale), TenantID: record.DefaultTenant,
			})
		}
		e.wantResults("[2,4,6]")
	})
}
