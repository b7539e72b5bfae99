package process

import (
	"github.com/payhub/payhub/engine/element"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
)

// processInstanceMigrationMigrate moves a process instance to another definition: all of it, or nothing.
func processInstanceMigrationMigrate(s *step.Step, command *record.Record) {
	v := command.Value.(*record.ProcessInstanceMigration)
	root := s.View.ElementInstance(v.ProcessInstanceKey)
	if root == nil || root.FlowScopeKey >= 0 {
		s.Reject(command, record.NotFound, "Expected to migrate process instance but no process instance found with key '%d'", v.ProcessInstanceKey)
		return
	}
	target := s.View.DeployedDefinition(v.TargetProcessDefinitionKey)
	if target == nil {
		s.Reject(command, record.NotFound, "Expected to migrate process instance to process definition but no process definition found with key '%d'",
			v.TargetProcessDefinitionKey)
		return
	}
	if rejection := element.Migrate(s, root, target, v.MappingInstructions); rejection != nil {
		s.Reject(command, rejection.Type, "Expected to migrate process instance '%d' but %s", root.Key, rejection.Reason)
		return
	}
	s.Emit(root.Key, record.ProcessInstanceMigrationMigrated, v)
	s.Respond(root.Key, record.ProcessInstanceMigrationMigrated, v)
}
