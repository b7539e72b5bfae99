package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"sync"
	"time"
)

// queryJobTypes has no body. The response is a JSON array.
const queryJobTypes = "job-types"

// jobTypesTimeout bounds how long a partition without a leader delays the job types of the others.
const jobTypesTimeout = 3 * time.Second

// JobTypesInUse returns the type of every job that waits for a worker, and possibly those of earlier jobs. It leaves out a partition
// that is unavailable, because that hands out no jobs either.
func JobTypesInUse(ctx context.Context, r Asker) ([]string, error) {
	querying, cancel := context.WithTimeout(ctx, jobTypesTimeout)
	defer cancel()
	partitions := r.PartitionIDs()
	types, failures := make([][]string, len(partitions)), make([]error, len(partitions))
	var all sync.WaitGroup
	for i, id := range partitions {
		all.Go(func() {
			switch response, err := r.Query(querying, id, queryJobTypes, nil); {
			case err == nil:
				failures[i] = json.Unmarshal(response, &types[i])
			case querying.Err() == nil && !errors.Is(err, ErrUnavailable) && !errors.Is(err, ErrUnknownPartition):
				failures[i] = err
			}
		})
	}
	all.Wait()
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(types...)))), errors.Join(append(failures, ctx.Err())...)
}

type jobCatalog interface {
	JobTypesInUse() ([]string, error)
}

func readJobTypes(catalog jobCatalog) ([]byte, error) {
	types, err := catalog.JobTypesInUse()
	if err != nil {
		return nil, err
	}
	return json.Marshal(types)
}
