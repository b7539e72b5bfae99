package state

import (
	"bytes"
	"slices"
	"strings"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/dmn"
	"github.com/payhub/payhub/engine/record"
)

// Definition is a deployed process definition, ready to run.
type Definition struct {
	record.Process
	Key   int64
	Graph *bpmn.Process
	// OfFirstRelease is set for a definition that the first release stored. That release read a static input such as "5" as a
	// number and did not check deployment bindings, and the definition may rely on both.
	OfFirstRelease bool
	headers        []record.Document // per element, of its job

	// MentionsSecrets reports whether the model's text may have a reference to a secret.
	MentionsSecrets bool
}

// processRow is a stored definition. Rows of the first release have no tail.
type processRow struct {
	record.Process
	current bool
}

// Fields implements the row codec.
func (p *processRow) Fields(c *record.Codec) {
	p.Process.Fields(c)
	if c.Tail(p.current) {
		c.Bool(&p.current)
	}
}

// Headers are the custom headers of an element's job.
func (d *Definition) Headers(e *bpmn.Element) record.Document { return d.headers[e.Index] }

// Definitions keeps read definitions; they never change, so they are read once.
type Definitions struct {
	// Parser parses BPMN resources. It may be replaced before the first decision.
	Parser bpmn.Parser

	byKey map[int64]*Definition
	// latest are the newest versions as committed. A decision that adds a version forgets the
	// one before it; until it is committed the new one is found in the overlay.
	latest map[processName]int64
	// made are the keys that were read while the decision that makes them was not committed. If it
	// never is, the next one may give the same key to something else.
	made []int64
	// models are parsed DMN resources by their checksum.
	models map[string]*dmn.Model
	// journalRules are decoded rules by their id, which is a hash of them.
	journalRules map[string]*record.JournalRules
	// committedRules is the id of the rules that were last found in the committed state. Rules are never deleted.
	committedRules string
}

// forget drops the definitions that were made by a decision that has come to nothing: their keys,
// from next on, are free again.
func (d *Definitions) forget(next int64) {
	for _, key := range d.made {
		if key >= next {
			delete(d.byKey, key)
		}
	}
	d.made = d.made[:0]
}

type processName struct{ tenant, id string }

// NewDefinitions makes an empty cache.
func NewDefinitions() *Definitions {
	return &Definitions{
		Parser: bpmn.Parser{Read: bpmn.Read, Load: bpmn.Load},
		byKey:  map[int64]*Definition{}, latest: map[processName]int64{}, models: map[string]*dmn.Model{},
		journalRules: map[string]*record.JournalRules{},
	}
}

// Parser is what parses the partition's BPMN resources.
func (v *View) Parser() bpmn.Parser { return v.definitions.Parser }

// Definition finds a process definition by its key, even a deleted one, which instances may still run on; nil if there is none.
func (v *View) Definition(key int64) *Definition {
	if d := v.definitions.byKey[key]; d != nil {
		return d
	}
	p, ok := load[processRow](v, v.key(tableProcess).num(key))
	if !ok {
		return nil
	}
	resource, err := v.Parser().Load(p.ResourceName, p.Resource)
	if err != nil {
		panic("state: a deployed resource is damaged: " + err.Error())
	}
	for _, graph := range resource.Processes {
		if graph.ID == p.BpmnProcessID {
			d := newDefinition(key, &p.Process, graph)
			d.OfFirstRelease = !p.current
			v.definitions.byKey[key] = d
			if key >= v.fresh {
				v.definitions.made = append(v.definitions.made, key)
			}
			return d
		}
	}
	panic("state: a deployed resource has lost its process " + p.BpmnProcessID)
}

