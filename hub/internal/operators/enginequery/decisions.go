package enginequery

import (
	"cmp"
	"context"
	"fmt"

	"github.com/payhub/payhub/engine/gateway/rest"
	"github.com/payhub/payhub/internal/ops"
)

var _ rest.DecisionQueries = (*Queries)(nil)

// decisions is the part of [Queries] that reads decisions and their evaluations.
type decisions struct{ find ops.Finder }

// DecisionDefinitions implements rest.DecisionQueries.
func (q decisions) DecisionDefinitions(ctx context.Context, s rest.Search) (rest.Found[rest.DecisionDefinition], error) {
	var keys []any
	found, err := search(ctx, s, "decisionDefinitionKey", q.find.Decisions, func(d *ops.Decision) rest.DecisionDefinition {
		keys = append(keys, d.RequirementsKey)
		return rest.DecisionDefinition{
			Key: d.Key, ID: d.ID, Name: d.Name, Version: d.Version, RequirementsKey: d.RequirementsKey, RequirementsID: d.RequirementsID, Tenant: tenant,
		}
	})
	if err != nil {
		return found, err
	}
	resources := map[int64]ops.DecisionRequirements{}
	err = related(ctx, "decisionRequirementsKey", keys, q.find.DecisionRequirements, func(r *ops.DecisionRequirements) {
		resources[r.Key] = *r
	})
	for i := range found.Items {
		d := &found.Items[i]
		d.RequirementsName, d.RequirementsVersion = resources[d.RequirementsKey].Name, resources[d.RequirementsKey].Version
	}
	return found, err
}

// DecisionRequirements implements rest.DecisionQueries.
func (q decisions) DecisionRequirements(ctx context.Context, s rest.Search) (rest.Found[rest.DecisionRequirements], error) {
	return search(ctx, s, "decisionRequirementsKey", q.find.DecisionRequirements, func(d *ops.DecisionRequirements) rest.DecisionRequirements {
		return rest.DecisionRequirements{Key: d.Key, ID: d.ID, Name: d.Name, Version: d.Version, ResourceName: d.ResourceName, Tenant: tenant}
	})
}

// DecisionXML implements rest.DecisionQueries.
func (q decisions) DecisionXML(ctx context.Context, key int64) (string, error) {
	xml, err := q.find.DecisionXML(ctx, key)
	return xml, statusOf(err)
}

// DecisionInstances implements rest.DecisionQueries.
func (q decisions) DecisionInstances(ctx context.Context, s rest.Search) (rest.Found[rest.DecisionInstance], error) {
	found, err := search(ctx, s, "decisionEvaluationKey", q.find.DecisionInstances, decisionInstance)
	if err != nil {
		return found, err
	}
	return found, q.setRoots(ctx, found.Items)
}

// setRoots sets the decision that each evaluation was requested for, which is evaluated last. A failed evaluation may not have reached it.
func (q decisions) setRoots(ctx context.Context, items []rest.DecisionInstance) error {
	var evaluations []any
	for i := range items {
		evaluations = append(evaluations, items[i].EvaluationKey)
	}
	counts, succeeded := map[int64]int{}, map[string]int64{}
	err := related(ctx, "decisionEvaluationKey", evaluations, q.find.DecisionInstances, func(d *ops.DecisionInstance) {
		counts[d.EvaluationKey]++
		if d.Failure == "" {
			succeeded[d.ID] = d.DecisionKey
		}
	})
	for i := range items {
		evaluation := items[i].EvaluationKey
		last := fmt.Sprintf("%d-%d", evaluation, counts[evaluation])
		items[i].RootDecisionKey = cmp.Or(succeeded[last], -1)
	}
	return err
}

// DecisionInstance implements rest.DecisionQueries.
func (q decisions) DecisionInstance(ctx context.Context, id string) (rest.DecisionInstanceDetails, error) {
	d, err := q.find.DecisionInstance(ctx, id)
	if err != nil {
		return rest.DecisionInstanceDetails{}, statusOf(err)
	}
	items := []rest.DecisionInstance{decisionInstance(&d)}
	err = q.setRoots(ctx, items)
	details := rest.DecisionInstanceDetails{DecisionInstance: items[0]}
	for _, in := range d.Trace.Inputs {
		details.Inputs = append(details.Inputs, rest.DecisionInput(in))
	}
	for _, r := range d.Trace.Rules {
		rule := rest.DecisionRule{ID: r.ID, Index: r.Index, Outputs: []rest.DecisionOutput{}}
		for _, out := range r.Outputs {
			rule.Outputs = append(rule.Outputs, rest.DecisionOutput(out))
		}
		details.Rules = append(details.Rules, rule)
	}
	return details, err
}

func decisionInstance(d *ops.DecisionInstance) rest.DecisionInstance {
	state := "EVALUATED"
	if d.Failure != "" {
		state = "FAILED"
	}
	return rest.DecisionInstance{
		ID: d.ID, EvaluationKey: d.EvaluationKey, State: state, EvaluationDate: rest.Time(d.EvaluatedAt), Failure: d.Failure,
		DecisionKey: cmp.Or(d.DecisionKey, -1), DecisionID: d.DecisionID, DecisionName: d.DecisionName, DecisionVersion: d.DecisionVersion, DecisionType: d.DecisionType,
		Result: d.Result, DefinitionKey: cmp.Or(d.DefinitionKey, -1), InstanceKey: cmp.Or(d.InstanceKey, -1), ElementKey: cmp.Or(d.ElementKey, -1), Tenant: tenant,
	}
}
