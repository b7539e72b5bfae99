package ops

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
)

// Finder finds what is in a store by terms.
type Finder struct{ store *Store }

// NewFinder finds things in a store.
func NewFinder(store *Store) Finder { return Finder{store} }

// tenant is that of everything in the engine: it has one. The tenants of payments are the hub's.
var tenant = field{is: texts, always: "<default>"}

var instanceFields = fields{
	"processInstanceKey": {column: "key"}, "processDefinitionId": {column: "process_id", is: texts}, "processDefinitionVersion": {column: "version"},
	"processDefinitionKey": {column: "definition_key"}, "parentProcessInstanceKey": {column: "parent_key"},
	"parentElementInstanceKey": {column: "parent_element_key"}, "businessId": {column: "business_id", is: texts},
	"startDate": {column: "started_at"}, "endDate": {column: "ended_at"},
	"state":       {column: "state", is: texts, states: []state{{"ACTIVE", "state = 0"}, {"COMPLETED", "state = 1"}, {"TERMINATED", "state = 2"}}},
	"hasIncident": {column: "key IN (SELECT instance_key FROM incidents WHERE resolved_at = 0)", is: flags}, "tenantId": tenant,
}

// Instances lists the process instances that terms want, without their steps.
func (f Finder) Instances(ctx context.Context, t Terms, p Page) (List[Instance], error) {
	return find(ctx, f.store, instanceList, instanceFields, t, p)
}

var jobFields = fields{
	"jobKey": {column: "key"}, "type": {column: "type", is: texts}, "worker": {column: "worker", is: texts}, "retries": {column: "retries"},
	"deadline": {column: "deadline"}, "errorMessage": {column: "error", is: texts}, "elementId": {column: "element_id", is: texts},
	"elementInstanceKey": {column: "element_key"}, "processInstanceKey": {column: "instance_key"},
	"processDefinitionId": {column: "process_id", is: texts}, "processDefinitionKey": {column: "definition_key"},
	"state": {column: "CASE WHEN error = '' THEN 0 ELSE 1 END", is: texts, states: []state{{"CREATED", "error = ''"}, {"FAILED", "error <> ''"}}},
	"kind":  {column: "coalesce(nullif(kind, ''), 'BPMN_ELEMENT')", is: texts}, "listenerEventType": {column: "coalesce(nullif(listener_event, ''), 'UNSPECIFIED')", is: texts},
	"hasFailedWithRetriesLeft": {column: "error <> '' AND retries > 0", is: flags}, "tenantId": tenant,
}

// Jobs lists the open jobs that terms want.
func (f Finder) Jobs(ctx context.Context, t Terms, p Page) (List[Job], error) {
	return find(ctx, f.store, jobList, jobFields, t, p)
}

var incidentFields = fields{
	"incidentKey": {column: "key"}, "errorType": {column: "error_type", is: texts}, "errorMessage": {column: "error", is: texts},
	"creationTime": {column: "created_at"}, "elementId": {column: "element_id", is: texts}, "elementInstanceKey": {column: "element_key"},
	"jobKey": {column: "job_key"}, "processInstanceKey": {column: "instance_key"}, "processDefinitionId": {column: "process_id", is: texts},
	"processDefinitionKey": {column: "definition_key"}, "tenantId": tenant,
	"state": {column: "CASE WHEN resolved_at = 0 THEN 0 ELSE 1 END", is: texts, states: []state{{"ACTIVE", "resolved_at = 0"}, {"RESOLVED", "resolved_at <> 0"}}},
}

// Incidents lists the incidents that terms want.
func (f Finder) Incidents(ctx context.Context, t Terms, p Page) (List[Incident], error) {
	return find(ctx, f.store, incidentList, incidentFields, t, p)
}

var subscriptionFields = fields{
	"messageSubscriptionKey": {column: "key"}, "messageName": {column: "name", is: texts}, "correlationKey": {column: "correlation_key", is: texts},
	"lastUpdatedDate": {column: "created_at"}, "elementId": {column: "element_id", is: texts}, "elementInstanceKey": {column: "element_key"},
	"processInstanceKey": {column: "instance_key"}, "processDefinitionId": {column: "process_id", is: texts},
	"messageSubscriptionState": {is: texts, always: "CREATED"}, "tenantId": tenant,
}

// Subscriptions lists the elements that wait for a message and that terms want.
func (f Finder) Subscriptions(ctx context.Context, t Terms, p Page) (List[Subscription], error) {
	return find(ctx, f.store, subscriptionList, subscriptionFields, t, p)
}

var definitionFields = fields{
	"processDefinitionKey": {column: "key"}, "processDefinitionId": {column: "process_id", is: texts}, "name": {column: "name", is: texts},
	"version": {column: "version"}, "versionTag": {column: "version_tag", is: texts}, "resourceName": {column: "resource_name", is: texts}, "tenantId": tenant,
	"isLatestVersion": {column: isLatestDefinition, is: flags},
}

// Definitions lists the process definitions that terms want, without their models.
func (f Finder) Definitions(ctx context.Context, t Terms, p Page) (List[Definition], error) {
	return find(ctx, f.store, definitionList, definitionFields, t, p)
}

