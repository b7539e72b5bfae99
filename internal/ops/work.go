package ops

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// JobFilter says which open jobs are wanted; empty fields want all.
type JobFilter struct {
	Type        string
	Worker      string
	Key         int64
	InstanceKey int64
	ElementKey  int64
	ProcessID   string
	ElementID   string
	// Failed wants those without retries left.
	Failed bool
}

var jobList = listing[Job]{
	columns: "key, instance_key, element_key, definition_key, process_id, element_id, type, worker, retries, deadline, created_at, error, kind, listener_event", table: "jobs", key: "key",
	sorts: map[string]order{
		"createdAt": {column: "created_at"}, "jobKey": {column: "key"}, "deadline": {column: "deadline"}, "retries": {column: "retries"}, "type": {"type", true},
	},
	first: "createdAt",
	scan: func(r row, j *Job) error {
		return r.Scan(&j.Key, &j.InstanceKey, &j.ElementKey, &j.DefinitionKey, &j.ProcessID, &j.ElementID, &j.Type, &j.Worker, &j.Retries, &j.Deadline, &j.CreatedAt, &j.Error, &j.Kind, &j.ListenerEvent)
	},
}

// Jobs lists open jobs. They are sorted by createdAt, jobKey, deadline, retries or type.
func (s *Store) Jobs(ctx context.Context, f JobFilter, p Page) (List[Job], error) {
	var c condition
	c.equal("type", f.Type)
	c.equal("worker", f.Worker)
	c.key("key", f.Key)
	c.key("instance_key", f.InstanceKey)
	c.key("element_key", f.ElementKey)
	c.equal("process_id", f.ProcessID)
	c.equal("element_id", f.ElementID)
	if f.Failed {
		c.where("retries <= 0")
	}
	return list(ctx, s, jobList, c, p)
}

// JobTypes lists every type of which there are open jobs or was a worker, by name.
func (s *Store) JobTypes(ctx context.Context) ([]JobType, error) {
	types := map[string]*JobType{}
	at := func(name string) *JobType {
		if types[name] == nil {
			types[name] = &JobType{Type: name, Workers: []Worker{}}
		}
		return types[name]
	}
	err := s.each(ctx, `SELECT type, count(*), sum(CASE WHEN worker <> '' THEN 1 ELSE 0 END), sum(CASE WHEN retries <= 0 THEN 1 ELSE 0 END), min(created_at)
		FROM jobs GROUP BY type`, nil, func(r row) error {
		var t JobType
		err := r.Scan(&t.Type, &t.Open, &t.Leased, &t.Failed, &t.OldestAt)
		t.Workers = []Worker{}
		types[t.Type] = &t
		return err
	})
	err = errors.Join(err, s.each(ctx, "SELECT type, name, max(last_seen) FROM workers GROUP BY type, name ORDER BY type, name", nil, func(r row) error {
		var name string
		var w Worker
		err := r.Scan(&name, &w.Name, &w.LastSeen)
		at(name).Workers = append(at(name).Workers, w)
		return err
	}))
	all := make([]JobType, 0, len(types))
	for _, t := range types {
		all = append(all, *t)
	}
	slices.SortFunc(all, func(a, b JobType) int { return strings.Compare(a.Type, b.Type) })
	return all, err
}

// IncidentFilter says which incidents are wanted; empty fields want all.
type IncidentFilter struct {
	State         string // OPEN or RESOLVED
	Key           int64
	InstanceKey   int64
	ElementKey    int64
	DefinitionKey int64
	JobKey        int64
	ProcessID     string
	ElementID     string
	ErrorType     string
	Error         string // a part of the message, in any case
	Created       Period
}

var incidentList = listing[Incident]{
	columns: "key, instance_key, element_key, definition_key, process_id, element_id, job_key, error_type, error, created_at, resolved_at", table: "incidents", key: "key",
	sorts: map[string]order{"createdAt": {column: "created_at"}, "incidentKey": {column: "key"}, "errorType": {"error_type", true}, "resolvedAt": {column: "resolved_at"}},
	first: "createdAt",
	scan: func(r row, i *Incident) error {
		return r.Scan(&i.Key, &i.InstanceKey, &i.ElementKey, &i.DefinitionKey, &i.ProcessID, &i.ElementID, &i.JobKey, &i.ErrorType, &i.Error, &i.CreatedAt, &i.ResolvedAt)
	},
}

