package action

import (
	"context"
	"encoding/json"
	"maps"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/gatewaypb"
)

// Gateway implements [Engine] with a client of the gateway.
type Gateway struct{ *sdk.Client }

// SetVariables sets variables of an element instance.
func (g Gateway) SetVariables(ctx context.Context, elementInstanceKey int64, variables any) error {
	text, err := json.Marshal(variables)
	if err != nil {
		return err
	}
	_, err = g.Gateway().SetVariables(ctx, &gatewaypb.SetVariablesRequest{ElementInstanceKey: elementInstanceKey, Variables: string(text)})
	return err
}

// UpdateJobRetries sets the retries of a job.
func (g Gateway) UpdateJobRetries(ctx context.Context, jobKey int64, retries int32) error {
	_, err := g.Gateway().UpdateJobRetries(ctx, &gatewaypb.UpdateJobRetriesRequest{JobKey: jobKey, Retries: retries})
	return err
}

// ResolveIncident resolves an incident.
func (g Gateway) ResolveIncident(ctx context.Context, incidentKey int64) error {
	_, err := g.Gateway().ResolveIncident(ctx, &gatewaypb.ResolveIncidentRequest{IncidentKey: incidentKey})
	return err
}

// Migrate implements [Engine].
func (g Gateway) Migrate(ctx context.Context, instance, definition int64, elements map[string]string) error {
	_, err := g.Gateway().MigrateProcessInstance(ctx, MigrationRequest(instance, definition, elements))
	return err
}

// MigrationRequest maps elements, source to target, in a stable order.
func MigrationRequest(instance, definition int64, elements map[string]string) *gatewaypb.MigrateProcessInstanceRequest {
	plan := &gatewaypb.MigrateProcessInstanceRequest_MigrationPlan{TargetProcessDefinitionKey: definition}
	for _, source := range slices.Sorted(maps.Keys(elements)) {
		plan.MappingInstructions = append(plan.MappingInstructions,
			&gatewaypb.MigrateProcessInstanceRequest_MappingInstruction{SourceElementId: source, TargetElementId: elements[source]})
	}
	return &gatewaypb.MigrateProcessInstanceRequest{ProcessInstanceKey: instance, MigrationPlan: plan}
}
