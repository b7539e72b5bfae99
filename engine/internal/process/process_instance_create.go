package process

import (
	"github.com/payhub/payhub/engine/element"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// processInstanceCreate starts an instance.
func processInstanceCreate(s *step.Step, command *record.Record) {
	if created := create(s, command, command.Value.(*record.ProcessInstanceCreation), 0); created != nil {
		s.Respond(created.ProcessInstanceKey, record.ProcessInstanceCreationCreated, created)
	}
}

// create starts an instance, or rejects the command and returns nil.
func create(s *step.Step, command *record.Record, v *record.ProcessInstanceCreation, origin record.Origin) *record.ProcessInstanceCreation {
	definition := findDefinition(s, command, v.TenantID, v.ProcessDefinitionKey, v.BpmnProcessID, v.Version)
	if definition == nil {
		return nil
	}
	plan, rejection := checkInstructions(s, definition, v)
	if rejection != nil {
		s.Reject(command, rejection.Type, "%s", rejection.Reason)
		return nil
	}
	return startAt(s, definition, v, origin, plan)
}

// start starts an instance of a definition that [startable] returned, at its none start event.
func start(s *step.Step, definition *state.Definition, v *record.ProcessInstanceCreation, origin record.Origin) *record.ProcessInstanceCreation {
	return startAt(s, definition, v, origin, nil)
}

// startAt starts an instance at the elements of the plan, or at the none start event if the plan is nil.
func startAt(s *step.Step, definition *state.Definition, v *record.ProcessInstanceCreation, origin record.Origin,
	plan *element.StartPlan,
) *record.ProcessInstanceCreation {
	if len(v.RuntimeInstructions) > 0 {
		origin |= record.Instructed
	}
	created := *v
	created.BpmnProcessID, created.Version = definition.BpmnProcessID, definition.Version
	created.ProcessDefinitionKey, created.TenantID = definition.Key, definition.TenantID
	created.ProcessInstanceKey = s.NextKey()
	root := element.RootValue(definition, created.ProcessInstanceKey, origin)
	root.Tags, root.BusinessID = v.Tags, v.BusinessID
	element.SetLocal(s, root, root.ProcessInstanceKey, v.Variables)
	s.Emit(created.ProcessInstanceKey, record.ProcessInstanceCreationCreated, &created)
	if plan != nil {
		plan.Start(s, definition, root)
	} else {
		s.FollowUp(root.ProcessInstanceKey, record.ActivateElement, root)
	}
	return &created
}

// noStartEvent is Zeebe's reason for rejecting a creation that has nowhere to start.
const noStartEvent = "Expected to create instance of process with none start event, but there is no such event"

// startable is [findDefinition] for a creation without start instructions: the definition must have a none start event.
func startable(s *step.Step, command *record.Record, tenant string, key int64, id string, version int32) *state.Definition {
	definition := findDefinition(s, command, tenant, key, id, version)
	if definition != nil && definition.Graph.Root().NoneStart == nil {
		s.Reject(command, record.InvalidState, noStartEvent)
		return nil
	}
	return definition
}

// findDefinition finds the definition that a creation names, by key or by id and version. If there is none, it rejects the
// command and returns nil.
func findDefinition(s *step.Step, command *record.Record, tenant string, key int64, id string, version int32) *state.Definition {
	var definition *state.Definition
	switch {
	case key > 0:
		if definition = s.View.DeployedDefinition(key); definition == nil {
			s.Reject(command, record.NotFound, "Expected to find process definition with key '%d', but none found", key)
			return nil
		}
	case id == "":
		s.Reject(command, record.InvalidArgument, "Expected at least a bpmnProcessId or a key greater than -1, but none given")
		return nil
	case version >= 0:
		if definition = s.View.DefinitionVersion(tenant, id, version); definition == nil {
			s.Reject(command, record.NotFound, "Expected to find process definition with process ID '%s' and version '%d', but none found", id, version)
			return nil
		}
	default:
		if definition = s.View.LatestDefinition(tenant, id); definition == nil {
			s.Reject(command, record.NotFound, "Expected to find process definition with process ID '%s', but none found", id)
			return nil
		}
	}
	return definition
}