// Incidents lists incidents. They are sorted by createdAt, incidentKey, errorType or resolvedAt.
func (s *Store) Incidents(ctx context.Context, f IncidentFilter, p Page) (List[Incident], error) {
	var c condition
	switch f.State {
	case "":
	case "OPEN":
		c.where("resolved_at = 0")
	case "RESOLVED":
		c.where("resolved_at <> 0")
	default:
		return List[Incident]{}, fmt.Errorf("%w: an incident's state is OPEN or RESOLVED, not %q", ErrFilter, f.State)
	}
	c.key("key", f.Key)
	c.key("instance_key", f.InstanceKey)
	c.key("element_key", f.ElementKey)
	c.key("definition_key", f.DefinitionKey)
	c.key("job_key", f.JobKey)
	c.equal("process_id", f.ProcessID)
	c.equal("element_id", f.ElementID)
	c.equal("error_type", f.ErrorType)
	if f.Error != "" {
		c.where("lower(error) LIKE lower(?) ESCAPE '!'", "%"+likeText(f.Error)+"%")
	}
	c.within("created_at", f.Created)
	return list(ctx, s, incidentList, c, p)
}

// MessageFilter says which kept messages are wanted; empty fields want all.
type MessageFilter struct {
	Key            int64
	Name           string
	CorrelationKey string
	MessageID      string
}

var messageList = listing[Message]{
	columns: "key, name, correlation_key, message_id, published_at, deadline", table: "messages", key: "key",
	sorts: map[string]order{"publishedAt": {column: "published_at"}, "messageKey": {column: "key"}, "deadline": {column: "deadline"}, "name": {"name", true}},
	first: "publishedAt",
	scan: func(r row, m *Message) error {
		return r.Scan(&m.Key, &m.Name, &m.CorrelationKey, &m.MessageID, &m.PublishedAt, &m.Deadline)
	},
}

// Messages lists the messages that are kept for somebody to come. They are sorted by publishedAt, messageKey, deadline or name.
func (s *Store) Messages(ctx context.Context, f MessageFilter, p Page) (List[Message], error) {
	var c condition
	c.key("key", f.Key)
	c.equal("name", f.Name)
	c.equal("correlation_key", f.CorrelationKey)
	c.equal("message_id", f.MessageID)
	return list(ctx, s, messageList, c, p)
}

// SubscriptionFilter says which waiting elements are wanted; empty fields want all.
type SubscriptionFilter struct {
	Key            int64
	InstanceKey    int64
	ElementKey     int64
	ProcessID      string
	ElementID      string
	Name           string // of the message
	CorrelationKey string
}

var subscriptionList = listing[Subscription]{
	columns: "key, instance_key, element_key, process_id, element_id, name, correlation_key, created_at, " + definitionOfSubscription,
	table:   "subscriptions", key: "key",
	sorts: map[string]order{"messageSubscriptionKey": {column: "key"}, "createdAt": {column: "created_at"}, "messageName": {"name", true}, "correlationKey": {"correlation_key", true}},
	first: "messageSubscriptionKey",
	scan: func(r row, s *Subscription) error {
		return r.Scan(&s.Key, &s.InstanceKey, &s.ElementKey, &s.ProcessID, &s.ElementID, &s.Name, &s.CorrelationKey,
			&s.CreatedAt, &s.DefinitionKey)
	},
}

// Subscriptions lists the elements that wait for a message. They are sorted by messageSubscriptionKey, createdAt, messageName or
// correlationKey.
func (s *Store) Subscriptions(ctx context.Context, f SubscriptionFilter, p Page) (List[Subscription], error) {
	var c condition
	c.key("key", f.Key)
	c.key("instance_key", f.InstanceKey)
	c.key("element_key", f.ElementKey)
	c.equal("process_id", f.ProcessID)
	c.equal("element_id", f.ElementID)
	c.equal("name", f.Name)
	c.equal("correlation_key", f.CorrelationKey)
	return list(ctx, s, subscriptionList, c, p)
}

// TimerFilter says which timers are wanted; empty fields want all.
type TimerFilter struct {
	InstanceKey   int64
	DefinitionKey int64
}

var timerList = listing[Timer]{
	columns: "key, instance_key, element_key, definition_key, element_id, due_at, repetitions", table: "timers", key: "key",
	sorts: map[string]order{"dueAt": {column: "due_at"}, "timerKey": {column: "key"}}, first: "dueAt",
	scan: func(r row, t *Timer) error {
		return r.Scan(&t.Key, &t.InstanceKey, &t.ElementKey, &t.DefinitionKey, &t.ElementID, &t.DueAt, &t.Repetitions)
	},
}

// Timers lists timers that have not gone off. They are sorted by dueAt or timerKey; the next one of an instance comes first with
// Ascending.
func (s *Store) Timers(ctx context.Context, f TimerFilter, p Page) (List[Timer], error) {
	var c condition
	c.key("instance_key", f.InstanceKey)
	c.key("definition_key", f.DefinitionKey)
	return list(ctx, s, timerList, c, p)
}
