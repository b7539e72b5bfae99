package apply

import (
	"strconv"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// processEventTriggering lets an event wait at its scope until its element takes it. The event of an event sub-process waits
// at the instance that it starts, which gets the event's key, so that the scope still accepts other events. The event of a
// multi-instance body itself carries items, each named by its position: the input collection while the body is activating,
// and later outputs of iterations.
func processEventTriggering(t *state.Tables, r *record.Record) {
	v := r.Value.(*record.ProcessEvent)
	event := &state.ProcessEvent{ProcessEvent: *v, Key: r.Key}
	switch target := eventTarget(t, v); {
	case target.StartsEventSubProcess() && int(t.ElementInstance(v.ScopeKey).ElementIndex) != target.Index:
		t.InsertProcessEventAt(r.Key, event)
		if target.Interrupting {
			interrupt(t, t.ElementInstance(v.ScopeKey), r.Key)
		}
	case isBody(t, v, target) && t.ElementInstance(v.ScopeKey).Active():
		v.Variables.Each(func(item record.Entry) bool {
			position, _ := strconv.Atoi(item.Name) // the engine wrote it
			t.ReplaceItem(v.ScopeKey, target.Loop.OutputCollection, position-1, item.Value)
			return true
		})
	case isBody(t, v, target):
		storeInputCollection(t, v)
	default:
		t.InsertProcessEvent(event)
	}
}

func storeInputCollection(t *state.Tables, v *record.ProcessEvent) {
	body := t.ElementInstance(v.ScopeKey)
	v.Variables.Each(func(item record.Entry) bool {
		body.Flows++
		t.InsertLoopItem(body.Key, body.Flows, item.Value)
		return true
	})
	t.PutElementInstance(body)
	use(t, v.ProcessInstanceKey, func(u *state.Usage) { u.LargestLoop = max(u.LargestLoop, body.Flows) })
}

func eventTarget(t *state.Tables, v *record.ProcessEvent) *bpmn.Element {
	return t.Definition(v.ProcessDefinitionKey).Graph.Element(v.TargetElementID)
}

// isBody reports whether an event is that of a multi-instance body, not of the activity with the same id.
func isBody(t *state.Tables, v *record.ProcessEvent, target *bpmn.Element) bool {
	return target.Loop != nil && int(t.ElementInstance(v.ScopeKey).ElementIndex) == target.Index
}

// interrupt drops the tokens that are under way in a scope. Only the event sub-process by, unless 0, may continue.
func interrupt(t *state.Tables, scope *state.ElementInstance, by int64) {
	scope.Interrupted, scope.Interrupter, scope.Flows = true, by, 0
	t.DeleteTakenFlows(scope.Key)
	t.PutElementInstance(scope)
}
