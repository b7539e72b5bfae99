package cluster

import (
	"context"
	"encoding/binary"
	"errors"
	"slices"
)

// queryEndedLeases has job keys as varints in its body. The response has those of them that are not leased.
const queryEndedLeases = "ended-leases"

// EndedLeases returns those of a partition's jobs that are no longer leased to any worker.
func EndedLeases(ctx context.Context, r Asker, partition int32, jobs []int64) ([]int64, error) {
	response, err := r.Query(ctx, partition, queryEndedLeases, encodeKeys(jobs))
	if err != nil {
		return nil, err
	}
	return decodeKeys(response)
}

func endedLeases(leased func(job int64) bool, body []byte) ([]byte, error) {
	jobs, err := decodeKeys(body)
	return encodeKeys(slices.DeleteFunc(jobs, leased)), err
}

func encodeKeys(keys []int64) (body []byte) {
	for _, key := range keys {
		body = binary.AppendVarint(body, key)
	}
	return body
}

func decodeKeys(body []byte) (keys []int64, _ error) {
	for len(body) > 0 {
		key, n := binary.Varint(body)
		if n <= 0 {
			return nil, errors.New("cluster: a list of keys is damaged")
		}
		keys, body = append(keys, key), body[n:]
	}
	return keys, nil
}
