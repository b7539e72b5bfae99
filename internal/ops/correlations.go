package ops

import "context"

// Correlation is a message that has reached an instance, or has started one.
type Correlation struct {
	SubscriptionKey, MessageKey, InstanceKey int64
	ElementKey                               int64 // 0 for a start event
	// DefinitionKey is that of the instance. It is read, and not written.
	DefinitionKey        int64
	ProcessID, ElementID string
	Name, CorrelationKey string
	CorrelatedAt         int64
}

// Partition is the partition of the instance.
func (c *Correlation) Partition() int32 { return int32(c.InstanceKey >> partitionBits) }

const (
	correlationColumns = "subscription_key, message_key, instance_key, element_key, process_id, element_id, " +
		"name, correlation_key, correlated_at"
	definitionOfCorrelation = "coalesce((SELECT definition_key FROM instances WHERE instances.key = correlations.instance_key), 0)"
)

func (t *transaction) correlations(all []Correlation) {
	for _, c := range all {
		t.exec("INSERT INTO correlations ("+correlationColumns+") VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)",
			c.SubscriptionKey, c.MessageKey, c.InstanceKey, c.ElementKey, c.ProcessID, c.ElementID, c.Name, c.CorrelationKey,
			c.CorrelatedAt)
	}
}

var correlationList = listing[Correlation]{
	columns: correlationColumns + ", " + definitionOfCorrelation, table: "correlations", key: "key",
	sorts: map[string]order{"arrival": {column: "key"}}, first: "arrival",
	scan: func(r row, c *Correlation) error {
		return r.Scan(&c.SubscriptionKey, &c.MessageKey, &c.InstanceKey, &c.ElementKey, &c.ProcessID, &c.ElementID, &c.Name,
			&c.CorrelationKey,
			&c.CorrelatedAt, &c.DefinitionKey)
	},
}

var correlationFields = fields{
	"subscriptionKey": {column: "subscription_key"}, "messageKey": {column: "message_key"}, "processInstanceKey": {column: "instance_key"},
	"elementInstanceKey": {column: "element_key"}, "elementId": {column: "element_id", is: texts},
	"correlationTime":     {column: "correlated_at"},
	"processDefinitionId": {column: "process_id", is: texts}, "processDefinitionKey": {column: definitionOfCorrelation},
	"messageName": {column: "name", is: texts, masked: "messageName"}, "partitionId": {column: "(instance_key >> 51)"},
	"correlationKey": {column: "correlation_key", is: texts, masked: "correlationKey"}, "tenantId": tenant,
}

// Correlations lists the correlated messages that match the terms.
func (f Finder) Correlations(ctx context.Context, t Terms, p Page) (List[Correlation], error) {
	return find(ctx, f.store, correlationList, correlationFields, t, p)
}
