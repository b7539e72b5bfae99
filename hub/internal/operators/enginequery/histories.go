package enginequery

import (
	"context"
	"fmt"

	"github.com/payhub/payhub/engine/gateway/rest"
	"github.com/payhub/payhub/internal/ops"
)

var _ rest.HistoryQueries = (*Queries)(nil)

// histories is the part of [Queries] that reads how instances got to where they are.
type histories struct{ find ops.Finder }

// SequenceFlows implements rest.HistoryQueries.
func (q histories) SequenceFlows(ctx context.Context, key int64) (flows []rest.SequenceFlow, _ error) {
	unchanged := func(i *ops.Instance) ops.Instance { return *i }
	instance, err := one(search(ctx, byKey("processInstanceKey", key), "", q.find.Instances, unchanged))
	if err != nil {
		return nil, err
	}
	ids, err := q.find.SequenceFlows(ctx, key)
	for _, id := range ids {
		flows = append(flows, rest.SequenceFlow{
			ID: fmt.Sprintf("%d_%s", key, id), ElementID: id, InstanceKey: key, DefinitionID: instance.ProcessID,
			DefinitionKey: instance.DefinitionKey, Tenant: tenant,
		})
	}
	return flows, statusOf(err)
}

// CorrelatedMessages implements rest.HistoryQueries.
func (q histories) CorrelatedMessages(ctx context.Context, s rest.Search) (rest.Found[rest.CorrelatedMessage], error) {
	return search(ctx, s, "", q.find.Correlations, func(c *ops.Correlation) rest.CorrelatedMessage {
		return rest.CorrelatedMessage{
			SubscriptionKey: c.SubscriptionKey, MessageKey: c.MessageKey, MessageName: c.Name, CorrelationKey: c.CorrelationKey,
			CorrelationTime: rest.Time(c.CorrelatedAt), ElementID: c.ElementID, ElementKey: c.ElementKey, Partition: c.Partition(),
			InstanceKey: c.InstanceKey, DefinitionID: c.ProcessID, DefinitionKey: c.DefinitionKey, Tenant: tenant,
		}
	})
}

// CallTreeIncidents implements rest.HistoryQueries.
func (q histories) CallTreeIncidents(ctx context.Context, instance int64, s rest.Search) (rest.Found[rest.Incident], error) {
	return search(ctx, s, "incidentKey", func(ctx context.Context, t ops.Terms, p ops.Page) (ops.List[ops.Incident], error) {
		return q.find.CallTreeIncidents(ctx, instance, t, p)
	}, incidentOf)
}

// ElementStatistics implements rest.HistoryQueries.
func (q histories) ElementStatistics(ctx context.Context, instances rest.Search) ([]rest.ElementStatistics, error) {
	return statistics(q.find.ElementCounts(ctx, filterOf(instances)))
}
