package enginequery

import (
	"cmp"
	"context"

	"github.com/payhub/payhub/engine/gateway/rest"
	"github.com/payhub/payhub/internal/ops"
)

// ProcessDefinitions implements rest.Queries.
func (q *Queries) ProcessDefinitions(ctx context.Context, s rest.Search) (rest.Found[rest.ProcessDefinition], error) {
	var failed error
	found, err := search(ctx, s, "processDefinitionKey", q.find.Definitions, func(d *ops.Definition) rest.ProcessDefinition {
		form, err := q.models.StartFormID(ctx, d.Key)
		failed = cmp.Or(failed, err)
		state := "ACTIVE"
		if d.DeletedAt != 0 {
			state = "DELETED"
		}
		return rest.ProcessDefinition{
			Key: d.Key, ID: d.ProcessID, Name: d.Name, Version: d.Version, VersionTag: d.VersionTag, ResourceName: d.ResourceName, Tenant: tenant,
			HasStartForm: form != "", State: state,
		}
	})
	return found, cmp.Or(err, statusOf(failed))
}

// ProcessDefinition implements rest.Queries.
func (q *Queries) ProcessDefinition(ctx context.Context, key int64) (rest.ProcessDefinition, error) {
	return one(q.ProcessDefinitions(ctx, byKey("processDefinitionKey", key)))
}

// ProcessDefinitionXML implements rest.Queries.
func (q *Queries) ProcessDefinitionXML(ctx context.Context, key int64) (string, error) {
	d, err := q.store.Definition(ctx, key)
	return d.XML, statusOf(err)
}

// DefinitionStatistics implements rest.Queries.
func (q *Queries) DefinitionStatistics(ctx context.Context, definition int64) ([]rest.ElementStatistics, error) {
	return statistics(q.store.ElementCounts(ctx, definition))
}

func statistics(counts []ops.ElementCount, err error) ([]rest.ElementStatistics, error) {
	all := make([]rest.ElementStatistics, 0, len(counts))
	for _, c := range counts {
		all = append(all, rest.ElementStatistics{ElementID: c.ElementID, Active: c.Active, Canceled: c.Terminated, Incidents: c.Incidents, Completed: c.Completed})
	}
	return all, statusOf(err)
}

// InstanceStatistics implements rest.Queries.
func (q *Queries) InstanceStatistics(ctx context.Context, instance int64) ([]rest.ElementStatistics, error) {
	if _, err := q.ProcessInstance(ctx, instance); err != nil {
		return nil, err
	}
	return q.ElementStatistics(ctx, byKey("processInstanceKey", instance))
}
