package enginequery

import (
	"context"

	"github.com/payhub/payhub/engine/gateway/rest"
	"github.com/payhub/payhub/hub/ops"
)

// ProcessDefinitions implements rest.Queries.
func (q *Queries) ProcessDefinitions(ctx context.Context, s rest.Search) (rest.Found[rest.ProcessDefinition], error) {
	return search(ctx, s, "processDefinitionKey", q.find.Definitions, func(d *ops.Definition) rest.ProcessDefinition {
		return rest.ProcessDefinition{
			Key: d.Key, ID: d.ProcessID, Name: d.Name, Version: d.Version, VersionTag: d.VersionTag, ResourceName: d.ResourceName, Tenant: tenant,
			HasStartForm: q.startFormID(ctx, d.Key, d.ProcessID) != "",
		}
	})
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
	counts, err := q.store.ElementCounts(ctx, definition)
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
	var all []rest.ElementStatistics
	at := map[string]int{}
	for page := (ops.Page{Limit: 1000}); ; {
		list, err := q.store.Elements(ctx, ops.ElementFilter{InstanceKey: instance}, page)
		if err != nil {
			return nil, statusOf(err)
		}
		for i := range list.Items {
			e := &list.Items[i]
			if _, known := at[e.ElementID]; !known {
				at[e.ElementID] = len(all)
				all = append(all, rest.ElementStatistics{ElementID: e.ElementID})
			}
			count(&all[at[e.ElementID]], e)
		}
		if page.After = list.Next; list.Next == "" {
			return all, nil
		}
	}
}

// count adds an element instance to the statistics of its element.
func count(s *rest.ElementStatistics, e *ops.Element) {
	switch e.State {
	case ops.Active.String():
		s.Active++
	case ops.Completed.String():
		s.Completed++
	default:
		s.Canceled++
	}
	if e.HasIncident {
		s.Incidents++
	}
}
