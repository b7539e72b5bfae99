package ops

import (
	"context"
	"errors"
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
		return errors.New("an earlier attempt has moved the tail into another store: name that one")
	case resumed:
		return nil
	case has != "":
		return errors.New("the store for the tail has records already: name a new file or an empty schema")
	}
	var models []int64
	var progress map[int64]image
	err := r.update(ctx, func(t *transaction) {
		for _, table := range modelTables {
			models = append(models, readKeys(t, "SELECT key FROM "+table.name)...)
		}
		progress = readImages(t, progressTables, r.partitions)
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
		for _, rows := range progress {
			rows.insert(t)
		}
	})
	if err != nil {
		return err
	}
	return r.update(ctx, func(t *transaction) {
		t.exec("UPDATE savepoints SET tail = ? WHERE backup = ?", r.fingerprint, r.points[0].backup)
	})
}

// copyToTail copies the rows of some keys. A refund brings its original along, and that payment's other refunds, because the recovery
// reserves it against them.
func (r *rewind) copyToTail(ctx context.Context, keys []int64) error {
	var images map[int64]image
	err := r.update(ctx, func(t *transaction) {
		for _, p := range t.storedPayments(keys) {
			if original := readFacts([]byte(p.facts)).Original; original != "" {
				keys = append(keys, readKeys(t, "SELECT instance_key FROM payment_names WHERE name = ?", storable(original))...)
			}
		}
		images = readImages(t, entityTables, keys)
	})
	if err != nil {
		return err
	}
	return r.tail.update(ctx, func(t *transaction) { replaceEntities(t, images) })
}
