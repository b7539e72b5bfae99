package check

import (
	"cmp"
	"maps"
	"slices"

	"github.com/payhub/payhub/engine/record"
)

// moves proves the part of I7 that spans two partitions. A key has one home. While it has an instance elsewhere, or may still get one,
// the home has a pointer. Every move ends. The checker once proves that no key has two instances.
type moves struct {
	deaf
	j    *Judge
	keys map[string]*keyPlaces
}

// keyPlaces is where the logs have a key.
type keyPlaces struct {
	home     int32
	target   int32 // of the home's pointer; 0 without one
	reported bool  // the pointer names the instance
	instance int64 // 0 before its creation and after its expiry
}

func newMoves(j *Judge) *moves { return &moves{j: j, keys: map[string]*keyPlaces{}} }

func (k *moves) listens() []record.ValueType { return []record.ValueType{record.CreatedOnceValue} }

func (k *moves) record(e *Entry, r *record.Record) {
	if r.Type != record.Event {
		return
	}
	v := r.Value.(*record.CreatedOnce)
	name := idempotencyKey(v.TenantID, v.API, v.IdempotencyKey)
	if k.keys[name] == nil {
		k.keys[name] = &keyPlaces{home: e.Partition}
	}
	if problem := k.keys[name].apply(e.Partition, r.Intent, v); problem != "" {
		k.j.blame(RuleOnce, of(e, r), "key %q of %s %s", v.IdempotencyKey, v.TenantID, problem)
	}
}

// apply follows an event of a partition, and returns what is wrong with it.
func (p *keyPlaces) apply(partition int32, intent record.Intent, v *record.CreatedOnce) (problem string) {
	switch intent {
	case record.CreatedOnceMoving:
		if partition != p.home || p.target != 0 || p.instance != 0 {
			problem = sprintf("moves to partition %d, and was %+v", v.Move.Target, *p)
		}
		p.target, p.reported = v.Move.Target, false
	case record.CreatedOnceCreated:
		if partition != cmp.Or(p.target, p.home) {
			problem = sprintf("gets an instance at a partition that its home has not chosen: %+v", *p)
		}
		p.instance = v.ProcessInstanceKey
	case record.CreatedOnceMoved:
		if p.target == 0 || p.instance != 0 && p.instance != v.ProcessInstanceKey {
			problem = sprintf("points to instance %d, and was %+v", v.ProcessInstanceKey, *p)
		}
		p.reported = true
	case record.CreatedOnceExpired:
		p.instance = 0
	case record.CreatedOnceReleased:
		if p.instance != 0 {
			problem = sprintf("loses its pointer while it has instance %d", p.instance)
		}
		p.target = 0
	}
	return problem
}

func (k *moves) end([]string) {
	for _, name := range slices.Sorted(maps.Keys(k.keys)) {
		if p := k.keys[name]; p.target != 0 && !p.reported {
			k.j.blame(RuleEnds, where{partition: p.home}, "key %q is still moving to partition %d", name, p.target)
		}
	}
}
