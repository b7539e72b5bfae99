package gather

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// mostKeys bounds the size of one query.
	mostKeys = 256
	// longestReadPause is far below the deadline of any caller.
	longestReadPause = 25 * time.Millisecond
)

// Reader serves concurrent reads by one query. A read never joins a query that has begun, so it sees all that was committed before it.
// It is safe for concurrent use, and has a goroutine only while it is in use.
type Reader[K, V any] struct {
	query func(context.Context, []K) ([]V, error)

	mu      sync.Mutex
	waiting []*read[K, V]
	running bool
	pacer   Pacer
}

// read is one call of [Reader.Read]. value and err are set before done is closed.
type read[K, V any] struct {
	ctx   context.Context
	key   K
	done  chan struct{}
	value V
	err   error
}

// NewReader returns a reader whose query returns one value for each key, in their order. An error fails all reads that share the query,
// so no key may cause one. The query's context ends once all its callers have left, and has none of their values.
func NewReader[K, V any](query func(context.Context, []K) ([]V, error)) *Reader[K, V] {
	return &Reader[K, V]{query: query, pacer: Pacer{Longest: longestReadPause}}
}

// Read returns the value of a key, or the cause of the context's end.
func (r *Reader[K, V]) Read(ctx context.Context, key K) (value V, err error) {
	own := &read[K, V]{ctx: ctx, key: key, done: make(chan struct{})}
	r.mu.Lock()
	r.waiting = append(r.waiting, own)
	if !r.running {
		r.running = true
		go r.run()
	}
	r.mu.Unlock()
	select {
	case <-own.done:
		return own.value, own.err
	case <-ctx.Done():
		return value, context.Cause(ctx)
	}
}

func (r *Reader[K, V]) run() {
	for reads := r.next(); len(reads) > 0; reads = r.next() {
		began := time.Now()
		r.serve(reads)
		time.Sleep(r.pacer.Pause(len(reads), time.Since(began)))
	}
}

// next takes the reads of the next query. If there is none, the caller must end.
func (r *Reader[K, V]) next() []*read[K, V] {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.waiting = slices.DeleteFunc(r.waiting, func(w *read[K, V]) bool { return w.ctx.Err() != nil })
	n := min(len(r.waiting), mostKeys)
	reads := slices.Clone(r.waiting[:n])
	r.waiting, r.running = slices.Delete(r.waiting, 0, n), n > 0
	return reads
}

func (r *Reader[K, V]) serve(reads []*read[K, V]) {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	var present atomic.Int32
	present.Store(int32(len(reads)))
	leave := func() {
		if present.Add(-1) == 0 {
			cancel()
		}
	}
	keys := make([]K, len(reads))
	for i, w := range reads {
		keys[i] = w.key
		defer context.AfterFunc(w.ctx, leave)()
	}
	values, err := r.query(ctx, keys)
	for i, w := range reads {
		if err == nil {
			w.value = values[i]
		}
		w.err = err
		if err != nil && w.ctx.Err() != nil {
			w.err = context.Cause(w.ctx)
		}
		close(w.done)
	}
}
