package process

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/dataformat"
	"github.com/payhub/payhub/engine/element"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// incoming is a process of a deployment, read and compared with what is there.
type incoming struct {
	metadata       record.ProcessMetadata
	graph          *bpmn.Process
	resource       []byte
	starts         map[string]bpmn.Schedule
	ofFirstRelease bool // see state.Definition
}

// deploymentCreate brings resources in, all or none. A process whose resource is the same as its
// latest version's keeps that version.
func deploymentCreate(s *step.Step, command *record.Record) {
	v := command.Value.(*record.Deployment)
	if s.Partition() != coordinator {
		s.Reject(command, record.InvalidArgument, "Expected to deploy at partition %d, which distributes deployments to all others, but this is partition %d", coordinator, s.Partition())
		return
	}
	if len(v.Resources) == 0 {
		s.Reject(command, record.InvalidArgument, "Expected to deploy at least one resource, but none given")
		return
	}
	created := &record.Deployment{TenantID: v.TenantID}
	processes, problems := read(s, v, created)
	if len(problems) > 0 {
		s.Reject(command, record.InvalidArgument, "%s", bpmn.DeploymentText(problems...))
		return
	}
	for i := range processes {
		if m := &processes[i].metadata; !m.IsDuplicate {
			m.ProcessDefinitionKey, m.Version = s.NextKey(), s.View.UnusedVersion(m.TenantID, m.BpmnProcessID, m.Version)
			m.MayBeStrict = s.View.Format() >= dataformat.StrictFlows
		}
	}
	numberResources(s, created)
	for i := range processes {
		if p := &processes[i]; !p.metadata.IsDuplicate {
			bring(s, p, created.DeploymentKey)
		}
		created.ProcessesMetadata = append(created.ProcessesMetadata, processes[i].metadata)
	}
	mail := bringResources(s, created)
	dropContents(created)
	s.Emit(created.DeploymentKey, record.DeploymentCreated, created)
	distributeToAll(s, mail, created.ProcessesMetadata, v.Resources)
	answer := *created
	s.Respond(created.DeploymentKey, record.DeploymentCreated, &answer)
}

// resourceReaders read the resources that hold no process, by the suffix of their name.
var resourceReaders = map[string]func(*step.Step, *record.Deployment, record.DeploymentResource) error{
	".dmn": readDecisions, ".form": readForm, ".rpa": readLinkable,
}

// read reads the resources of a deployment and collects everything that is wrong with them. It adds decisions and forms to created.
func read(s *step.Step, v, created *record.Deployment) (processes []incoming, problems []error) {
	seen := map[string]string{}
	var models []*bpmn.Resource
	for _, r := range v.Resources {
		if reader := resourceReaders[strings.ToLower(path.Ext(r.ResourceName))]; reader != nil {
			if err := reader(s, created, r); err != nil {
				problems = append(problems, err)
			}
			continue
		}
		resource, err := s.View.Parser().Read(r.ResourceName, r.Resource)
		if err != nil {
			problems = append(problems, err)
			continue
		}
		models = append(models, resource)
		checksum := sha256.Sum256(r.Resource)
		for _, graph := range resource.Processes {
			if first, twice := seen[graph.ID]; twice {
				problems = append(problems, &bpmn.DuplicateProcessError{First: first, Second: r.ResourceName})
				continue
			}
			seen[graph.ID] = r.ResourceName
			p := incoming{graph: graph, resource: r.Resource}
			p.metadata = record.ProcessMetadata{
				BpmnProcessID: graph.ID, Version: 1, ResourceName: r.ResourceName, Checksum: checksum[:], TenantID: v.TenantID,
			}
			if before := state.LatestProcess(s.View, v.TenantID, graph.ID); before != nil {
				p.compare(before)
			}
			if p.starts, err = startTimers(s, graph); err != nil {
				problems = append(problems, fmt.Errorf("'%s':\n- Element: %w", r.ResourceName, err))
				continue
			}
			processes = append(processes, p)
		}
	}
	if len(problems) > 0 {
		return nil, problems
	}
	return processes, bind(processes, models, created)
}

// bind checks the references that are bound to the deployment. If there are any and a resource has changed, every resource gets a
// new version, so that all of them belong to this deployment.
func bind(processes []incoming, models []*bpmn.Resource, d *record.Deployment) (problems []error) {
	var ids bpmn.DeployedIDs
	var duplicates []*bool
	changed, bound := false, false
	for _, p := range processes {
		ids.Processes, changed = append(ids.Processes, p.graph.ID), changed || !p.metadata.IsDuplicate
		bound = bound || slices.ContainsFunc(p.graph.Elements, (*bpmn.Element).BoundToDeployment)
	}
	for _, decision := range d.DecisionsMetadata {
		ids.Decisions = append(ids.Decisions, decision.DecisionID)
	}
	for i := range d.DecisionRequirementsMetadata {
		duplicates = append(duplicates, &d.DecisionRequirementsMetadata[i].IsDuplicate)
	}
	for i := range d.FormMetadata {
		ids.Forms, duplicates = append(ids.Forms, d.FormMetadata[i].FormID), append(duplicates, &d.FormMetadata[i].IsDuplicate)
	}
	for i := range d.ResourceMetadata {
		duplicates = append(duplicates, &d.ResourceMetadata[i].IsDuplicate)
	}
	changed = changed || slices.ContainsFunc(duplicates, func(duplicate *bool) bool { return !*duplicate })
	ids.AnyProcess = !changed // the first release accepted a bound call without its process, and such a model may be deployed again
	for _, model := range models {
		if err := ids.Missing(model); err != nil {
			problems = append(problems, err)
		}
	}
	if !changed || !bound {
		return problems
	}
	for i := range processes {
		if m := &processes[i].metadata; m.IsDuplicate {
			m.IsDuplicate, m.Version = false, m.Version+1
		}
	}
	for _, duplicate := range duplicates {
		*duplicate = false
	}
	return problems
}

