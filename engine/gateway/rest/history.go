package rest

import "context"

// HistoryQueries is implemented by Queries that also know how instances got to where they are.
type HistoryQueries interface {
	// SequenceFlows lists the flows that an instance has taken, each once.
	SequenceFlows(ctx context.Context, instance int64) ([]SequenceFlow, error)
	CorrelatedMessages(ctx context.Context, s Search) (Found[CorrelatedMessage], error)
	// CallTreeIncidents searches the incidents of an instance and of the instances that it has called.
	CallTreeIncidents(ctx context.Context, instance int64, s Search) (Found[Incident], error)
	// ElementStatistics counts the element instances of the process instances that a search selects. It ignores the page.
	ElementStatistics(ctx context.Context, instances Search) ([]ElementStatistics, error)
}

// SequenceFlow is a sequence flow that an instance has taken.
type SequenceFlow struct {
	ID            string `json:"sequenceFlowId"` // the instance's key, an underscore and the element's id
	ElementID     string `json:"elementId"`
	InstanceKey   int64  `json:"processInstanceKey,string"`
	DefinitionID  string `json:"processDefinitionId"`
	DefinitionKey int64  `json:"processDefinitionKey,string"`
	Tenant        string `json:"tenantId"`
}

type takenFlows struct {
	Items []SequenceFlow `json:"items"`
}

func sequenceFlows(q HistoryQueries, ctx context.Context, instance int64) (takenFlows, error) {
	flows, err := q.SequenceFlows(ctx, instance)
	return takenFlows{list(flows)}, err
}

// CorrelatedMessage is a message that has reached an instance, or has started one.
type CorrelatedMessage struct {
	SubscriptionKey int64  `json:"subscriptionKey,string"`
	MessageKey      int64  `json:"messageKey,string"`
	MessageName     string `json:"messageName"`
	CorrelationKey  string `json:"correlationKey"`
	CorrelationTime Time   `json:"correlationTime"`
	ElementID       string `json:"elementId"`
	ElementKey      int64  `json:"elementInstanceKey,string,omitempty"` // none for a start event
	Partition       int32  `json:"partitionId"`
	InstanceKey     int64  `json:"processInstanceKey,string"`
	DefinitionID    string `json:"processDefinitionId"`
	DefinitionKey   int64  `json:"processDefinitionKey,string"`
	Tenant          string `json:"tenantId"`
}

var correlatedMessageFields = fields{
	"subscriptionKey": keyed, "messageKey": keyed, "messageName": text, "correlationKey": text, "correlationTime": moment,
	"elementId":          text,
	"elementInstanceKey": keyed, "partitionId": number, "processInstanceKey": keyed, "processDefinitionId": text,
	"processDefinitionKey": keyed, "tenantId": text,
}
