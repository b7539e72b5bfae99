package admin

import (
	"context"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protojson"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/hub/internal/operators/action/migration"
)

// checkMigration rejects a migration that cannot work, before it costs an approval.
func (k *Kinds) checkMigration(ctx context.Context, c Command) error {
	var r gatewaypb.MigrateProcessInstanceRequest
	if k.Store == nil || c.Method != "MigrateProcessInstance" || protojson.Unmarshal(c.Request, &r) != nil {
		return nil
	}
	elements, plan := map[string]string{}, r.GetMigrationPlan()
	for _, i := range plan.GetMappingInstructions() {
		elements[i.GetSourceElementId()] = i.GetTargetElementId()
	}
	obstacle := migration.NewPlanner(k.Store).Obstacle(ctx, r.GetProcessInstanceKey(), plan.GetTargetProcessDefinitionKey(), elements)
	if obstacle != "" {
		return status.Error(codes.FailedPrecondition, obstacle)
	}
	return nil
}
