package sim

import (
	"github.com/payhub/payhub/engine/internal/sim/check"
	"github.com/payhub/payhub/engine/record"
)

const (
	// enlargePause is the time between two attempts to add the partitions, in microseconds.
	enlargePause = 20_000
	// oldView is how long a gateway may keep the old number of partitions, in microseconds.
	oldView = 4_000_000
)

// planEnlargement adds the partitions beyond the homes in the first half of the run. Their Raft groups run from the start, empty.
func (w *world) planEnlargement() {
	if w.setup.homes < w.setup.partitions {
		w.at(int64(w.pick(int(w.options.duration())*1000/2)), w.enlarge)
	}
}

// enlarge acts as the coordinator, but does not wait for the deployments to arrive. A target may therefore lack a payment's flow.
func (w *world) enlarge() {
	for _, n := range w.nodes {
		r := n.replica(1)
		if r == nil || r.owner.machine == nil {
			continue
		}
		if _, enlarged := r.owner.machine.Routing(); enlarged {
			w.log("the cluster has %d partitions", w.setup.partitions)
			for i, g := range w.gateways {
				w.at(w.now+int64(min(i, 1)*w.pick(oldView)), func() { g.partitions = w.setup.partitions })
			}
			return
		}
		n.run(func() {
			if r.owner.machine != nil {
				r.owner.post(record.NewCommand(-1, record.RoutingUpdate, &record.Routing{Partitions: int32(w.setup.partitions)}))
			}
		})
	}
	w.at(w.now+enlargePause, w.enlarge)
}

// withTarget adds the gateway's proposal to the creation of a payment. Unlike a real gateway, it also proposes a target that is down.
func (g *gateway) withTarget(command record.Record) record.Record {
	v, ok := command.Value.(*record.CreatedOnce)
	if !ok || v.Extras.Rules.Steps.JobTypePrefix == "" {
		return command
	}
	proposed := *v
	name := record.OnceName(v.TenantID, v.API, v.IdempotencyKey)
	proposed.Move.Target = record.MoveTarget(name, int32(g.w.setup.homes), int32(g.partitions))
	command.Value = &proposed
	return command
}

// followMove handles a home's response about a key that has moved or is moving, and reports whether it was one.
func (g *gateway) followMove(q *request, response *record.Record, found check.Found) bool {
	switch {
	case response.ValueType == record.CreatedOnceValue && response.Intent == record.CreatedOnceMoving:
		g.w.count("repeats of a moving key")
		g.finish(q, record.Record{}, check.Found{}, check.ErrUnknown) // the client repeats it, as a real gateway would
	case found.State == record.InstanceMoving:
		g.again(q, findPause)
	case found.State == record.InstanceBound:
		g.w.count("lookups of a moved key")
		q.moved, q.partition = found.ProcessInstanceKey, record.PartitionOf(found.ProcessInstanceKey)
		g.again(q, 0)
	default:
		return false
	}
	return true
}

// reads returns what a lookup reads at its current partition.
func (q *request) reads() *check.LookupRequest {
	if q.moved != 0 {
		return &check.LookupRequest{ProcessInstanceKey: q.moved}
	}
	return q.lookup
}
