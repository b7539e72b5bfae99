package batch

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// A bank may keep a whole payroll pending overnight, so no step can read or list each pending row. A step reads a sample, and reads
// more only if a tenth of the sample has ended. That bounds the reads for each row that ends, and a batch that only waits costs one
// sample a minute.
const (
	minSample = 100
	// samplesPerRound bounds the time until an end is seen, which must be less than the retention of the payment's key.
	samplesPerRound = 200
	// maxSweep bounds the work that a failed step loses.
	maxSweep = 5000
)

func sampleSize(pending int) int { return min(pending, max(minSample, pending/samplesPerRound)) }

// IsFed reports whether each row of a batch has ended or is pending, so that no further one will join a submission.
func IsFed(ctx context.Context, engine Engine, tenant, id string) (bool, error) {
	view, err := engine.Lookup(ctx, batchKey(tenant, id))
	if errors.Is(err, sdk.ErrNotFound) || view.Ended {
		return true, nil
	}
	var b start
	if err == nil {
		err = json.Unmarshal(view.Variables, &b)
	}
	return b.Progress.Started == b.Batch.Payments && len(b.Progress.Open) == 0, err
}

// checkPending counts the pending rows that it finds ended, and keeps the others pending.
func (p payer) checkPending(ctx context.Context, s contract.BatchStep, found *findings) error {
	check := func(rows []int) error {
		return each(ctx, paymentsAtOnce, len(rows), func(ctx context.Context, i int) error {
			seen, err := p.lookAgain(ctx, s, rows[i])
			seen.pending = true // even if it is in doubt now, or the open rows would have no bound
			return found.add(rows[i], seen, err)
		})
	}
	rows, before := unpackRows(s.Progress.Pending), found.ended
	sample, rest := spread(rows, sampleSize(len(rows)), s.Progress.Samples)
	if err := check(sample); err != nil {
		return err
	}
	if 10*(found.ended-before) >= len(sample) {
		swept := min(len(rest), maxSweep)
		if err := check(rest[:swept]); err != nil {
			return err
		}
		rest = rest[swept:]
	}
	found.pending = append(found.pending, rest...)
	return nil
}

// spread selects at most size rows at even distances. Successive turns select all rows.
func spread(rows []int, size, turn int) (selected, rest []int) {
	if size == 0 {
		return nil, rows
	}
	distance := (len(rows) + size - 1) / size
	for i, row := range rows {
		if i%distance == turn%distance {
			selected = append(selected, row)
		} else {
			rest = append(rest, row)
		}
	}
	return selected, rest
}

// packRows encodes ascending row numbers as [contract.BatchProgress.Pending].
func packRows(rows []int) (packed []byte) {
	for last := 0; len(rows) > 0; {
		length := 1
		for length < len(rows) && rows[length] == rows[0]+length {
			length++
		}
		packed = binary.AppendUvarint(packed, uint64(rows[0]-last))
		packed = binary.AppendUvarint(packed, uint64(length))
		last, rows = rows[length-1], rows[length:]
	}
	return packed
}

// unpackRows decodes what packRows has written. The engine keeps clients from changing it.
func unpackRows(packed []byte) (rows []int) {
	next := func() int {
		value, size := binary.Uvarint(packed)
		if size <= 0 {
			size = len(packed)
		}
		packed = packed[size:]
		return int(value)
	}
	for last := 0; len(packed) > 0; {
		first := last + next()
		last = first + next() - 1
		for row := first; row <= last; row++ {
			rows = append(rows, row)
		}
	}
	return rows
}

// rowSet has row numbers in ascending order.
type rowSet []int

func newRowSet(lists ...[]int) rowSet {
	rows := slices.Concat(lists...)
	slices.Sort(rows)
	return rows
}

func (s rowSet) has(row int) bool {
	_, found := slices.BinarySearch(s, row)
	return found
}

// unfinished returns the started rows whose end a progress has not counted.
func unfinished(p contract.BatchProgress) rowSet { return newRowSet(p.Open, unpackRows(p.Pending)) }
