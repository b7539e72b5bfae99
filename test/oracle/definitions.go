package oracle

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/payhub/payhub/engine/coretest"
	"github.com/payhub/payhub/engine/gatewaypb"
)

// deletionOutcome deletes a resource and reads the outcome from the records, because the test kit's gateway never responds to this call.
func (b *Backend) deletionOutcome(ctx context.Context, key int64) error {
	before, err := b.Records(0)
	if err != nil {
		return err
	}
	short, cancel := context.WithTimeout(ctx, 300*time.Millisecond)
	defer cancel()
	_, _ = b.gateway.DeleteResource(short, &gatewaypb.DeleteResourceRequest{ResourceKey: key})
	if err := b.server.Idle(); err != nil {
		return err
	}
	records, err := b.Records(len(before))
	if err != nil {
		return err
	}
	for _, r := range records {
		switch {
		case r.ValueType != "RESOURCE_DELETION":
		case r.RecordType == "COMMAND_REJECTION":
			return fmt.Errorf("rejected with code '%s': %s", r.RejectionType, r.RejectionReason)
		case r.Intent == "DELETED":
			return nil
		}
	}
	return fmt.Errorf("the deletion of %d has no outcome", key)
}

func (b *Backend) migrate(ctx context.Context, r coretest.Request, c *coretest.Migrate) error {
	plan := &gatewaypb.MigrateProcessInstanceRequest_MigrationPlan{TargetProcessDefinitionKey: r.Keys[c.Process]}
	for _, m := range c.Mappings {
		plan.MappingInstructions = append(plan.MappingInstructions,
			&gatewaypb.MigrateProcessInstanceRequest_MappingInstruction{SourceElementId: m[0], TargetElementId: m[1]})
	}
	_, err := b.gateway.MigrateProcessInstance(ctx, &gatewaypb.MigrateProcessInstanceRequest{ProcessInstanceKey: r.Key, MigrationPlan: plan})
	return err
}

func (b *Backend) start(ctx context.Context, c *coretest.Start) error {
	request := &gatewaypb.CreateProcessInstanceRequest{BpmnProcessId: c.Process, Version: -1, Variables: c.Variables}
	for _, id := range c.At {
		request.StartInstructions = append(request.StartInstructions, &gatewaypb.ProcessInstanceCreationStartInstruction{ElementId: id})
	}
	_, err := b.gateway.CreateProcessInstance(ctx, request)
	return err
}

// creation is the record of a Start. The test kit's gateway would drop its runtime instructions.
func creation(c *coretest.Start) map[string]any {
	at, until := []any{}, []any{}
	for _, id := range c.At {
		at = append(at, map[string]string{"elementId": id})
	}
	for _, id := range c.Until {
		until = append(until, map[string]string{"type": "TERMINATE_PROCESS_INSTANCE", "afterElementId": id})
	}
	return map[string]any{
		"bpmnProcessId": c.Process, "variables": json.RawMessage(cmp.Or(c.Variables, "{}")), "startInstructions": at, "runtimeInstructions": until,
	}
}
