package cluster

import (
	"context"
	"encoding/binary"
	"errors"

	"github.com/payhub/payhub/engine/record"
)

// queryPartitions asks partition 1 for the number of partitions. The response is a varint, which is 0 if none was ever added.
const queryPartitions = "partitions"

// MoveTarget proposes the added partition for the payment of a new key, or returns 0 if it should stay at its home. The home decides
// whether the key is new, so nodes need not agree on this.
func MoveTarget(r *Router, onceName string) int32 {
	v := r.view.Load()
	target := record.MoveTarget(onceName, v.messages, int32(len(v.ids)))
	if target == 0 || !r.led(v, target) {
		return 0
	}
	return target
}

// mayHaveBeenAdded reports whether a partition that the view lacks may exist. The view can be old, and "not found" for a payment that
// exists would free its key and its refunds.
func (r *Router) mayHaveBeenAdded(id int32) bool {
	if id <= 1 {
		return false
	}
	if r.table.leader(id).server != "" {
		return true
	}
	ctx, cancel := context.WithTimeout(r.ctx, r.config.Patience)
	defer cancel()
	response, err := r.Query(ctx, 1, queryPartitions, nil)
	if err != nil { // a leader that does not know the query belongs to a release that moves no payments
		return errors.Is(err, ErrUnavailable) || errors.Is(err, ErrOverloaded) || ctx.Err() != nil
	}
	count, _ := binary.Varint(response)
	return int64(id) <= count
}
