package core

import (
	"strconv"
	"strings"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// LookupRequest names an instance: by its key, or by the idempotency key that made it, or by a key that was bound to it.
type LookupRequest struct {
	ProcessInstanceKey int64 // 0 if the idempotency key is given
	TenantID           string
	API                string
	IdempotencyKey     string
	// MessageName and CorrelationKey, if the name is set, select the receipt of the first indexed message instead.
	MessageName, CorrelationKey string
	// JournalLength, if above 0, makes a lookup that waits do so for as long as the journal has this many entries.
	JournalLength int32
	// Tenants, if set, replaces TenantID by several ids, with a zero byte after each. The result then has only Owners.
	Tenants string
}

// Lookup is what the partition knows of an instance, as of the last committed batch.
type Lookup struct {
	Found                bool
	ProcessInstanceKey   int64
	ProcessDefinitionKey int64
	BpmnProcessID        string
	Version              int32
	// State is ACTIVE, COMPLETED or TERMINATED; the ends only of instances created once. It is BOUND where only the key of
	// the instance is known, because it was bound to a key here or has moved: its own partition has the rest. It is MOVING until the
	// target of a move has reported the instance; the caller must then repeat the lookup.
	State     string
	CreatedAt int64 // ms since the epoch; 0 unless it was created once
	EndedAt   int64 // ms since the epoch, -1 while active
	Variables record.Document
	Incidents []state.Incident
	Journal   []record.JournalEntry
	// Settlement is the running instance of the journal's settlement process, or 0.
	Settlement int64
	// Owners has a byte for each of the request's Tenants, which is 1 if that tenant has created an instance with the key.
	Owners string
}

// Lookup reads an instance and the variables of its root scope.
func (c *Core) Lookup(request LookupRequest) Lookup {
	if request.MessageName != "" {
		return c.receipt(c.view.FirstMessage(record.DefaultTenant, request.MessageName, request.CorrelationKey))
	}
	if request.Tenants != "" {
		return Lookup{Found: true, Owners: c.owners(request)}
	}
	if request.API == record.RestoreAPI {
		return Lookup{Found: true, State: record.InstanceCompleted, EndedAt: c.view.RestoredAt()}
	}
	var once *record.CreatedOnce
	key := request.ProcessInstanceKey
	if key == 0 {
		if once = c.view.CreatedOnce(request.TenantID, request.API, request.IdempotencyKey); once == nil {
			return c.bound(request)
		}
		key = once.ProcessInstanceKey
		if once.State == record.InstanceMoving || once.State == record.InstanceBound {
			return Lookup{Found: true, ProcessInstanceKey: key, State: once.State, EndedAt: -1}
		}
	} else {
		once = c.view.CreatedOnceOf(key)
	}
	found := Lookup{ProcessInstanceKey: key, State: record.InstanceActive, EndedAt: -1}
	if once != nil {
		found.Found, found.State, found.CreatedAt, found.EndedAt = true, once.State, once.CreatedAt, once.EndedAt
		found.ProcessDefinitionKey, found.BpmnProcessID, found.Version = once.ProcessDefinitionKey, once.BpmnProcessID, once.Version
		found.Variables, found.Journal = once.Variables, c.view.Journal(key)
		if head := c.view.JournalHead(key); head != nil {
			found.Settlement = head.Settlement
		}
	}
	e := c.view.ElementInstance(key)
	if e == nil && once == nil {
		return c.receipt(key)
	}
	if e == nil || e.FlowScopeKey >= 0 {
		return found
	}
	definition := c.view.Definition(e.ProcessDefinitionKey)
	found.Found = true
	found.ProcessDefinitionKey, found.BpmnProcessID, found.Version = definition.Key, definition.BpmnProcessID, definition.Version
	found.Variables = c.view.Variables(key)
	found.Incidents = openIncidents(c.view, key, nil)
	return found
}

func (c *Core) owners(request LookupRequest) string {
	owners := make([]byte, strings.Count(request.Tenants, "\x00"))
	rest := request.Tenants
	for i := range owners {
		var tenant string
		tenant, rest, _ = strings.Cut(rest, "\x00")
		if c.view.CreatedOnce(tenant, request.API, request.IdempotencyKey) != nil {
			owners[i] = 1
		}
	}
	return string(owners)
}

// receipt reads the receipt of a message that an instance has consumed.
func (c *Core) receipt(message int64) Lookup {
	m := c.view.MessageMemory(message)
	if m == nil || !m.HasReceipt() || len(m.ProcessInstanceKeys) == 0 {
		return Lookup{}
	}
	var variables record.Builder
	m.Receipt.Each(func(e record.Entry) bool {
		variables.Add(e.Name, 0, e.Value)
		return true
	})
	variables.Set("processInstanceKey", 0, strconv.AppendInt(nil, m.ProcessInstanceKeys[0], 10))
	return Lookup{Found: true, ProcessInstanceKey: message, State: record.InstanceCompleted, EndedAt: -1, Variables: variables.Document()}
}

// bound reads where a key leads that was bound: to the instance that it was bound to last.
func (c *Core) bound(request LookupRequest) Lookup {
	bindings := c.view.BoundKeysOf(request.TenantID, request.API, request.IdempotencyKey)
	if len(bindings) == 0 {
		return Lookup{}
	}
	newest := c.view.BoundKey(bindings[len(bindings)-1])
	return Lookup{Found: true, ProcessInstanceKey: newest.ProcessInstanceKey, State: record.InstanceBound, EndedAt: -1}
}

// openIncidents collects the open incidents of an instance and everything in it.
func openIncidents(view *state.View, scope int64, all []state.Incident) []state.Incident {
	view.IncidentsOf(scope, func(i *state.Incident) bool {
		all = append(all, *i)
		return true
	})
	e := view.ElementInstance(scope)
	if e != nil && e.JobKey != 0 {
		if incident := view.Incident(view.JobIncident(e.JobKey)); incident != nil {
			all = append(all, *incident)
		}
	}
	if e != nil && e.CalledKey != 0 {
		all = openIncidents(view, e.CalledKey, all)
	}
	view.Children(scope, func(child *state.ElementInstance) bool {
		all = openIncidents(view, child.Key, all)
		return true
	})
	return all
}

// Exporters lists what every exporter has acknowledged.
func (c *Core) Exporters() (all []record.Exporter) {
	c.view.Exporters(func(e *record.Exporter) bool {
		all = append(all, *e)
		return true
	})
	return all
}

// ExporterStatuses lists what operators want of exporters.
func (c *Core) ExporterStatuses() (all []record.ExporterStatus) {
	c.view.ExporterStatuses(func(s *record.ExporterStatus) bool {
		all = append(all, *s)
		return true
	})
	return all
}
