package ops

import (
	"context"
	"fmt"
	"slices"
	"unicode/utf16"
)

// Finder finds what is in a store by terms.
type Finder struct{ store *Store }

// NewFinder finds things in a store.
func NewFinder(store *Store) Finder { return Finder{store} }

// tenant is that of everything in the engine: it has one. The tenants of payments are the hub's.
var tenant = field{is: texts, always: "<default>"}

// ofDefinition is a column of the definition of a row of instances.
func ofDefinition(column string) string {
	return "(SELECT " + column + " FROM definitions WHERE definitions.key = instances.definition_key)"
}

// instanceColumns are the fields that need no history.
var instanceColumns = fields{
	"processInstanceKey": {column: "key"}, "processDefinitionId": {column: "process_id", is: texts}, "processDefinitionVersion": {column: "version"},
	"processDefinitionKey": {column: "definition_key"}, "businessId": {column: "business_id", is: texts, masked: "businessId"},
	"startDate": {column: "started_at"}, "endDate": {column: "ended_at", optional: true, parts: partsByEnd}, "tenantId": tenant,
	"state": {
		column: "state", is: texts, states: []state{{"ACTIVE", "state = 0"}, {"COMPLETED", "state = 1"}, {"TERMINATED", "state = 2"}},
		parts: []part{activeInstances, {where: "state = 1"}, {where: "state = 2"}},
	},
	"hasIncident": flagOfOpenWork("key IN (SELECT instance_key FROM incidents WHERE resolved_at = 0)"),

	"parentProcessInstanceKey":    keyOfParent("parent_key"),
	"parentElementInstanceKey":    keyOfParent("parent_element_key"),
	"processDefinitionName":       {column: "coalesce(" + ofDefinition("nullif(name, '')") + ", process_id)", is: texts},
	"processDefinitionVersionTag": {column: "coalesce(" + ofDefinition("version_tag") + ", '')", is: texts},
	"hasRetriesLeft":              flagOfOpenWork("key IN (SELECT instance_key FROM jobs WHERE error <> '' AND retries > 0)"),
	"errorMessage":                {column: "error", is: texts, masked: "errorMessage", list: openIncidents},
	"incidentErrorHashCode":       {column: "error", masked: "errorMessage", list: openIncidents, derive: javaHashCode},
}

func flagOfOpenWork(isSet string) field {
	parts := []part{{where: isSet, sortedBy: "key", isOpenWork: true}, {where: "NOT (" + isSet + ")", sortedBy: "key"}}
	return field{column: isSet, is: flags, parts: parts}
}

// keyOfParent is a column whose index has only the called instances.
func keyOfParent(column string) field {
	return field{column: column, parts: []part{{where: column + " > 0"}, {where: column + " = 0"}}}
}

var openIncidents = &sublist{"instance_key", "incidents", "resolved_at = 0"}

// javaHashCode is Java's String.hashCode, by which Camunda groups error messages.
func javaHashCode(text string) any {
	var hash int32
	for _, unit := range utf16.Encode([]rune(text)) {
		hash = 31*hash + int32(unit)
	}
	return int64(hash)
}

var hasElement = &relation{resolve: instancesWithElement}

var instanceFields = instanceColumns.with(fields{
	"elementId":                  {is: texts, related: hasElement},
	"elementInstanceState":       {is: texts, related: hasElement},
	"hasElementInstanceIncident": {is: flags, related: hasElement},
	"variables":                  {is: texts, related: hasVariables("key", "0")},
	"tags":                       {is: texts, related: &relation{resolve: instancesWithTags}},
	"batchOperationId":           {is: texts, related: &relation{resolve: instancesOfBatchOperations}},
})

// instancesWithTags selects the instances that have every tag that a term names.
func instancesWithTags(_ context.Context, q *query, _ condition, terms []Term) (c condition, _ error) {
	for _, t := range terms {
		if t.Operator != Equal {
			return c, fmt.Errorf("%w: tags can only be compared with %s", ErrFilter, Equal)
		}
		tag := t.Values[0].(string)
		if q.mask != nil && q.mask.Field("tags", tag) != tag {
			c.where(noRows)
		}
		c.where("replace(tags, ?, '') <> tags", string(jsonText(tag))) // a case-sensitive search that both databases have
	}
	return c, nil
}

