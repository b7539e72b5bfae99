package gateway

import (
	"context"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/engine/record"
)

// MigrateProcessInstance implements gatewaypb.GatewayServer.
func (s *Server) MigrateProcessInstance(ctx context.Context, request *gatewaypb.MigrateProcessInstanceRequest) (*gatewaypb.MigrateProcessInstanceResponse, error) {
	plan := request.GetMigrationPlan()
	migration := &record.ProcessInstanceMigration{
		ProcessInstanceKey: request.GetProcessInstanceKey(), TargetProcessDefinitionKey: plan.GetTargetProcessDefinitionKey(),
	}
	for _, i := range plan.GetMappingInstructions() {
		migration.MappingInstructions = append(migration.MappingInstructions,
			record.MappingInstruction{SourceElementID: i.GetSourceElementId(), TargetElementID: i.GetTargetElementId()})
	}
	command := record.NewCommand(migration.ProcessInstanceKey, record.ProcessInstanceMigrationMigrate, migration)
	command.OperationReference = request.GetOperationReference()
	if _, err := s.submitKeyed(ctx, command, "Expected to migrate process instance but no process instance found with key '%d'"); err != nil {
		return nil, err
	}
	return &gatewaypb.MigrateProcessInstanceResponse{}, nil
}
