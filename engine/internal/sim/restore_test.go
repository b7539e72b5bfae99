//go:build integration || slow

package sim

import (
	"fmt"
	"slices"
	"testing"

	"github.com/payhub/payhub/engine/core"
	"github.com/payhub/payhub/engine/dataformat"
	"github.com/payhub/payhub/engine/internal/delivery"
	"github.com/payhub/payhub/engine/record"
)

// A logCut has the batches of each partition that a restore keeps.
type logCut [][]*entry

// atTime is what complete archives hold if all partitions stop at one true time. It is consistent, because effects follow their causes.
func (c logCut) atTime(millis int64) logCut {
	shorter := slices.Clone(c)
	for p, log := range c {
		if i := slices.IndexFunc(log, func(e *entry) bool { return e.real > millis }); i >= 0 {
			shorter[p] = log[:i]
		}
	}
	return shorter
}

// atCheckpoint is the cut that the engine has chosen for a backup. A partition that the number did not reach takes it at the end of its
// log. If a partition has skipped the number, the backup has failed and the result is nil.
func (c logCut) atCheckpoint(number int64) logCut {
	shorter := slices.Clone(c)
	for p, log := range c {
		i := slices.IndexFunc(log, func(e *entry) bool { return checkpointOf(e) >= number })
		if i < 0 {
			continue
		}
		if checkpointOf(log[i]) > number {
			return nil
		}
		shorter[p] = log[:i+1]
	}
	return shorter
}

func checkpointOf(e *entry) int64 {
	for _, r := range e.batch.Records {
		if v, ok := r.Value.(*record.Checkpoint); ok && r.Type == record.Event {
			return v.Number
		}
	}
	return 0
}

// restoredCluster runs the real cores and outboxes on the states of a cut, without faults.
type restoredCluster struct {
	w          *world
	partitions []*restoredPartition
	now        int64
	requests   uint64
	instances  map[string][]int64 // by idempotency key, from before and after the restore
}

type restoredPartition struct {
	*core.Core
	store      *store
	courier    *delivery.Courier
	restoredAt int64
}

func restore(t *testing.T, w *world, cut logCut) *restoredCluster {
	c := &restoredCluster{w: w, instances: map[string][]int64{}}
	for i, log := range cut {
		p := &restoredPartition{courier: delivery.New(int32(i + 1))}
		p.store = newStore(func(key []byte) { t.Errorf("partition %d inserts the row %q twice", i+1, key) })
		for _, e := range log {
			c.apply(p, e.batch)
		}
		p.Core = core.New(int32(i+1), int32(w.setup.homes), p.store, w.setup.limits)
		p.Outbox(func(_ int32, send *record.Send) bool {
			p.courier.Sent([]record.Send{*send})
			return true
		})
		c.partitions, c.now = append(c.partitions, p), max(c.now, p.Now())
	}
	for _, p := range c.partitions { // Each node restores at its own time.
		p.restoredAt = c.now + 1 + int64(w.pick(1000))
	}
	c.now += 2000
	return c
}

func (c *restoredCluster) apply(p *restoredPartition, batch *record.Batch) {
	p.store.apply(note{}, batch.AppliedRows())
	for _, r := range batch.Records {
		if v, ok := r.Value.(*record.CreatedOnce); ok && r.Type == record.Event && r.Intent == record.CreatedOnceCreated {
			c.instances[onceName(v)] = append(c.instances[onceName(v)], v.ProcessInstanceKey)
		}
	}
}

func onceName(v *record.CreatedOnce) string {
	return record.OnceName(v.TenantID, v.API, v.IdempotencyKey)
}

// decide commits one decision, and returns the immediate response to its last command.
func (c *restoredCluster) decide(p *restoredPartition, commands ...record.Record) (response record.Record) {
	in := core.Input{Now: c.now, Format: dataformat.Known().Newest, Seed: c.w.random.Uint64(), RestoredAt: p.restoredAt}
	for _, command := range commands {
		c.requests++
		in.Commands = append(in.Commands, core.Command{RequestID: c.requests, Record: command})
	}
	out := p.Decide(in)
	if out.Batch != nil {
		batch, err := record.DecodeBatch(out.Batch.Append(nil)) // The core reuses the memory of its own batch.
		if err != nil {
			panic(err)
		}
		c.apply(p, batch)
		p.Committed(out.Batch)
		p.courier.Sent(batch.Sends)
	}
	for _, r := range out.Responses {
		if r.RequestID == c.requests {
			response = r.Record
		}
	}
	return response
}

// settle delivers the outboxes and runs deferred commands. It reports whether they came to an end.
func (c *restoredCluster) settle() bool {
	for range 1000 {
		c.now += 10
		busy := false
		for _, p := range c.partitions {
			c.decide(p, p.courier.Acknowledge(c.now)...)
			for _, next := range p.courier.Next(c.now) {
				response := c.decide(c.partitions[next.To-1], record.NewCommand(-1, record.DeliveryReceive, next.Delivery))
				p.courier.Delivered(next.To, response.Value.(*record.Delivery), c.now)
				busy = true
			}
			due, _ := p.Due(c.now)
			busy = busy || due || p.courier.Waiting() > 0
		}
		if !busy {
			return true
		}
	}
	return false
}

// repeat sends a creation again, through a gateway with any view of the partitions.
func (c *restoredCluster) repeat(v record.CreatedOnce) record.Record {
	homes := c.w.setup.homes
	view := homes + c.w.pick(len(c.partitions)-homes+1)
	v.Move.Target = record.MoveTarget(onceName(&v), int32(homes), int32(view))
	home := record.PartitionForCorrelationKey(onceName(&v), int32(homes))
	return c.decide(c.partitions[home-1], record.NewCommand(-1, record.CreatedOnceCreate, &v))
}

// repeatAll repeats every creation before the outboxes are delivered, and twice after that. It returns the keys without exactly one
// instance, or whose last response names another.
func (c *restoredCluster) repeatAll(deployment record.Record, creations []record.CreatedOnce) (problems []string) {
	if first := c.partitions[0]; len(first.Definitions()) == 0 { // The cut is older than the flows.
		c.decide(first, deployment)
	}
	for range 2 {
		for _, v := range creations {
			c.repeat(v)
		}
		if !c.settle() {
			problems = append(problems, "the outboxes do not drain")
		}
	}
	for _, v := range creations {
		response := c.repeat(v)
		all := c.instances[onceName(&v)]
		if response.Intent != record.CreatedOnceRepeated || !slices.Equal(all, []int64{response.Key}) {
			problems = append(problems, fmt.Sprintf("key %s has %d instances %v, and gets %s %d",
				v.IdempotencyKey, len(all), all, response.IntentName(), response.Key))
		}
	}
	return problems
}
