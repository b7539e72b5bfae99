package enginequery

import (
	"cmp"
	"context"

	"github.com/payhub/payhub/engine/gateway/rest"
	"github.com/payhub/payhub/internal/ops"
)

// Jobs implements rest.Queries.
func (q *Queries) Jobs(ctx context.Context, s rest.Search) (rest.Found[rest.Job], error) {
	return search(ctx, s, "jobKey", q.find.Jobs, func(j *ops.Job) rest.Job {
		state := "CREATED"
		if j.Error != "" {
			state = "FAILED"
		}
		return rest.Job{
			Key: j.Key, Type: j.Type, Worker: j.Worker, State: state, Kind: cmp.Or(j.Kind, "BPMN_ELEMENT"), ListenerEvent: cmp.Or(j.ListenerEvent, "UNSPECIFIED"), Retries: j.Retries,
			Retried: j.Error != "" && j.Retries > 0, ErrorMessage: j.Error, Deadline: rest.Time(j.Deadline), CustomHeaders: map[string]string{},
			ElementID: j.ElementID, ElementKey: j.ElementKey, InstanceKey: j.InstanceKey, DefinitionID: j.ProcessID, DefinitionKey: j.DefinitionKey, Tenant: tenant,
		}
	})
}

// Incidents implements rest.Queries.
func (q *Queries) Incidents(ctx context.Context, s rest.Search) (rest.Found[rest.Incident], error) {
	return search(ctx, s, "incidentKey", q.find.Incidents, incidentOf)
}

func incidentOf(i *ops.Incident) rest.Incident {
	state := "ACTIVE"
	if i.ResolvedAt != 0 {
		state = "RESOLVED"
	}
	return rest.Incident{
		Key: i.Key, ErrorType: i.ErrorType, ErrorMessage: i.Error, State: state, CreationTime: rest.Time(i.CreatedAt),
		ElementID:  i.ElementID,
		ElementKey: i.ElementKey, JobKey: i.JobKey, InstanceKey: i.InstanceKey, DefinitionID: i.ProcessID,
		DefinitionKey: i.DefinitionKey, Tenant: tenant,
	}
}

// Incident implements rest.Queries.
func (q *Queries) Incident(ctx context.Context, key int64) (rest.Incident, error) {
	return one(q.Incidents(ctx, byKey("incidentKey", key)))
}

// MessageSubscriptions implements rest.Queries.
func (q *Queries) MessageSubscriptions(ctx context.Context, s rest.Search) (rest.Found[rest.MessageSubscription], error) {
	return search(ctx, s, "messageSubscriptionKey", q.find.Subscriptions, func(m *ops.Subscription) rest.MessageSubscription {
		return rest.MessageSubscription{
			Key: m.Key, State: "CREATED", MessageName: m.Name, CorrelationKey: m.CorrelationKey, LastUpdated: rest.Time(m.CreatedAt),
			ElementID: m.ElementID, ElementKey: m.ElementKey, InstanceKey: m.InstanceKey, DefinitionID: m.ProcessID,
			DefinitionKey: m.DefinitionKey, Tenant: tenant,
		}
	})
}