func newDefinition(key int64, p *record.Process, graph *bpmn.Process) *Definition {
	d := &Definition{Process: *p, Key: key, Graph: graph, headers: make([]record.Document, len(graph.Elements))}
	d.MentionsSecrets = bytes.Contains(bytes.ReplaceAll(p.Resource, []byte{0}, nil), []byte("secrets.")) // without its zeros, UTF-16 reads as ASCII
	for i, e := range graph.Elements {
		if e.Task == nil {
			continue
		}
		var b record.Builder
		for _, h := range e.Task.Headers {
			b.Set(h.Key, 0, record.AppendJSONString(nil, h.Value))
		}
		d.headers[i] = b.Document()
	}
	return d
}

// KnowsDefinition reports whether there is a process, DMN resource, decision or form of this key, without reading it.
func (v *View) KnowsDefinition(key int64) bool {
	return slices.ContainsFunc([]Table{tableProcess, tableDecisionRequirements, tableDecision, tableForm, tableResource}, func(t Table) bool {
		return v.has(v.key(t).num(key))
	})
}

// Definitions calls visit with the deployed process definitions whose keys are not below from, in the order
// of their keys.
func (v *View) Definitions(from int64, visit func(*record.Process) bool) {
	eachFrom(v, tableProcess, from, func(p *processRow) bool {
		p.OfFirstRelease = !p.current
		return v.deleted(p.ProcessDefinitionKey) || visit(&p.Process)
	})
}

// LatestDefinition finds the newest version of a process; nil if there is none.
func (v *View) LatestDefinition(tenant, id string) *Definition {
	where := v.key(tableProcessLatest).text(tenantKey(tenant)).text(id)
	if v.overlay != nil {
		if value, ok := v.overlay.Own(where); ok {
			return v.Definition(lastNum(value))
		}
	}
	key, cached := v.definitions.latest[processName{tenant, id}]
	if !cached {
		var ok bool
		if key, ok = v.number(where); !ok {
			return nil
		}
		v.definitions.latest[processName{strings.Clone(tenant), strings.Clone(id)}] = key
	}
	return v.Definition(key)
}

// LatestProcess is [View.LatestDefinition] without the graph, so it parses no model.
func LatestProcess(v *View, tenant, id string) *record.Process {
	key, found := v.number(v.key(tableProcessLatest).text(tenantKey(tenant)).text(id))
	if !found {
		return nil
	}
	if d := v.definitions.byKey[key]; d != nil {
		return &d.Process
	}
	row, found := load[processRow](v, v.key(tableProcess).num(key))
	if !found {
		return nil
	}
	return &row.Process
}

// DefinitionVersion finds a version of a process; nil if there is none.
func (v *View) DefinitionVersion(tenant, id string, version int32) *Definition {
	key, ok := v.number(v.key(tableProcessVersion).text(tenantKey(tenant)).text(id).num(int64(version)))
	if !ok {
		return nil
	}
	return v.DeployedDefinition(key)
}

// FindDefinition finds the newest version of a process that matches; nil if there is none.
func (v *View) FindDefinition(tenant, id string, matches func(*record.Process) bool) *Definition {
	latest := v.LatestDefinition(tenant, id)
	if latest == nil {
		return nil
	}
	for version := latest.Version; version > 0; version-- {
		if d := v.DefinitionVersion(tenant, id, version); d != nil && matches(&d.Process) {
			return d
		}
	}
	return nil
}

// InsertProcess adds a definition. It is the newest of its process from now on, unless a newer one
// is there already: partitions that are new may get to know them in another order.
func (t *Tables) InsertProcess(key int64, p *record.Process) {
	latest := t.LatestDefinition(p.TenantID, p.BpmnProcessID)
	t.overlay.insert(t.key(tableProcess).num(key), t.overlay.encode(&processRow{*p, !p.OfFirstRelease}))
	delete(t.definitions.latest, processName{p.TenantID, p.BpmnProcessID})
	value := rowKey(nil).num(key)
	tenant := tenantKey(p.TenantID)
	t.overlay.put(t.key(tableProcessVersion).text(tenant).text(p.BpmnProcessID).num(int64(p.Version)), value)
	if latest == nil || latest.Version < p.Version {
		t.overlay.put(t.key(tableProcessLatest).text(tenant).text(p.BpmnProcessID), value)
	}
}
