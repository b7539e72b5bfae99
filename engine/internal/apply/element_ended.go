package apply

import (
	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// elementEnded removes an element instance, completed or terminated, with all that is kept for
// it, and takes it out of its scope.
func elementEnded(t *state.Tables, r *record.Record) {
	e := t.ElementInstance(r.Key)
	_, element := t.Element(e)
	t.DeleteVariables(e.Key)
	if r.Intent == record.ElementTerminated {
		// What completes has taken its event and joined its flows.
		t.DeleteProcessEvent(e.Key)
		if len(element.Starts) > 0 || element.Type == bpmn.AdHocSubProcessInnerInstance {
			t.DeleteTakenFlows(e.Key)
		}
	}
	if e.Interrupter != 0 {
		t.DeleteProcessEvent(e.Interrupter)
	}
	if element.Loop != nil {
		t.DeleteLoopItems(e.Key)
	}
	t.DeleteElementInstance(e)
	if e.RootKey != 0 {
		use(t, e.RootKey, func(u *state.Usage) { u.Descendants = max(0, u.Descendants-1) })
	}
	if e.Origin&record.Instructed != 0 {
		t.DeleteRuntimeInstructions(e.Key)
	}
	if e.Origin&record.StartedByMessage != 0 {
		if started := t.StartedByMessage(e.Key); started != nil {
			t.UnlockMessageStart(e.Key, started)
		}
	}
	if r.Intent == record.ElementTerminated && e.Origin&record.ResultAwaited != 0 && t.AwaitResult(e.Key) != nil {
		t.DeleteAwaitResult(e.Key)
	}
	if scope := t.ElementInstance(e.FlowScopeKey); e.FlowScopeKey >= 0 && scope != nil {
		scope.Children--
		if r.Intent == record.ElementCompleted && element.Event == bpmn.EventTerminate {
			interrupt(t, scope, 0)
		}
		if e.Loop.Counter > 0 && element.Loop == nil && r.Intent == record.ElementCompleted {
			scope.Loop.Completed++
		} else if e.Loop.Counter > 0 && element.Loop == nil {
			scope.Loop.Terminated++
		}
		t.PutElementInstance(scope)
	}
}
