package gather_test

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/payhub/payhub/internal/platform/gather"
)

const roundTrip = time.Millisecond

// server doubles numbers, and remembers the keys of each query.
type server struct {
	queries [][]int
	err     error
}

func (s *server) query(_ context.Context, keys []int) (values []int, err error) {
	s.queries = append(s.queries, keys)
	time.Sleep(roundTrip)
	for _, key := range keys {
		values = append(values, 2*key)
	}
	return values, s.err
}

// inBubble lets a reader's last pause end before the test does.
func inBubble(t *testing.T, test func(t *testing.T)) {
	synctest.Test(t, func(t *testing.T) {
		test(t)
		time.Sleep(time.Second)
	})
}

func TestReadsThatComeOneByOneNeverWait(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		reader, began := gather.NewReader((&server{}).query), time.Now()
		for key := range 10 {
			if value, err := reader.Read(t.Context(), key); value != 2*key || err != nil {
				t.Fatalf("key %d gave %d, %v", key, value, err)
			}
		}
		if took := time.Since(began); took != 10*roundTrip {
			t.Errorf("ten reads took %v", took)
		}
	})
}

func TestConcurrentReadsShareQueriesThatBeginAfterThem(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		s := &server{}
		reader := gather.NewReader(s.query)
		var callers sync.WaitGroup
		for key := range 1001 {
			callers.Go(func() {
				if value, err := reader.Read(t.Context(), key); value != 2*key || err != nil {
					t.Errorf("key %d gave %d, %v", key, value, err)
				}
			})
			synctest.Wait()
		}
		callers.Wait()
		var sizes []int
		for _, keys := range s.queries {
			sizes = append(sizes, len(keys))
		}
		if want := []int{1, 256, 256, 256, 232}; !slices.Equal(sizes, want) {
			t.Errorf("the queries had %v keys, want %v", sizes, want)
		}
	})
}

func TestAFailedQueryFailsOnlyItsOwnReads(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		down := errors.New("down")
		s := &server{err: down}
		reader := gather.NewReader(s.query)
		if value, err := reader.Read(t.Context(), 1); value != 0 || !errors.Is(err, down) {
			t.Errorf("got %d, %v", value, err)
		}
		s.err = nil
		if value, err := reader.Read(t.Context(), 1); value != 2 || err != nil {
			t.Errorf("got %d, %v", value, err)
		}
	})
}

func TestAHungQueryEndsWithItsLastCaller(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		began := time.Now()
		var ends []time.Duration
		reader := gather.NewReader(func(ctx context.Context, keys []int) ([]int, error) {
			if keys[0] != 0 {
				<-ctx.Done()
			}
			ends = append(ends, time.Since(began))
			return keys, ctx.Err()
		})
		var callers sync.WaitGroup
		// The first query has the first key. The second has the next two, and the caller of the last key leaves before its turn.
		for i, seconds := range []time.Duration{2, 3, 4, 1} {
			callers.Go(func() {
				ctx, cancel := context.WithTimeout(t.Context(), seconds*time.Second)
				defer cancel()
				_, err := reader.Read(ctx, i+1)
				if took := time.Since(began); !errors.Is(err, context.DeadlineExceeded) || took != seconds*time.Second {
					t.Errorf("caller %d got %v after %v", i, err, took)
				}
			})
			synctest.Wait()
		}
		callers.Wait()
		if _, err := reader.Read(t.Context(), 0); err != nil {
			t.Error(err)
		}
		if len(ends) != 3 || ends[0] != 2*time.Second || ends[1] != 4*time.Second {
			t.Errorf("the queries ended after %v", ends)
		}
	})
}

func TestAPauseFollowsTheLoad(t *testing.T) {
	p := gather.Pacer{Longest: 50 * time.Millisecond}
	expect := func(items int, took, want time.Duration) {
		t.Helper()
		if got := p.Pause(items, took); got != want {
			t.Errorf("after %d items in %v the pause is %v, want %v", items, took, got, want)
		}
	}
	expect(1, time.Second, 0)
	expect(2, time.Millisecond, 3*time.Millisecond)
	expect(2, time.Second, p.Longest)
	expect(16, time.Second, 0)
	for range 7 {
		expect(1, time.Millisecond, 3*time.Millisecond)
	}
	expect(1, time.Millisecond, 0)
}

func TestAPauseEndsOnceTheRoundIsLarge(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for waiting, want := range map[int]time.Duration{0: time.Second, 15: time.Second, 16: 0, 30: 0} {
			queue := make(chan int, waiting)
			for item := range waiting {
				queue <- item
			}
			began := time.Now()
			round := gather.Collect(make([]int, 0, 20), queue, began.Add(time.Second))
			if took := time.Since(began); len(round) != min(waiting, 20) || took != want {
				t.Errorf("of %d items, %d were collected in %v", waiting, len(round), took)
			}
		}
	})
}
