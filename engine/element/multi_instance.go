package element

import (
	"strconv"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/feel"
	"github.com/payhub/payhub/engine/record"
)

// multiInstanceBody runs an activity once for each item of a collection, which is evaluated once.
type multiInstanceBody struct{ subProcess }

func (multiInstanceBody) activate(x *Execution) *Failure {
	loop := x.Element.Loop
	value, failure := x.eval(loop.InputCollection, x.seen(x.Key))
	if failure != nil {
		return failure
	}
	items, isList := value.AsList()
	if !isList {
		return wrongType(x.Step, loop.InputCollection, "'ARRAY'", value)
	}
	if failure := checkItems(len(items)); failure != nil {
		return failure
	}
	var b record.Builder
	for i, item := range items {
		b.Add(strconv.Itoa(i+1), 0, item.AppendJSON(nil))
	}
	collection := b.Document()
	if failure := checkCollection("input", len(collection)); failure != nil {
		return failure
	}
	if failure := x.subscribe(); failure != nil {
		return failure
	}
	x.triggering(x.Element.ID, collection)
	x.activated()
	if loop.OutputCollection != "" {
		x.setLocal(x.Key, variable(loop.OutputCollection, feel.List(make([]feel.Value, len(items))...)))
	}
	x.startIteration()
	x.completeIfIdle()
	return nil
}

func variable(name string, value feel.Value) record.Document {
	var b record.Builder
	b.Add(name, 0, value.AppendJSON(nil))
	return b.Document()
}

// startIteration has the body's next iteration activated, if one is left.
func (x *Execution) startIteration() {
	if x.instance().Flows > 0 {
		x.FollowUp(0, record.ActivateElement, x.inScope(x.Element.Loop.Inner, x.Key))
	}
}

// beginIteration gives a new iteration its local variables.
func (x *Execution) beginIteration(loop *bpmn.Loop) {
	counter := x.instance().Loop.Counter
	var b record.Builder
	declareOutput(&b, loop.OutputElement)
	if loop.InputElement != "" {
		b.Set(loop.InputElement, 0, x.View.LoopItem(x.Value.FlowScopeKey, counter))
	}
	b.Set("loopCounter", 0, strconv.AppendInt(nil, int64(counter), 10))
	x.setLocal(x.Key, b.Document())
}

// declareOutput adds the variable that an output element reads, so that a result stays local to its iteration.
func declareOutput(b *record.Builder, outputElement *feel.Expression) {
	if name := bpmn.OutputVariable(outputElement); name != "" {
		b.Set(name, 0, []byte("null"))
	}
}

// endIteration collects the output of an iteration, completes it, and lets the body continue or finish early.
func (x *Execution) endIteration(loop *bpmn.Loop) *Failure {
	body := x.scope()
	if failure := x.collectOutput(loop, body); failure != nil {
		return failure
	}
	fulfilled := false
	if loop.CompletionCondition != nil {
		e := body.instance()
		x.ahead = &mappingResult{}
		x.ahead.set("numberOfInstances", feel.Int(int64(e.Loop.Counter+e.Flows))) // those that have not begun count too
		x.ahead.set("numberOfActiveInstances", feel.Int(int64(e.Children-1)))
		x.ahead.set("numberOfCompletedInstances", feel.Int(int64(e.Loop.Completed+1)))
		x.ahead.set("numberOfTerminatedInstances", feel.Int(int64(e.Loop.Terminated)))
		var failure *Failure
		if fulfilled, failure = x.evalBool(loop.CompletionCondition, x.Key); failure != nil {
			return failure
		}
	}
	x.emitCompleted()
	if fulfilled {
		x.Emit(x.NextKey(), record.ProcessEventTriggered, &record.ProcessEvent{
			ScopeKey: body.Key, ProcessDefinitionKey: x.Value.ProcessDefinitionKey, ProcessInstanceKey: x.Value.ProcessInstanceKey,
			TargetElementID: x.Element.ID, TenantID: x.Value.TenantID,
		})
		body.terminateChildren()
	}
	multiInstanceBody{}.childCompleted(body)
	return nil
}

func (multiInstanceBody) complete(x *Execution) *Failure {
	if name := x.Element.Loop.OutputCollection; name != "" {
		x.recordOutput()
		x.propagate(x.Value.FlowScopeKey, x.View.Resolve(x.View.StoredVariables(x.Key).Only([]string{name})))
	}
	x.unsubscribe()
	x.completed(x.Element.Outgoing)
	return nil
}

func (b multiInstanceBody) terminate(x *Execution) {
	x.recordOutput()
	b.subProcess.terminate(x)
}

func (multiInstanceBody) childCompleted(x *Execution) {
	if x.Element.Loop.Sequential {
		x.startIteration()
	}
	x.completeIfIdle()
}

func (b multiInstanceBody) childTerminated(x *Execution) {
	if x.instance().Terminating() {
		b.subProcess.childTerminated(x)
		return
	}
	b.childCompleted(x) // a modification has ended the iteration, or the completion condition
}