// compare gives the process its version: the latest one if nothing has changed, else the next.
func (p *incoming) compare(before *record.Process) {
	if bytes.Equal(before.Checksum, p.metadata.Checksum) && before.ResourceName == p.metadata.ResourceName {
		p.metadata.IsDuplicate = true
		p.metadata.Version, p.metadata.ProcessDefinitionKey = before.Version, before.ProcessDefinitionKey
		return
	}
	p.metadata.Version = before.Version + 1
}

// startTimers evaluates the timers of the start events; there are no variables yet.
func startTimers(s *step.Step, graph *bpmn.Process) (map[string]bpmn.Schedule, error) {
	var schedules map[string]bpmn.Schedule
	for _, e := range graph.Root().Starts {
		if e.Timer == nil {
			continue
		}
		value, err := e.Timer.Expr.Eval(&s.Env, nil)
		if err != nil {
			return nil, fmt.Errorf("%s\n    - ERROR: Invalid timer %s expression (%w)", e.ID, e.Timer.Kind, err)
		}
		schedule, err := e.Timer.Schedule(value, s.Now())
		if err != nil {
			return nil, fmt.Errorf("%s\n    - ERROR: Invalid timer %s expression (%w)", e.ID, e.Timer.Kind, err)
		}
		if schedules == nil {
			schedules = map[string]bpmn.Schedule{}
		}
		schedules[e.ID] = schedule
	}
	return schedules, nil
}

// bring records a new version of a process. From now on its start events are those that count:
// messages start it at the partitions they are routed to, timers at partition 1 alone.
func bring(s *step.Step, p *incoming, deployment int64) {
	before := s.View.LatestDefinition(p.metadata.TenantID, p.metadata.BpmnProcessID)
	key := p.metadata.ProcessDefinitionKey
	s.Emit(key, record.ProcessCreated, &record.Process{
		BpmnProcessID: p.metadata.BpmnProcessID, Version: p.metadata.Version, VersionTag: p.graph.VersionTag,
		ProcessDefinitionKey: key, ResourceName: p.metadata.ResourceName, Checksum: p.metadata.Checksum,
		Resource: p.resource, DeploymentKey: deployment, TenantID: p.metadata.TenantID, OfFirstRelease: p.ofFirstRelease,
		MayBeStrict: p.metadata.MayBeStrict,
	})
	if before != nil && before.Version > p.metadata.Version {
		return // an older version that comes late, to a partition that is new
	}
	if before != nil && p.starts != nil {
		maps.Copy(p.starts, element.InheritedCycles(s, before, p.graph))
	}
	if before != nil {
		closeStarts(s, before)
	}
	openStarts(s, p)
}

// openStarts opens the timers and subscriptions of the start events of a version that has become the latest.
func openStarts(s *step.Step, p *incoming) {
	key := p.metadata.ProcessDefinitionKey
	for _, e := range p.graph.Root().Starts {
		switch {
		case e.Timer != nil && s.Partition() != coordinator: // fires once per cluster
		case e.Timer != nil:
			timer := record.Timer{
				ElementInstanceKey: -1, ProcessInstanceKey: -1, ProcessDefinitionKey: key, TargetElementID: e.ID, TenantID: p.metadata.TenantID,
			}
			if schedule, ok := p.starts[e.ID]; ok {
				element.CreateTimer(s, timer, schedule)
			} else {
				element.ReopenStartTimer(s, timer)
			}
		case e.Signal != nil || e.Condition != nil:
			element.OpenStart(s, s.View.Definition(key), e)
		case e.Message != nil:
			name, _ := messageName(s, e)
			s.Emit(s.NextKey(), record.MessageStartEventSubscriptionCreated, &record.MessageStartEventSubscription{
				ProcessDefinitionKey: key, BpmnProcessID: p.metadata.BpmnProcessID, StartEventID: e.ID, MessageName: name,
				MessageKey: -1, ProcessInstanceKey: -1, TenantID: p.metadata.TenantID,
			})
		}
	}
}

// messageName is the constant name of a message that starts a process.
func messageName(s *step.Step, e *bpmn.Element) (string, bool) {
	value, err := e.Message.Name.Eval(&s.Env, nil)
	if err != nil {
		return "", false
	}
	return value.AsString()
}

// closeStarts ends the timers and subscriptions of a version that is no longer the latest.
func closeStarts(s *step.Step, before *state.Definition) {
	element.CloseStarts(s, before)
	var timers []*state.Timer
	s.View.TimersOf(before.Key, func(t *state.Timer) bool {
		timers = append(timers, t)
		return true
	})
	for _, t := range timers {
		element.CancelTimer(s, t)
	}
	var starts []*state.MessageStart
	s.View.MessageStartsOf(before.Key, func(start *state.MessageStart) bool {
		starts = append(starts, start)
		return true
	})
	for _, start := range starts {
		s.Emit(start.Key, record.MessageStartEventSubscriptionDeleted, &start.MessageStartEventSubscription)
	}
}