// instancesOfBatchOperations selects the instances that are items of a batch operation whose key matches the terms.
func instancesOfBatchOperations(ctx context.Context, q *query, _ condition, terms []Term) (c condition, _ error) {
	for _, t := range terms {
		t, negated := t.positive()
		t.Field = "batchOperationKey"
		var keys []int64
		var held budget
		for p := (Page{Limit: standardLimit}); ; {
			page, err := Finder{q.store}.BatchOperations(ctx, Terms{All: []Term{t}}, p)
			if err != nil {
				return c, err
			}
			for _, b := range page.Items {
				for _, item := range b.Items {
					if err := held.take(0); err != nil {
						return c, err
					}
					keys = append(keys, item.InstanceKey)
				}
			}
			if page.Next == "" {
				break
			}
			p.After = page.Next
		}
		c = c.and(q.amongOrNot(keys, negated))
	}
	return c, nil
}

// Instances lists the process instances that terms want, without their steps.
func (f Finder) Instances(ctx context.Context, t Terms, p Page) (List[Instance], error) {
	return f.store.findInstances(ctx, instanceFields, t, p)
}

var jobFields = fields{
	"jobKey": {column: "key"}, "type": {column: "type", is: texts, masked: "type"},
	"worker":  {column: "worker", is: texts, masked: "worker"},
	"retries": {column: "retries"}, "deadline": {column: "deadline", optional: true},
	"errorMessage": {column: "error", is: texts, masked: "errorMessage"}, "elementId": {column: "element_id", is: texts},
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
	"incidentKey": {column: "key"}, "errorType": {column: "error_type", is: texts},
	"errorMessage": {column: "error", is: texts, masked: "errorMessage"},
	"creationTime": {column: "created_at"}, "elementId": {column: "element_id", is: texts}, "elementInstanceKey": {column: "element_key"},
	"jobKey": {column: "job_key"}, "processInstanceKey": {column: "instance_key"}, "processDefinitionId": {column: "process_id", is: texts},
	"processDefinitionKey": {column: "definition_key"}, "tenantId": tenant,
	"state": {column: "CASE WHEN resolved_at = 0 THEN 0 ELSE 1 END", is: texts, states: []state{{"ACTIVE", "resolved_at = 0"}, {"RESOLVED", "resolved_at <> 0"}}},
}

// Incidents lists the incidents that terms want.
func (f Finder) Incidents(ctx context.Context, t Terms, p Page) (List[Incident], error) {
	return find(ctx, f.store, incidentList, incidentFields, t, p)
}

// CallTreeIncidents is Incidents for an instance and the instances that it has called, at any depth.
func (f Finder) CallTreeIncidents(ctx context.Context, instance int64, t Terms, p Page) (List[Incident], error) {
	l := incidentList
	l.table = fmt.Sprintf(`(SELECT * FROM incidents WHERE instance_key IN (WITH RECURSIVE tree (root) AS (SELECT CAST(%d AS BIGINT)
		UNION ALL SELECT key FROM tree JOIN instances ON parent_key > 0 AND parent_key = root)
		SELECT root FROM tree)) AS incidents`, instance)
	return find(ctx, f.store, l, incidentFields, t, p)
}

const definitionOfSubscription = "coalesce((SELECT definition_key FROM instances WHERE instances.key = subscriptions.instance_key), 0)"

var subscriptionFields = fields{
	"messageSubscriptionKey": {column: "key"}, "messageName": {column: "name", is: texts, masked: "messageName"},
	"correlationKey":       {column: "correlation_key", is: texts, masked: "correlationKey"},
	"processDefinitionKey": {column: definitionOfSubscription},
	"lastUpdatedDate":      {column: "created_at"}, "elementId": {column: "element_id", is: texts},
	"elementInstanceKey": {column: "element_key"},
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
	"hasStartForm":    {column: elementOf("key", "''"), is: flags, model: func(o *outline, _ string) any { return o.startForm != "" }},
	"isDeleted":       {column: "deleted_at <> 0", is: flags},
	"state":           {column: "CASE deleted_at WHEN 0 THEN 'ACTIVE' ELSE 'DELETED' END", is: texts},
}

// Definitions lists the process definitions that terms want, without their models. Deleted ones need a term on state or isDeleted.
func (f Finder) Definitions(ctx context.Context, t Terms, p Page) (List[Definition], error) {
	l := definitionList
	if t.mentions("state") || t.mentions("isDeleted") {
		l.table = "definitions"
	}
	return find(ctx, f.store, l, definitionFields, t, p)
}

// mentions reports whether any term is on a field.
func (t Terms) mentions(field string) bool {
	return slices.ContainsFunc(slices.Concat(t.All, slices.Concat(t.Any...)), func(t Term) bool { return t.Field == field })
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
