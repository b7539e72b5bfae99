package element

import (
	"fmt"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// Rejection says why a command cannot be carried out.
type Rejection struct {
	Type   record.RejectionType
	Reason string
}

func invalidArgument(format string, args ...any) *Rejection {
	return &Rejection{record.InvalidArgument, fmt.Sprintf(format, args...)}
}

func invalidState(format string, args ...any) *Rejection {
	return &Rejection{record.InvalidState, fmt.Sprintf(format, args...)}
}

// migration is the plan for one process instance. It is complete and valid before the first event is recorded, because a
// decision cannot be rolled back.
type migration struct {
	*step.Step
	source, target *state.Definition
	mapped         map[string]string     // target id by source id
	moves          []*move               // scopes precede their content
	called         []*Execution          // the element instances of called processes, which stay on their definitions
	compensations  []*state.Compensation // as they will be
}

// move is the migration of one element instance.
type move struct {
	from, to *Execution
	tokens   []*bpmn.SequenceFlow // one entry per token that waits at a join in this scope
	openings []opening            // catch events of the target that no existing subscription is mapped to
	// converted is the native task that replaces the job of a user task; nil otherwise.
	converted *record.UserTask
}

// Migrate moves a process instance to the target definition. After a rejection nothing has changed.
func Migrate(s *step.Step, root *state.ElementInstance, target *state.Definition, instructions []record.MappingInstruction) *Rejection {
	m := &migration{Step: s, source: s.View.Definition(root.ProcessDefinitionKey), target: target, mapped: map[string]string{}}
	if rejection := m.plan(root, instructions); rejection != nil {
		return rejection
	}
	for _, mv := range m.moves {
		m.migrateElement(mv)
		m.migrateTokens(mv)
		m.migrateSubscriptions(mv)
	}
	for _, c := range m.compensations {
		m.Emit(c.Key, record.CompensationSubscriptionMigrated, &c.CompensationSubscription)
	}
	for _, x := range m.called {
		x.Emit(x.Key, record.AncestorMigrated, x.Value)
	}
	return nil
}

// migrateElement migrates an element instance with its job, user task, incidents and variables. A job keeps its type and headers.
func (m *migration) migrateElement(mv *move) {
	x, v := mv.to, mv.to.Value
	if mv.converted != nil {
		mv.from.cancelJob()
	}
	var incidents []*state.Incident
	m.View.IncidentsOf(x.Key, func(i *state.Incident) bool {
		incidents = append(incidents, i)
		return true
	})
	var job *record.Job
	jobKey := x.instance().JobKey
	if jobKey != 0 {
		job = JobValue(m.View, m.View.Job(jobKey))
	}
	x.Emit(x.Key, record.ElementMigrated, v)
	if job != nil {
		job.BpmnProcessID, job.ProcessDefinitionKey, job.ProcessDefinitionVersion, job.ElementID = v.BpmnProcessID, v.ProcessDefinitionKey, v.Version, v.ElementID
		x.Emit(jobKey, record.JobMigrated, job)
		if key := m.View.JobIncident(jobKey); key != 0 {
			incidents = append(incidents, m.View.Incident(key))
		}
	}
	for _, i := range incidents {
		i.BpmnProcessID, i.ProcessDefinitionKey, i.ElementID = v.BpmnProcessID, v.ProcessDefinitionKey, v.ElementID
		x.Emit(i.Key, record.IncidentMigrated, &i.Incident)
	}
	if mv.converted != nil {
		m.createConverted(mv)
	}
	if key := x.instance().UserTaskKey; key != 0 {
		x.Emit(key, record.UserTaskMigrated, &x.userTask().Task)
	}
	var names record.Builder
	m.View.StoredVariables(x.Key).Each(func(e record.Entry) bool {
		names.Add(e.Name, e.KeyOffset, []byte("null"))
		return true
	})
	if names.Len() > 0 {
		x.Emit(x.Key, record.VariableMigrated, &record.Variables{
			ScopeKey: x.Key, ProcessInstanceKey: v.ProcessInstanceKey, ProcessDefinitionKey: v.ProcessDefinitionKey,
			BpmnProcessID: v.BpmnProcessID, Document: names.Document(), TenantID: v.TenantID,
		})
	}
}

// migrateTokens moves the tokens that wait at joins.
func (m *migration) migrateTokens(mv *move) {
	for _, flow := range mv.tokens {
		m.Emit(m.NextKey(), record.SequenceFlowDeleted, mv.from.flowValue(flow))
		flow = m.target.Graph.Flow(m.mapped[flow.ID])
		m.Emit(m.NextKey(), record.SequenceFlowTaken, mv.to.flowValue(flow))
		if flow.Target.Type == bpmn.InclusiveGateway { // in the target, no other token may be able to reach it
			m.FollowUp(0, record.ActivateElement, mv.to.inScope(flow.Target, mv.to.Key))
		}
	}
}

// flowValue is the record of a sequence flow in the scope.
func (x *Execution) flowValue(flow *bpmn.SequenceFlow) *record.ProcessInstance {
	v := x.inScope(flow.Target, x.Key)
	v.ElementID, v.BpmnElementType, v.BpmnEventType = flow.ID, bpmn.SequenceFlowElement.String(), bpmn.EventUnspecified.String()
	return v
}

// migrateSubscriptions closes the subscriptions of unmapped catch events, migrates those of mapped ones and opens the new ones.
// A migrated timer keeps its due date, and a migrated subscription its name and correlation key.
func (m *migration) migrateSubscriptions(mv *move) {
	x := mv.to
	mv.from.unsubscribeFrom(func(id string) bool { return m.mapped[id] == "" })
	var timers []*state.Timer
	m.View.TimersOf(x.Key, func(t *state.Timer) bool {
		timers = append(timers, t)
		return true
	})
	var subscriptions []*state.ProcessMessageSubscription
	m.View.ProcessMessageSubscriptionsOf(x.Key, func(s *state.ProcessMessageSubscription) bool {
		if !s.Closing {
			subscriptions = append(subscriptions, s)
		}
		return true
	})
	signals := m.View.SignalSubscriptionsOf(x.Key)
	m.migrateConditions(mv)
	x.open(mv.openings)
	for _, s := range subscriptions {
		event := m.target.Graph.Element(m.mapped[s.ElementID])
		s.BpmnProcessID, s.ElementID, s.IsInterrupting = m.target.BpmnProcessID, event.ID, triggersOnce(event)
		x.Emit(s.Key, record.ProcessMessageSubscriptionMigrated, &s.ProcessMessageSubscription)
		x.Send(x.PartitionFor(s.CorrelationKey), -1, record.MessageSubscriptionMigrate, &record.MessageSubscription{
			ProcessInstanceKey: s.ProcessInstanceKey, ElementInstanceKey: s.ElementInstanceKey, BpmnProcessID: s.BpmnProcessID,
			MessageName: s.MessageName, MessageKey: -1, CorrelationKey: s.CorrelationKey, IsInterrupting: s.IsInterrupting,
			TenantID: s.TenantID,
		})
	}
	for _, t := range timers {
		t.ProcessDefinitionKey, t.TargetElementID = m.target.Key, m.mapped[t.TargetElementID]
		x.Emit(t.Key, record.TimerMigrated, &t.Timer)
	}
	for _, s := range signals {
		s.ProcessDefinitionKey, s.BpmnProcessID, s.CatchEventID = m.target.Key, m.target.BpmnProcessID, m.mapped[s.CatchEventID]
		x.Emit(s.Key, record.SignalSubscriptionMigrated, &s.SignalSubscription)
	}
}

// migrateConditions gives the mapped conditional subscriptions the conditions of their targets. A changed condition is evaluated at
// once, like that of a new subscription. An unchanged one is not, because a non-interrupting event would trigger a second time.
func (m *migration) migrateConditions(mv *move) {
	if !m.source.Graph.Has(bpmn.EventConditional) {
		return
	}
	x := mv.to
	for _, old := range m.View.ConditionalSubscriptionsOf(x.Key) {
		event := m.target.Graph.Element(m.mapped[old.CatchEventID])
		v := conditionalSubscription(m.target, event, old.ProcessInstanceKey, x.Key)
		x.Emit(old.Key, record.ConditionalSubscriptionMigrated, v)
		if v.Condition != old.Condition && holds(x.Step, event.Condition, x.seen(x.Key)) {
			x.FollowUp(old.Key, record.ConditionalSubscriptionTrigger, v)
		}
	}
}
