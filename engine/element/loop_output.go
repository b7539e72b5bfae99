package element

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/feel"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// collectOutput puts the output of an iteration into the body's output collection.
func (x *Execution) collectOutput(loop *bpmn.Loop, body *Execution) *Failure {
	if loop.OutputElement == nil {
		return nil
	}
	value, failure := x.eval(loop.OutputElement, x.seen(x.Key))
	if failure != nil {
		return failure
	}
	at := int(x.instance().Loop.Counter)
	if _, large := body.largeOutput(); at <= large.Items {
		return body.collectItem(large, at, value.AppendJSON(nil))
	}
	collection, _ := x.seen(body.Key).Lookup(loop.OutputCollection)
	items, _ := collection.AsList()
	if at > len(items) {
		return &Failure{Type: record.ErrorTypeExtractValue, Scope: body.Key, Message: fmt.Sprintf(
			"Unable to update an item in output collection '%s' at position %d because the size of the collection is: %d. "+
				"This may happen when multiple BPMN elements write to the same variable.", loop.OutputCollection, at, len(items))}
	}
	items = slices.Clone(items)
	items[at-1] = value
	updated := variable(loop.OutputCollection, feel.List(items...))
	if failure := checkCollection("output", len(updated)); failure != nil {
		return failure
	}
	x.setLocal(body.Key, updated)
	return nil
}

// largeOutput finds the body's output collection as it is stored. The second result is zero unless the collection is large.
func (x *Execution) largeOutput() (record.Entry, state.LargeValue) {
	stored, _ := x.View.StoredVariables(x.Key).Get(x.Element.Loop.OutputCollection)
	large, _ := state.Large(stored.Value)
	return stored, large
}

// collectItem records one item of the body's large output collection. The whole variable is recorded only when the new items
// amount to a quarter of it. Exporters so see the progress, and the work stays linear in the number of items.
func (x *Execution) collectItem(collection state.LargeValue, at int, item []byte) *Failure {
	pending := collection.Pending + len(item)
	if failure := checkCollection("output", collection.Size+pending); failure != nil {
		return failure
	}
	var b record.Builder
	b.Add(strconv.Itoa(at), 0, item)
	x.triggering(x.Element.ID, b.Document())
	if pending >= collection.Size/4 {
		x.recordOutput()
	}
	w := newWrite(x.Step, x.Value)
	w.note(x.Key, record.VariableUpdated, variable(x.Element.Loop.OutputCollection, feel.Null)) // only the name counts
	w.finish()
	return nil
}

// recordOutput records the body's output collection if it has items that no VARIABLE record has shown yet.
func (x *Execution) recordOutput() {
	stored, large := x.largeOutput()
	if large.Pending == 0 {
		return
	}
	var b record.Builder
	b.Add(stored.Name, stored.KeyOffset, x.View.Value(stored.Value))
	w := newWrite(x.Step, x.Value)
	w.emit(x.Key, record.VariableUpdated, b.Document()) // without finish: conditions have seen each item already
}

// outputCollection is the name of the variable in which an element collects the outputs of its iterations; "" if there is none.
func outputCollection(e *bpmn.Element) string {
	switch {
	case e.Loop != nil:
		return e.Loop.OutputCollection
	case e.AdHoc != nil:
		return e.AdHoc.OutputCollection
	}
	return ""
}
