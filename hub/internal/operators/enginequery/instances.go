package enginequery

import (
	"cmp"
	"context"

	"github.com/payhub/payhub/engine/gateway/rest"
	"github.com/payhub/payhub/internal/ops"
)

// ProcessInstances implements rest.Queries.
func (q *Queries) ProcessInstances(ctx context.Context, s rest.Search) (rest.Found[rest.ProcessInstance], error) {
	definitions := map[int64]ops.Definition{} // each is read once for its name
	var failed error
	found, err := search(ctx, s, "processInstanceKey", q.find.Instances, func(i *ops.Instance) rest.ProcessInstance {
		definition, known := definitions[i.DefinitionKey]
		if !known {
			if definition, failed = q.definition(ctx, i.DefinitionKey, failed); definition.Name == "" {
				definition.Name = i.ProcessID
			}
			definitions[i.DefinitionKey] = definition
		}
		return rest.ProcessInstance{
			Key: i.Key, DefinitionID: i.ProcessID, DefinitionName: definition.Name, DefinitionVersion: i.Version, DefinitionTag: definition.VersionTag,
			DefinitionKey: i.DefinitionKey, ParentKey: i.ParentKey, ParentElementKey: i.ParentElementKey, StartDate: rest.Time(i.StartedAt),
			EndDate: rest.Time(i.EndedAt), State: i.State.String(), HasIncident: i.HasIncident, Tenant: tenant, Tags: append([]string{}, i.Tags...),
			BusinessID: i.BusinessID,
		}
	})
	if err == nil {
		err = statusOf(failed)
	}
	return found, err
}

// definition reads a definition without its model, unless something failed before. One that is not there has no name.
func (q *Queries) definition(ctx context.Context, key int64, failed error) (ops.Definition, error) {
	if failed != nil {
		return ops.Definition{}, failed
	}
	list, err := q.store.Definitions(ctx, ops.DefinitionFilter{Key: key}, ops.Page{Limit: 1})
	if err != nil || len(list.Items) == 0 {
		return ops.Definition{}, err
	}
	return list.Items[0], nil
}

// ProcessInstance implements rest.Queries.
func (q *Queries) ProcessInstance(ctx context.Context, key int64) (rest.ProcessInstance, error) {
	return one(q.ProcessInstances(ctx, byKey("processInstanceKey", key)))
}

// ElementInstances implements rest.Queries. An element without a name has its id as its name.
func (q *Queries) ElementInstances(ctx context.Context, s rest.Search) (rest.Found[rest.ElementInstance], error) {
	names := names{models: q.models}
	found, err := search(ctx, s, "elementInstanceKey", q.find.Elements, func(e *ops.Element) rest.ElementInstance {
		return rest.ElementInstance{
			Key: e.Key, ElementID: e.ElementID, ElementName: cmp.Or(names.of(ctx, e.DefinitionKey, e.ElementID), e.ElementID), Type: e.Type,
			State: e.State, StartDate: rest.Time(e.EnteredAt), EndDate: rest.Time(e.LeftAt), HasIncident: e.HasIncident,
			IncidentKey: e.IncidentKey,
			Tenant:      tenant, InstanceKey: e.InstanceKey, DefinitionID: e.ProcessID, DefinitionKey: e.DefinitionKey,
		}
	})
	return found, cmp.Or(err, statusOf(names.err))
}

// ElementInstance implements rest.Queries.
func (q *Queries) ElementInstance(ctx context.Context, key int64) (rest.ElementInstance, error) {
	return one(q.ElementInstances(ctx, byKey("elementInstanceKey", key)))
}

// Variables implements rest.Queries.
func (q *Queries) Variables(ctx context.Context, s rest.Search) (rest.Found[rest.Variable], error) {
	return search(ctx, s, "", q.find.Variables, variableOf)
}

func variableOf(v *ops.Variable) rest.Variable {
	return rest.Variable{Key: v.Key, Name: v.Name, Value: string(v.Value), ScopeKey: v.ScopeKey, InstanceKey: v.InstanceKey, Tenant: tenant}
}

// Variable implements rest.Queries.
func (q *Queries) Variable(ctx context.Context, key int64) (rest.Variable, error) {
	return one(q.Variables(ctx, byKey("variableKey", key)))
}
