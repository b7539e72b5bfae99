package rest

import "github.com/payhub/payhub/engine/gatewaypb"

// migrationPlan is the target of a migration, and how elements are mapped to it.
type migrationPlan struct {
	Target   key              `json:"targetProcessDefinitionKey"`
	Mappings []elementMapping `json:"mappingInstructions"`
}

type elementMapping struct {
	Source string `json:"sourceElementId"`
	Target string `json:"targetElementId"`
}

func (p *migrationPlan) request() (*gatewaypb.MigrateProcessInstanceRequest_MigrationPlan, error) {
	if p.Target == 0 {
		return nil, invalid("targetProcessDefinitionKey is missing")
	}
	plan := &gatewaypb.MigrateProcessInstanceRequest_MigrationPlan{TargetProcessDefinitionKey: int64(p.Target)}
	for _, m := range p.Mappings {
		plan.MappingInstructions = append(plan.MappingInstructions,
			&gatewaypb.MigrateProcessInstanceRequest_MappingInstruction{SourceElementId: m.Source, TargetElementId: m.Target})
	}
	return plan, nil
}

func (a *api) migrateProcessInstance(c *call) (any, error) {
	var body struct {
		migrationPlan
		OperationReference *long `json:"operationReference"`
	}
	instance, err := c.keyed("processInstanceKey", &body)
	if err != nil {
		return nil, err
	}
	plan, err := body.request()
	if err != nil {
		return nil, err
	}
	_, err = a.Engine.MigrateProcessInstance(c.Context(), &gatewaypb.MigrateProcessInstanceRequest{
		ProcessInstanceKey: instance, MigrationPlan: plan, OperationReference: body.OperationReference.reference(),
	})
	return nil, err
}
