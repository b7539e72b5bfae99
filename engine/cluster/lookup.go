package cluster

import (
	"context"
	"fmt"
	"time"

	"github.com/payhub/payhub/engine/partition"
	"github.com/payhub/payhub/engine/record"
)

// LookupRequest names an instance by its key or, where that is 0, by its idempotency key.
type LookupRequest = partition.LookupRequest

// Instance is what the engine knows of a process instance, running or ended.
type Instance struct {
	ProcessInstanceKey   int64
	ProcessDefinitionKey int64
	BpmnProcessID        string
	Version              int32
	State                string          // record.InstanceActive, InstanceCompleted or InstanceTerminated
	Variables            record.Document // of the root scope
	CreatedAt            int64           // ms since the epoch
	EndedAt              int64           // ms since the epoch, 0 or less while running
	Incidents            []OpenIncident
	Journal              []record.JournalEntry
	Owners               string // as in core.Lookup
}

// OpenIncident is an incident that nobody has resolved yet.
type OpenIncident struct {
	Key       int64
	CreatedAt int64 // ms since the epoch, 0 if not known
	record.Incident
}

// Lookup reads an instance at the partition's leader; ErrNotFound if it is unknown. Of one that runs it waits for the end, as long as it
// is told to, and then says how it is.
func (r *Router) Lookup(ctx context.Context, id int32, request LookupRequest, wait time.Duration) (Instance, error) {
	if local := r.view.Load().locals[id]; local != nil && local.Leads() {
		if found, err := lookUpHere(ctx, local, request, wait); err == nil {
			return found.instance()
		}
	}
	c := record.NewEncoder(nil)
	codeRequest(&c, &request, &wait)
	answer, err := r.Query(ctx, id, queryLookup, c.Bytes())
	if err != nil {
		return Instance{}, err
	}
	var found lookup
	c = record.NewDecoder(answer)
	found.code(&c)
	if err := c.Err(); err != nil {
		return Instance{}, fmt.Errorf("cluster: the response to an instance lookup cannot be read: %w", err)
	}
	return found.instance()
}

// lookup is an instance, if there is one.
type lookup struct {
	found bool
	Instance
}

func (l *lookup) instance() (Instance, error) {
	if !l.found {
		return Instance{}, ErrNotFound
	}
	return l.Instance, nil
}

// lookUp answers the question for an instance.
func lookUp(ctx context.Context, local Local, body []byte) ([]byte, error) {
	var request LookupRequest
	var wait time.Duration
	c := record.NewDecoder(body)
	codeRequest(&c, &request, &wait)
	if err := c.Err(); err != nil {
		return nil, err
	}
	found, err := lookUpHere(ctx, local, request, wait)
	if err != nil {
		return nil, err
	}
	c = record.NewEncoder(nil)
	found.code(&c)
	return c.Bytes(), nil
}

// lookUpHere reads an instance of a partition of this node.
func lookUpHere(ctx context.Context, local Local, request LookupRequest, wait time.Duration) (lookup, error) {
	p, ok := local.(*partition.Partition)
	if !ok {
		return lookup{}, fmt.Errorf("cluster: a partition of type %T cannot look up instances", local)
	}
	found, err := p.Lookup(ctx, request, wait)
	if err != nil {
		return lookup{}, translate(err)
	}
	instance := Instance{
		ProcessInstanceKey: found.ProcessInstanceKey, ProcessDefinitionKey: found.ProcessDefinitionKey,
		BpmnProcessID: found.BpmnProcessID, Version: found.Version, State: found.State, Variables: found.Variables,
		CreatedAt: found.CreatedAt, EndedAt: found.EndedAt, Journal: found.Journal, Owners: found.Owners,
	}
	for _, i := range found.Incidents {
		instance.Incidents = append(instance.Incidents, OpenIncident{Key: i.Key, Incident: i.Incident})
	}
	return lookup{found.Found, instance}, nil
}

func codeRequest(c *record.Codec, request *LookupRequest, wait *time.Duration) {
	c.Int(&request.ProcessInstanceKey)
	c.String(&request.TenantID)
	c.String(&request.API)
	c.String(&request.IdempotencyKey)
	if !c.Decoding() || len(c.Bytes()) > 0 { // a node of an earlier version does not know of waiting
		c.Int((*int64)(wait))
	}
	if c.Tail(request.MessageName != "" || request.JournalLength > 0 || request.Tenants != "") {
		c.String(&request.MessageName)
		c.String(&request.CorrelationKey)
	}
	if c.Tail(request.JournalLength > 0 || request.Tenants != "") {
		c.Int32(&request.JournalLength)
	}
	if c.Tail(request.Tenants != "") {
		c.String(&request.Tenants)
	}
}

func (l *lookup) code(c *record.Codec) {
	c.Bool(&l.found)
	c.Int(&l.ProcessInstanceKey)
	c.Int(&l.ProcessDefinitionKey)
	c.String(&l.BpmnProcessID)
	c.Int32(&l.Version)
	c.String(&l.State)
	l.Variables.Field(c)
	c.Int(&l.CreatedAt)
	c.Int(&l.EndedAt)
	record.List(c, &l.Incidents, func(i *OpenIncident, c *record.Codec) {
		c.Int(&i.Key)
		c.Int(&i.CreatedAt)
		i.Incident.Fields(c)
	})
	if c.Tail(len(l.Journal) > 0 || l.Owners != "") {
		record.List(c, &l.Journal, (*record.JournalEntry).Fields)
	}
	if c.Tail(l.Owners != "") {
		c.String(&l.Owners)
	}
}
