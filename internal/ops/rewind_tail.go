package ops

import (
	"context"
	"errors"
	"maps"
	"slices"
)

// progressTables say which records a store has, and how many it has missed.
var progressTables = []keyedTable{{"positions", "partition"}, {"chains", "partition"}}

// saveTail fills the store for the tail, unless an earlier attempt has. That attempt may have removed rows already, so a second copy
// would look like a recovery with less to do.
func (r *rewind) saveTail(ctx context.Context) error {
	var has string
	if err := r.tail.update(ctx, func(t *transaction) { has = fingerprint(t) }); err != nil {
		return err
	}
	resumed := !slices.ContainsFunc(r.points, func(p savepoint) bool { return p.tail == "" })
	switch {
	case resumed && has != r.points[0].tail:
		return ErrOtherTail
	case resumed:
		return nil
	case has != "":
		return errors.New("the store for the tail has records already: name a new file or an empty schema")
	}
	var models []int64
	var progress map[int64]image
	var lost image
	err := r.update(ctx, func(t *transaction) {
		for _, table := range modelTables {
			models = append(models, readKeys(t, "SELECT key FROM "+table.name)...)
		}
		progress, lost = readImages(t, progressTables, r.partitions), readLostActions(t)
	})
	if err != nil {
		return err
	}
	for keys := range slices.Chunk(models, rewindStep) {
		if err := r.copyToTail(ctx, keys); err != nil {
			return err
		}
	}
	for _, point := range r.points {
		if err := r.eachChanged(ctx, point, func(keys []int64) error { return r.copyToTail(ctx, keys) }); err != nil {
			return err
		}
	}
	// The positions come last, because a recovery rejects a store without them.
	err = r.tail.update(ctx, func(t *transaction) {
		lost.insert(t)
		for _, rows := range progress {
			rows.insert(t)
		}
	})
	if err != nil {
		return err
	}
	return r.update(ctx, func(t *transaction) {
		keepLostActions(t, r.points[0].backup)
		t.exec("UPDATE savepoints SET tail = ?, rewound = 1 WHERE backup = ?", r.fingerprint, r.points[0].backup)
	})
}

// relatedKeys returns the older payments that the recovery of a payment reads. A refund is reserved against its original and that payment's
// other refunds.
func relatedKeys(t *transaction, f facts) (keys []int64) {
	for _, id := range slices.Compact(append([]string{f.Original}, drawnNames(f.Payment)...)) {
		if id != "" {
			keys = append(keys, readKeys(t, "SELECT instance_key FROM payment_names WHERE name = ?", storable(id))...)
		}
	}
	return append(keys, earlierUsesOfKey(t, f)...)
}

// withRelated adds the related payments to some keys, and theirs in turn: a correction can draw on another correction.
func withRelated(t *transaction, keys []int64) []int64 {
	found := map[int64]bool{}
	for len(keys) > 0 {
		for _, key := range keys {
			found[key] = true
		}
		var next []int64
		for _, p := range t.storedPayments(keys) {
			next = append(next, relatedKeys(t, readFacts([]byte(p.facts)))...)
		}
		keys = slices.DeleteFunc(next, func(key int64) bool { return found[key] })
	}
	return slices.Sorted(maps.Keys(found))
}

// copyToTail copies the rows of some keys, and those of the related payments.
func (r *rewind) copyToTail(ctx context.Context, keys []int64) error {
	var images map[int64]image
	err := r.update(ctx, func(t *transaction) {
		images = readImages(t, entityTables, withRelated(t, keys))
	})
	if err != nil {
		return err
	}
	return r.tail.update(ctx, func(t *transaction) { replaceEntities(t, images) })
}
