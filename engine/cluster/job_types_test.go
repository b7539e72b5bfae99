package cluster

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
)

// scriptedPartitions respond with a string or an error. nil never responds.
type scriptedPartitions []any

func (s scriptedPartitions) PartitionIDs() (ids []int32) {
	for i := range s {
		ids = append(ids, int32(i))
	}
	return ids
}

func (s scriptedPartitions) Query(ctx context.Context, id int32, _ string, _ []byte) ([]byte, error) {
	switch response := s[id].(type) {
	case string:
		return []byte(response), nil
	case error:
		return nil, response
	}
	<-ctx.Done()
	return nil, ctx.Err()
}

func TestJobTypesInUseLeaveOutOnlyUnavailablePartitions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		got, err := JobTypesInUse(t.Context(), scriptedPartitions{`["b","c"]`, ErrUnavailable, nil, `null`, `["a","b"]`})
		if err != nil || !slices.Equal(got, []string{"a", "b", "c"}) {
			t.Errorf("got %q and %v", got, err)
		}
		unknownQuery := errors.New("unknown query")
		if _, err := JobTypesInUse(t.Context(), scriptedPartitions{`["a"]`, unknownQuery}); !errors.Is(err, unknownQuery) {
			t.Errorf("with a leader of an earlier release: %v", err)
		}
	})
}
