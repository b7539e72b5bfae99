package process

import (
	"github.com/payhub/payhub/engine/element"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// resourceDeletionDelete deletes a process definition, a DMN resource with its decisions, a form or a linked resource.
// Partition 1 decides and distributes the command under the deletion's key. A client's command at another partition is a dry run,
// which the gateway uses to find running instances there.
func resourceDeletionDelete(s *step.Step, command *record.Record) {
	v := command.Value.(*record.ResourceDeletion)
	decision := s.View.Decision(v.ResourceKey)
	if decision != nil && len(decisionsOf(s, decision.DecisionRequirementsKey)) == 1 { // the decision stands for its resource
		resource := *v
		resource.ResourceKey, v = decision.DecisionRequirementsKey, &resource
	}
	remove := remover(s, v.ResourceKey)
	switch {
	case command.Key > 0:
		if remove != nil { // a partition that was added later may never have received the resource
			deleteResource(s, command.Key, v, remove)
		}
		s.Send(coordinator, command.Key, record.CommandDistributionAcknowledge, deletionAt(s.Partition()))
	case s.View.DeployedDefinition(v.ResourceKey) != nil && s.View.HasInstances(v.ResourceKey):
		s.Reject(command, record.InvalidState, "Expected to delete resource with key `%d` but there are still running instances", v.ResourceKey)
	case s.Partition() != coordinator:
		s.Respond(-1, record.ResourceDeletionDeleting, v)
	case remove == nil && decision != nil:
		s.Reject(command, record.InvalidState, "Expected to delete decision '%s', but its DMN resource has other decisions too. "+
			"To delete all of them, delete the resource with key `%d`", decision.DecisionID, decision.DecisionRequirementsKey)
	case remove == nil:
		s.Reject(command, record.NotFound, "Expected to delete resource but no resource found with key `%d`", v.ResourceKey)
	default:
		key := s.NextKey()
		deleteResource(s, key, v, remove)
		distributeDeletion(s, key, v)
		s.Respond(key, record.ResourceDeletionDeleted, v)
	}
}

func deleteResource(s *step.Step, key int64, v *record.ResourceDeletion, remove func()) {
	s.Emit(key, record.ResourceDeletionDeleting, v)
	remove()
	s.Emit(key, record.ResourceDeletionDeleted, v)
}

// remover returns the function that removes a resource; nil if there is no such resource.
func remover(s *step.Step, key int64) func() {
	if definition := s.View.DeployedDefinition(key); definition != nil {
		return func() { deleteProcess(s, definition) }
	}
	if graph := s.View.DecisionRequirements(key); graph != nil {
		return func() { deleteDecisions(s, graph) }
	}
	if form := s.View.FormByKey(key); form != nil {
		return func() { s.Emit(s.NextKey(), record.FormDeleted, form) }
	}
	if linked := s.View.ResourceByKey(key); linked != nil {
		return func() { s.Emit(s.NextKey(), record.ResourceDeleted, linked) }
	}
	return nil
}

// deleteProcess deletes a definition. If it was the latest version, the previous one takes over the start events.
func deleteProcess(s *step.Step, d *state.Definition) {
	successor := successorOf(s, d)
	deleted := d.Process
	deleted.Resource, deleted.Checksum = nil, nil
	s.Emit(s.NextKey(), record.ProcessDeleting, &deleted)
	closeStarts(s, d)
	s.Emit(s.NextKey(), record.ProcessDeleted, &deleted)
	if successor != nil {
		openStarts(s, successor)
	}
}

// successorOf returns the version that takes over the start events when d is deleted; nil if none does.
func successorOf(s *step.Step, d *state.Definition) *incoming {
	if s.View.LatestDefinition(d.TenantID, d.BpmnProcessID).Key != d.Key {
		return nil
	}
	previous := s.View.FindDefinition(d.TenantID, d.BpmnProcessID, func(p *record.Process) bool { return p.Version < d.Version })
	if previous == nil {
		return nil
	}
	return &incoming{graph: previous.Graph, starts: element.InheritedCycles(s, d, previous.Graph), metadata: record.ProcessMetadata{
		BpmnProcessID: previous.BpmnProcessID, ProcessDefinitionKey: previous.Key, TenantID: previous.TenantID,
	}}
}

func decisionsOf(s *step.Step, resource int64) (decisions []*record.Decision) {
	s.View.EachDecision(resource, func(d *record.Decision) bool { // their keys follow the resource's
		if d.DecisionRequirementsKey != resource {
			return false
		}
		decisions = append(decisions, d)
		return true
	})
	return decisions
}

func deleteDecisions(s *step.Step, graph *record.DecisionRequirements) {
	for _, d := range decisionsOf(s, graph.DecisionRequirementsKey) {
		s.Emit(s.NextKey(), record.DecisionDeleted, d)
	}
	s.Emit(s.NextKey(), record.DecisionRequirementsDeleted, graph)
}

func distributeDeletion(s *step.Step, key int64, v *record.ResourceDeletion) {
	if s.Partitions() > coordinator {
		s.Emit(key, record.CommandDistributionStarted, deletionAt(coordinator))
	}
	for p := int32(coordinator + 1); p <= s.Partitions(); p++ {
		s.Emit(key, record.CommandDistributionDistributing, deletionAt(p))
		s.Send(p, key, record.ResourceDeletionDelete, v)
	}
}

func deletionAt(partition int32) *record.CommandDistribution {
	v := distribution(partition)
	v.Of, v.To = record.ResourceDeletionValue, record.ResourceDeletionDelete
	return v
}