var elementFields = fields{
	"elementInstanceKey": {column: "key"}, "elementInstanceScopeKey": {column: "scope_key"}, "elementId": {column: "element_id", is: texts},
	"type": {column: "type", is: texts}, "startDate": {column: "started_at"}, "processInstanceKey": {column: "instance_key"},
	"processDefinitionId": {column: "process_id", is: texts}, "processDefinitionKey": {column: "definition_key"}, "tenantId": tenant,
	"hasIncident": {column: "key IN (SELECT element_key FROM incidents WHERE resolved_at = 0)", is: flags},
	"state":       {is: texts, always: "ACTIVE"}, "endDate": {always: int64(0)}, // of those in the table: the others stand in histories
}

// of gives a field of an element instance.
func (e *Element) of(field string) any {
	return map[string]any{
		"elementInstanceKey": e.Key, "elementInstanceScopeKey": e.ScopeKey, "elementId": e.ElementID, "type": e.Type, "startDate": e.EnteredAt,
		"endDate": e.LeftAt, "processInstanceKey": e.InstanceKey, "processDefinitionId": e.ProcessID, "processDefinitionKey": e.DefinitionKey,
		"hasIncident": e.HasIncident, "state": e.State, "tenantId": tenant.always,
	}[field]
}

// Elements lists the element instances that terms want: those of one process instance, which a term names by its key or an
// element's, or the active ones of all.
func (f Finder) Elements(ctx context.Context, t Terms, p Page) (List[Element], error) {
	instance, err := f.store.named(ctx, t, "processInstanceKey", "elementInstanceKey")
	switch {
	case errors.Is(err, ErrNotFound):
		return pageOf[Element](nil, p)
	case err != nil:
		return List[Element]{}, err
	case instance == 0 && t.equal("state") != Active.String():
		return List[Element]{}, fmt.Errorf("%w: filter the element instances by processInstanceKey or by state ACTIVE", ErrFilter)
	case instance == 0:
		return find(ctx, f.store, elementList, elementFields, t, p)
	}
	return findIn(elementFields, t, p, (*Element).of, func(p Page) (List[Element], error) {
		return f.store.elementsOf(ctx, ElementFilter{InstanceKey: instance}, p)
	})
}

var variableFields = fields{
	"variableKey": {}, "scopeKey": {}, "processInstanceKey": {}, "name": {is: texts}, "value": {is: texts}, "tenantId": tenant,
}

// of gives a field of a variable.
func (v *Variable) of(field string) any {
	return map[string]any{
		"variableKey": v.Key, "scopeKey": v.ScopeKey, "processInstanceKey": v.InstanceKey, "name": v.Name, "value": string(v.Value), "tenantId": tenant.always,
	}[field]
}

// Variables lists the variables that terms want, of one process instance: a term names it by its key, a scope's or a variable's.
func (f Finder) Variables(ctx context.Context, t Terms, p Page) (List[Variable], error) {
	instance, err := f.store.named(ctx, t, "processInstanceKey", "scopeKey", "variableKey")
	switch {
	case errors.Is(err, ErrNotFound):
		return pageOf[Variable](nil, p)
	case err != nil:
		return List[Variable]{}, err
	case instance == 0:
		return List[Variable]{}, errNoInstance
	}
	return findIn(variableFields, t, p, (*Variable).of, func(p Page) (List[Variable], error) {
		return f.store.Variables(ctx, VariableFilter{InstanceKey: instance}, p)
	})
}

// equal is the value that a field must have, nil without such a term.
func (t Terms) equal(field string) any {
	for _, term := range t.All {
		if term.Field == field && term.Operator == Equal && len(term.Values) == 1 {
			return term.Values[0]
		}
	}
	return nil
}

// named finds the process instance that terms name: by the first field itself, or by something that belongs to it. 0 is none.
func (s *Store) named(ctx context.Context, t Terms, by string, parts ...string) (int64, error) {
	if key, ok := t.equal(by).(int64); ok {
		return key, nil
	}
	for _, part := range parts {
		if key, ok := t.equal(part).(int64); ok {
			return s.owner(ctx, key)
		}
	}
	return 0, nil
}

// findIn lists what terms want of a list that is read as a whole, since it is that of one instance.
func findIn[T any](f fields, t Terms, p Page, of func(*T, string) any, read func(Page) (List[T], error)) (List[T], error) {
	if err := f.where(&condition{}, t); err != nil {
		return List[T]{}, err
	}
	if _, ok := f[p.Sort]; p.Sort != "" && !ok {
		return List[T]{}, fmt.Errorf("%w: there is no field %q to sort by", ErrFilter, p.Sort)
	}
	var found []T
	for whole := (Page{Limit: mostRows}); ; {
		part, err := read(whole)
		if err != nil {
			return List[T]{}, err
		}
		for i := range part.Items {
			if t.hold(func(field string) any { return of(&part.Items[i], field) }) {
				found = append(found, part.Items[i])
			}
		}
		if whole.After = part.Next; part.Next == "" {
			break
		}
	}
	if p.Sort != "" {
		slices.SortStableFunc(found, func(a, b T) int { return compare(of(&a, p.Sort), of(&b, p.Sort)) })
		if !p.Ascending {
			slices.Reverse(found)
		}
	}
	return pageOf(found, p)
}

// compare orders two values of one field.
func compare(a, b any) int {
	switch a := a.(type) {
	case int64:
		b, _ := b.(int64)
		return cmp.Compare(a, b)
	case string:
		b, _ := b.(string)
		return cmp.Compare(a, b)
	}
	return 0
}
