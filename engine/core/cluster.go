package core

import (
	"slices"

	"github.com/payhub/payhub/engine/internal/process"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// Outbox calls visit with every send that is committed and not acknowledged by its receiver: by
// target, in the order of their numbers. A courier starts from it when leadership begins.
func (c *Core) Outbox(visit func(to int32, send *record.Send) bool) {
	c.view.Outbox(func(s *record.Send) bool { return visit(s.Partition, s) })
}

// Knows reports whether the partition knows a process definition, DMN resource, decision or form.
func (c *Core) Knows(definitionKey int64) bool { return c.view.KnowsDefinition(definitionKey) }

// LatestProcess returns the latest version of a process, or nil if it is not deployed. The caller must not change it.
func (c *Core) LatestProcess(id string) *record.Process {
	return state.LatestProcess(c.view, record.DefaultTenant, id)
}

// Leased reports whether a worker holds the lease of a job.
func (c *Core) Leased(jobKey int64) bool {
	job := c.view.Job(jobKey)
	return job != nil && job.State == state.JobActivated
}

// JobTypesInUse is [state.View.JobTypesInUse]. It changes no decision.
func (c *Core) JobTypesInUse() ([]string, error) { return c.step.View.JobTypesInUse() }

// JobOfTask returns the key of the job that an element instance waits for, or 0 unless a worker of some job types may touch it.
func (c *Core) JobOfTask(element int64, jobTypes string) int64 {
	e := c.view.ElementInstance(element)
	if e == nil {
		return 0
	}
	if job := c.view.Job(e.JobKey); job == nil || job.ListenerEvent != "" || !process.MayTouch(jobTypes, job.Type) {
		return 0
	}
	return e.JobKey
}

// KeysOfAPI is [state.View.KeysOfAPI].
func (c *Core) KeysOfAPI(api string) (map[string][]string, error) { return c.view.KeysOfAPI(api) }

// Configuration is the cluster's configuration as partition 1 keeps it; version 0 and nil while
// there is none, and at every other partition.
func (c *Core) Configuration() (version int64, document []byte) {
	if v := c.view.Configuration(); v != nil {
		return v.Version, v.Document
	}
	return 0, nil
}

// Routing is how many partitions there are, as partition 1 keeps it; ok is false while that is
// what the cluster was formed with, and at every other partition.
func (c *Core) Routing() (routing record.Routing, ok bool) {
	if r := c.view.Routing(); r != nil {
		return *r, true
	}
	return record.Routing{}, false
}

// Checkpoint is the number of the newest checkpoint, 0 if there is none.
func (c *Core) Checkpoint() int64 { return c.view.Checkpoint() }

// Definitions lists the keys of all processes, DMN resources and forms in ascending order: a new partition is
// ready when it knows all that partition 1 knows.
func (c *Core) Definitions() (keys []int64) {
	c.view.Definitions(0, func(p *record.Process) bool {
		keys = append(keys, p.ProcessDefinitionKey)
		return true
	})
	c.view.EachDecisionRequirements(0, func(r *record.DecisionRequirements) bool {
		keys = append(keys, r.DecisionRequirementsKey)
		return true
	})
	c.view.EachForm(0, func(f *record.Form) bool {
		keys = append(keys, f.FormKey)
		return true
	})
	c.view.EachResource(0, func(r *record.Resource) bool {
		keys = append(keys, r.ResourceKey)
		return true
	})
	slices.Sort(keys)
	return keys
}
