package rest

import (
	"context"
	"encoding/json"
	"net/http"
)

// Queries answers what is read. Its errors are statuses, as those of Engine: NOT_FOUND for what is not there (yet: queries
// are a little behind the log), INVALID_ARGUMENT for what cannot be asked for.
type Queries interface {
	ProcessInstances(ctx context.Context, s Search) (Found[ProcessInstance], error)
	ProcessInstance(ctx context.Context, key int64) (ProcessInstance, error)
	ElementInstances(ctx context.Context, s Search) (Found[ElementInstance], error)
	ElementInstance(ctx context.Context, key int64) (ElementInstance, error)
	Variables(ctx context.Context, s Search) (Found[Variable], error)
	Variable(ctx context.Context, key int64) (Variable, error)
	Jobs(ctx context.Context, s Search) (Found[Job], error)
	Incidents(ctx context.Context, s Search) (Found[Incident], error)
	Incident(ctx context.Context, key int64) (Incident, error)
	MessageSubscriptions(ctx context.Context, s Search) (Found[MessageSubscription], error)
	ProcessDefinitions(ctx context.Context, s Search) (Found[ProcessDefinition], error)
	ProcessDefinition(ctx context.Context, key int64) (ProcessDefinition, error)
	// ProcessDefinitionXML is the model as it was deployed.
	ProcessDefinitionXML(ctx context.Context, key int64) (string, error)
	// DefinitionStatistics counts the element instances of all instances of a definition, by element.
	DefinitionStatistics(ctx context.Context, definition int64) ([]ElementStatistics, error)
	// InstanceStatistics counts those of one instance.
	InstanceStatistics(ctx context.Context, instance int64) ([]ElementStatistics, error)
}

// queries are the operations that read.
func (a *api) queries() []served {
	correlated := optional(HistoryQueries.CorrelatedMessages)
	return []served{
		{"POST", "/process-instances/search", search(a, processInstanceFields, Queries.ProcessInstances)},
		{"GET", "/process-instances/{processInstanceKey}", get(a, "processInstanceKey", Queries.ProcessInstance)},
		{"GET", "/process-instances/{processInstanceKey}/call-hierarchy", a.getCallHierarchy},
		{"GET", "/process-instances/{processInstanceKey}/statistics/element-instances", get(a, "processInstanceKey", instanceStatistics)},
		{"POST", "/process-instances/{processInstanceKey}/incidents/search", a.searchInstanceIncidents},
		{"GET", "/process-instances/{processInstanceKey}/sequence-flows", get(a, "processInstanceKey", optional(sequenceFlows))},
		{"POST", "/element-instances/search", search(a, elementInstanceFields, Queries.ElementInstances)},
		{"GET", "/element-instances/{elementInstanceKey}", get(a, "elementInstanceKey", Queries.ElementInstance)},
		{"POST", "/variables/search", search(a, variableFields, Queries.Variables)},
		{"GET", "/variables/{variableKey}", get(a, "variableKey", Queries.Variable)},
		{"POST", "/jobs/search", search(a, jobFields, Queries.Jobs)},
		{"POST", "/incidents/search", search(a, incidentFields, Queries.Incidents)},
		{"GET", "/incidents/{incidentKey}", get(a, "incidentKey", Queries.Incident)},
		{"POST", "/message-subscriptions/search", search(a, messageSubscriptionFields, Queries.MessageSubscriptions)},
		{"POST", "/correlated-message-subscriptions/search", search(a, correlatedMessageFields, correlated)},
		{"POST", "/process-definitions/search", search(a, processDefinitionFields, Queries.ProcessDefinitions)},
		{"GET", "/process-definitions/{processDefinitionKey}", get(a, "processDefinitionKey", Queries.ProcessDefinition)},
		{"GET", "/process-definitions/{processDefinitionKey}/xml", get(a, "processDefinitionKey", definitionXML)},
		{"POST", "/process-definitions/{processDefinitionKey}/statistics/element-instances", a.getDefinitionStatistics},
		{"GET", "/process-definitions/{processDefinitionKey}/form", get(a, "processDefinitionKey", ofTasks(UserTaskQueries.StartForm))},
		{"POST", "/user-tasks/search", search(a, userTaskFields, ofTasks(UserTaskQueries.UserTasks))},
		{"GET", "/user-tasks/{userTaskKey}", get(a, "userTaskKey", ofTasks(UserTaskQueries.UserTask))},
		{"GET", "/user-tasks/{userTaskKey}/form", get(a, "userTaskKey", ofTasks(UserTaskQueries.UserTaskForm))},
		{"POST", "/user-tasks/{userTaskKey}/variables/search", a.searchUserTaskVariables},
	}
}

// asked refuses what is read by somebody who may not, and where there is nothing to read from. Every query begins here.
func (a *api) asked(c *call) (Queries, error) {
	if a.MayRead != nil {
		if err := a.MayRead(c.Request); err != nil {
			return nil, &problem{Status: http.StatusForbidden, Title: "FORBIDDEN", Detail: "the caller may not run queries: " + err.Error()}
		}
	}
	if a.Queries == nil {
		return nil, &problem{Status: http.StatusServiceUnavailable, Title: "UNAVAILABLE", Detail: "queries are not available here: " + a.NoQueries}
	}
	return a.Queries, nil
}

// search is an operation that finds things of a kind by their fields.
func search[T any](a *api, fields fields, find func(Queries, context.Context, Search) (Found[T], error)) operation {
	return func(c *call) (any, error) {
		queries, err := a.asked(c)
		if err != nil {
			return nil, err
		}
		wanted, err := readSearch(c, fields)
		if err != nil {
			return nil, err
		}
		wanted.Mask = a.maskerFor(c)
		found, err := find(queries, c.Context(), wanted)
		if err != nil {
			return nil, err
		}
		found.Items = list(found.Items)
		found.Page.StartCursor, found.Page.EndCursor = cursor(found.Page.StartCursor), cursor(found.Page.EndCursor)
		return a.shown(c, found)
	}
}

// get is an operation that reads one thing by its key.
func get[T any](a *api, name string, find func(Queries, context.Context, int64) (T, error)) operation {
	return func(c *call) (any, error) {
		queries, err := a.asked(c)
		if err != nil {
			return nil, err
		}
		key, err := c.key(name)
		if err != nil {
			return nil, err
		}
		found, err := find(queries, c.Context(), key)
		if err != nil {
			return nil, err
		}
		return a.shown(c, found)
	}
}

// shown is what a query has found, without what nobody may read. Models stand as they were deployed.
func (a *api) shown(c *call, found any) (any, error) {
	if form, ok := found.(*Form); ok && form == nil {
		return nil, nil
	}
	switch found.(type) {
	case xmlText, jsonText, *Form:
		return found, nil
	}
	hide := a.hiderFor(c)
	if hide == nil {
		return found, nil
	}
	text, err := c.marshal(found)
	if err != nil {
		return nil, err
	}
	return json.RawMessage(hide(text)), nil
}
