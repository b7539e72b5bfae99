package backoffice

import (
	"cmp"
	"context"

	"github.com/payhub/payhub/hub/internal/operators/action/payments"
	"github.com/payhub/payhub/internal/ops"
)

// pheeTask is one event of an instance, as Payment Hub EE shows it.
type pheeTask struct {
	WorkflowKey         int64  `json:"workflowKey,string"`
	WorkflowInstanceKey int64  `json:"workflowInstanceKey,string"`
	Timestamp           int64  `json:"timestamp"` // ms since 1970 UTC
	Intent              string `json:"intent"`
	RecordType          string `json:"recordType"`
	Type                string `json:"type"`
	ElementID           string `json:"elementId"`
}

// pheeVariable is a variable of an instance, as Payment Hub EE shows it.
type pheeVariable struct {
	WorkflowKey         int64  `json:"workflowKey,string"`
	WorkflowInstanceKey int64  `json:"workflowInstanceKey,string"`
	Timestamp           int64  `json:"timestamp"`
	Name                string `json:"name"`
	Value               string `json:"value"`
}

// pheeDetail is a payment, or a request to pay, with its events and variables.
type pheeDetail struct {
	Transfer  *pheeTransfer  `json:"transfer,omitempty"`
	Request   *pheeRequest   `json:"transactionRequest,omitempty"`
	Tasks     []pheeTask     `json:"tasks"`
	Variables []pheeVariable `json:"variables"`
}

// pheeTransferDetail serves GET /api/v1/transfer/{workflowInstanceKey}.
func (a *pheeAPI) pheeTransferDetail(r *request) (any, error) {
	t, d, err := a.pheeDetail(r)
	if err != nil {
		return nil, err
	}
	shown := r.pheeTransferOf(&t, cmp.Or(t.Tenant, t.PayeeTenant))
	d.Transfer = &shown
	return d, nil
}

// pheeRequestDetail serves GET /api/v1/transactionRequest/{workflowInstanceKey}.
func (a *pheeAPI) pheeRequestDetail(r *request) (any, error) {
	t, d, err := a.pheeDetail(r)
	if err != nil {
		return nil, err
	}
	shown := r.pheeRequestOf(&t, t.Tenant)
	d.Request = &shown
	return d, nil
}

// pheeDetail reads the payment that is an instance.
func (a *pheeAPI) pheeDetail(r *request) (t ops.Transfer, d pheeDetail, err error) {
	if err := r.plain(); err != nil {
		return t, d, err
	}
	key, err := r.key("workflowInstanceKey", "an instance")
	if err != nil {
		return t, d, err
	}
	if t, err = payments.OfInstance(r.Context(), a.store, key); err != nil {
		return t, d, err
	}
	if d.Tasks, err = a.pheeTasks(r.Context(), key); err != nil {
		return t, d, err
	}
	d.Variables, err = a.pheeVariables(r.Context(), key)
	return t, d, err
}

// pheeIntents are Zeebe's words for what happened to an element.
var pheeIntents = map[ops.EventKind]string{ops.Entered: "ELEMENT_ACTIVATED", ops.Left: "ELEMENT_COMPLETED", ops.Destroyed: "ELEMENT_TERMINATED"}

func (a *pheeAPI) pheeTasks(ctx context.Context, key int64) ([]pheeTask, error) {
	instance, err := a.store.Instance(ctx, key)
	if err != nil {
		return nil, err
	}
	events, err := a.store.History(ctx, key)
	tasks := []pheeTask{}
	for _, e := range events {
		if intent := pheeIntents[e.Kind]; intent != "" {
			tasks = append(tasks, pheeTask{instance.DefinitionKey, key, e.At, intent, "EVENT", e.Type, e.ElementID})
		}
	}
	return tasks, err
}

func (a *pheeAPI) pheeVariables(ctx context.Context, key int64) ([]pheeVariable, error) {
	instance, err := a.store.Instance(ctx, key)
	if err != nil {
		return nil, err
	}
	found, err := a.store.Variables(ctx, ops.VariableFilter{InstanceKey: key}, ops.Page{Limit: 1000})
	variables := []pheeVariable{}
	for _, v := range found.Items {
		variables = append(variables, pheeVariable{instance.DefinitionKey, key, v.ChangedAt, v.Name, textOf(v.Value)})
	}
	return variables, err
}
