// Package migration checks a plan for migrating instances before it costs an approval. It reads the operations store, so the engine
// has the last word.
package migration

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/element"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/ops"
)

// Planner reads each process definition once.
type Planner struct {
	store     *ops.Store
	processes map[int64]*bpmn.Process
}

// NewPlanner returns a planner for one request.
func NewPlanner(store *ops.Store) *Planner {
	return &Planner{store: store, processes: map[int64]*bpmn.Process{}}
}

func (p *Planner) process(ctx context.Context, key int64) (*bpmn.Process, error) {
	if known := p.processes[key]; known != nil {
		return known, nil
	}
	d, err := p.store.Definition(ctx, key)
	if err != nil {
		return nil, fmt.Errorf("process definition %d: %w", key, err)
	}
	model, err := bpmn.Read(d.ResourceName, []byte(d.XML))
	if err != nil {
		return nil, err
	}
	at := slices.IndexFunc(model.Processes, func(process *bpmn.Process) bool { return process.ID == d.ProcessID })
	if at < 0 {
		return nil, fmt.Errorf("the model of process definition %d lacks the process %s", key, d.ProcessID)
	}
	p.processes[key] = model.Processes[at]
	return model.Processes[at], nil
}

func (p *Planner) pair(ctx context.Context, source, target int64) (from, to *bpmn.Process, err error) {
	if from, err = p.process(ctx, source); err == nil {
		to, err = p.process(ctx, target)
	}
	return from, to, err
}

// WithEqualIDs adds to a mapping each element and sequence flow that the target has under the same id.
func (p *Planner) WithEqualIDs(ctx context.Context, source, target int64, chosen map[string]string) (map[string]string, error) {
	from, to, err := p.pair(ctx, source, target)
	if err != nil {
		return nil, err
	}
	return withEqualIDs(from, to, chosen), nil
}

func withEqualIDs(from, to *bpmn.Process, chosen map[string]string) map[string]string {
	mapped := map[string]string{}
	for _, flow := range from.Flows {
		if to.Flow(flow.ID) != nil {
			mapped[flow.ID] = flow.ID
		}
	}
	for _, e := range from.Elements[1:] {
		old, same := from.Element(e.ID), to.Element(e.ID) // the body, for a multi-instance activity
		if old != nil && same != nil && same.Type == old.Type && same.Event == old.Event {
			mapped[e.ID] = e.ID
		}
	}
	maps.Copy(mapped, chosen)
	for _, e := range from.Elements { // A boundary event that has moved to another activity is subscribed anew.
		if e.AttachedTo != nil && chosen[e.ID] == "" && mapped[e.ID] != "" && mapped[e.AttachedTo.ID] != to.Element(e.ID).AttachedTo.ID {
			delete(mapped, e.ID)
		}
	}
	return mapped
}

// Obstacle returns why the engine would reject the migration of an instance. It is empty if the store shows no reason, or cannot tell.
func (p *Planner) Obstacle(ctx context.Context, key, target int64, elements map[string]string) string {
	instance, err := p.store.Instance(ctx, key)
	if err != nil || instance.State != ops.Active || instance.DefinitionKey == target {
		return ""
	}
	from, to, err := p.pair(ctx, instance.DefinitionKey, target)
	if err != nil {
		return ""
	}
	var instructions []record.MappingInstruction
	for _, source := range slices.Sorted(maps.Keys(elements)) {
		instructions = append(instructions, record.MappingInstruction{SourceElementID: source, TargetElementID: elements[source]})
	}
	var active []string
	for _, step := range instance.Steps {
		if step.State == ops.Active.String() {
			active = append(active, step.ElementID)
		}
	}
	if rejection := element.CheckMigration(from, to, instructions, active); rejection != nil {
		return fmt.Sprintf("instance %d cannot be migrated: %s", key, rejection.Reason)
	}
	return ""
}
