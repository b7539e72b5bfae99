package ops

import (
	"cmp"
	"context"
	"fmt"

	"github.com/payhub/payhub/flows/contract"
)

// batchOperationTypes are the kinds of actions that the engine's REST API shows as batch operations, with its names for them.
var batchOperationTypes = map[contract.ActionKind]string{
	contract.ActionCancel: "CANCEL_PROCESS_INSTANCE", contract.ActionRetry: "RESOLVE_INCIDENT",
	contract.ActionMigrate: "MIGRATE_PROCESS_INSTANCE", contract.ActionMove: "MODIFY_PROCESS_INSTANCE",
}

var batchOperationStates = map[contract.ActionState]string{
	contract.ActionStateWaiting: "CREATED", contract.ActionStateRunning: "ACTIVE", contract.ActionStateDone: "COMPLETED",
	contract.ActionStatePartly: "PARTIALLY_COMPLETED", contract.ActionStateFailed: "FAILED",
	contract.ActionStateRefused: "CANCELED", contract.ActionStateExpired: "CANCELED",
	contract.ActionStateSuspended: "SUSPENDED", contract.ActionStateCancelled: "CANCELED",
}

// BatchOperation is an action in the terms of the engine's REST API.
type BatchOperation struct {
	ID, Type, State    string
	StartedAt, EndedAt int64
	Items              []BatchOperationItem
}

// BatchOperationItem is a target of a batch operation.
type BatchOperationItem struct {
	Key, InstanceKey int64
	State            string // ACTIVE, COMPLETED, FAILED or CANCELED
	Error            string
}

// renamed is an expression that translates the values of a column, and is empty for other values.
func renamed[K ~string](column string, values []K, names map[K]string) string {
	text := "CASE " + column
	for _, value := range values {
		text += fmt.Sprintf(" WHEN '%s' THEN '%s'", value, names[value])
	}
	return text + " ELSE '' END"
}

var batchOperationFields = fields{
	"batchOperationKey": {column: "id", is: texts}, "startDate": {column: "started_at"},
	"operationType": {column: renamed("kind", contract.ActionKinds(), batchOperationTypes), is: texts},
	"state":         {column: renamed("state", contract.ActionStates(), batchOperationStates), is: texts},
}

// BatchOperations lists the batch operations that match.
func (f Finder) BatchOperations(ctx context.Context, t Terms, p Page) (List[BatchOperation], error) {
	t.All = append(t.All, Term{Field: "operationType", Operator: Exists, Values: []any{true}})
	l := listing[BatchOperation]{columns: actionList.columns, table: actionList.table, key: actionList.key, sorts: actionList.sorts, first: actionList.first}
	l.scan = func(r row, b *BatchOperation) error {
		var a Action
		err := actionList.scan(r, &a)
		*b = batchOperation(&a)
		return err
	}
	return find(ctx, f.store, l, batchOperationFields, t, p)
}

func batchOperation(a *Action) BatchOperation {
	b := BatchOperation{ID: a.Action.ID, Type: batchOperationTypes[a.Action.Kind], State: batchOperationStates[a.State], StartedAt: a.Action.At.UnixMilli()}
	unprocessed := "ACTIVE"
	if a.State.Final() {
		b.EndedAt, unprocessed = a.ChangedAt, "CANCELED"
	}
	for i, t := range a.Action.Targets {
		item := BatchOperationItem{Key: cmp.Or(t.Incident, t.Token, t.Instance), InstanceKey: t.Instance, State: unprocessed}
		switch {
		case a.Result == nil || i >= len(a.Result.Items):
		case a.Result.Items[i].Done:
			item.State = "COMPLETED"
		default:
			item.State, item.Error = "FAILED", a.Result.Items[i].Detail
		}
		b.Items = append(b.Items, item)
	}
	return b
}

// BatchOperationItems lists the matching items of the batch operation that a term names. It returns that operation too.
func (f Finder) BatchOperationItems(ctx context.Context, t Terms, p Page) (b BatchOperation, items List[BatchOperationItem], err error) {
	id, named := t.equal("batchOperationKey").(string)
	if !named {
		return b, items, fmt.Errorf("%w: filter the items by batchOperationKey", ErrFilter)
	}
	found, err := f.BatchOperations(ctx, Terms{All: []Term{{Field: "batchOperationKey", Operator: Equal, Values: []any{id}}}}, Page{Limit: 1})
	if err != nil {
		return b, items, err
	}
	if len(found.Items) > 0 {
		b = found.Items[0]
	}
	of := func(i *BatchOperationItem, field string) any {
		return map[string]any{"batchOperationKey": id, "itemKey": i.Key, "processInstanceKey": i.InstanceKey, "state": i.State}[field]
	}
	known := fields{"batchOperationKey": {is: texts}, "itemKey": {}, "processInstanceKey": {}, "state": {is: texts}}
	items, err = findIn(b.Items, known, t, p, of, "itemKey")
	return b, items, err
}
