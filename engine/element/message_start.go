package element

import (
	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// StartByMessage starts an instance of every process that a message starts and that has not had
// it: unless an instance that a message with the same correlation key started is still active.
// It returns the new instances.
func StartByMessage(s *step.Step, m *state.Message) (started []int64) {
	var starts []*state.MessageStart
	s.View.MessageStarts(m.TenantID, m.Name, func(start *state.MessageStart) bool {
		starts = append(starts, start)
		return true
	})
	for _, start := range starts {
		if s.View.MessageCorrelated(m.Key, start.BpmnProcessID) ||
			m.CorrelationKey != "" && s.View.MessageStartLocked(m.TenantID, start.BpmnProcessID, m.CorrelationKey) {
			continue
		}
		started = append(started, startBy(s, start, m))
	}
	return started
}

// startBy starts an instance of a process with a message.
func startBy(s *step.Step, start *state.MessageStart, m *state.Message) int64 {
	key := s.NextKey()
	correlated := start.MessageStartEventSubscription
	correlated.MessageKey, correlated.CorrelationKey = m.Key, m.CorrelationKey
	correlated.ProcessInstanceKey, correlated.Variables = key, m.Variables
	s.Emit(start.Key, record.MessageStartEventSubscriptionCorrelated, &correlated)
	origin := record.Origin(0)
	if m.CorrelationKey != "" {
		origin = record.StartedByMessage
	}
	startByEvent(s, s.View.Definition(start.ProcessDefinitionKey), key, record.ProcessEvent{TargetElementID: start.StartEventID, Variables: m.Variables}, origin)
	return key
}

// startByEvent starts an instance at the start event whose event has happened.
func startByEvent(s *step.Step, d *state.Definition, key int64, event record.ProcessEvent, origin record.Origin) {
	startRoot(s, RootValue(d, key, origin), event)
}

func startRoot(s *step.Step, root *record.ProcessInstance, event record.ProcessEvent) {
	key := root.ProcessInstanceKey
	event.ScopeKey, event.ProcessInstanceKey, event.ProcessDefinitionKey, event.TenantID = key, key, root.ProcessDefinitionKey, root.TenantID
	s.Emit(s.NextKey(), record.ProcessEventTriggering, &event)
	s.FollowUp(key, record.ActivateElement, root)
}

// StartOnSchedule starts an instance at a timer start event that was due at a time, in ms since the epoch.
func StartOnSchedule(s *step.Step, d *state.Definition, startEvent string, due int64) {
	root := RootValue(d, s.NextKey(), 0)
	noteSchedule(root, d.Graph, due)
	startRoot(s, root, record.ProcessEvent{TargetElementID: startEvent})
}

// RootValue is what the records of a new process instance say.
func RootValue(d *state.Definition, key int64, origin record.Origin) *record.ProcessInstance {
	root := d.Graph.Root()
	return &record.ProcessInstance{
		BpmnProcessID: d.BpmnProcessID, Version: d.Version, ProcessDefinitionKey: d.Key, ProcessInstanceKey: key,
		ElementID: root.ID, FlowScopeKey: -1, BpmnElementType: root.Type.String(), BpmnEventType: bpmn.EventUnspecified.String(),
		ParentProcessInstanceKey: -1, ParentElementInstanceKey: -1, TenantID: d.TenantID, Origin: origin,
	}
}

// StartByBufferedMessage starts the next instance of a process with the oldest buffered message
// of a correlation key that the process has not had: the instance that was before it has ended.
func StartByBufferedMessage(s *step.Step, before *state.StartedByMessage) {
	latest := s.View.LatestDefinition(before.TenantID, before.BpmnProcessID)
	if latest == nil {
		return
	}
	var oldest *state.Message
	var itsStart *state.MessageStart
	s.View.MessageStartsOf(latest.Key, func(start *state.MessageStart) bool {
		m := state.NextMessage(s.View, before.TenantID, start.MessageName, before.CorrelationKey, before.BpmnProcessID, s.Now())
		if m != nil && (oldest == nil || m.Key < oldest.Key) {
			oldest, itsStart = m, start
		}
		return true
	})
	if oldest != nil {
		startBy(s, itsStart, oldest)
	}
}
