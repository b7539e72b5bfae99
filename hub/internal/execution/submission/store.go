package submission

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/internal/platform/retry"
)

// ErrNotFound means that a rail has no such submission or file, or that its retention has ended.
var ErrNotFound = errors.New("the rail has no such submission or file")

// read returns the state as it is stored. It does not show a restore that no node has recorded yet.
func (q *Queue) read(ctx context.Context, id string) (*state, error) {
	view, err := q.on.Engine.Lookup(ctx, q.register(apiState, id).Key)
	if err != nil && !errors.Is(err, sdk.ErrNotFound) {
		return nil, err
	}
	s := &state{id: id, instance: view.Key}
	for _, entry := range view.Journal {
		if entry.Kind != record.JournalClient {
			continue
		}
		e := event{at: entry.At}
		if err := json.Unmarshal(entry.Variables, &e); err != nil {
			return nil, fmt.Errorf("entry %d of submission %s cannot be read: %w", entry.Sequence, id, err)
		}
		if e.Kind != "" {
			s.apply(e, entry.Sequence)
		}
	}
	if len(s.events) == 0 {
		return nil, ErrNotFound
	}
	s.length = int32(len(view.Journal))
	return s, nil
}

// epoch returns the time of the last restore, as in [Group].
func (q *Queue) epoch(ctx context.Context) (int64, error) {
	last, err := restored.Last(ctx, q.on.Engine)
	if last.At.IsZero() {
		return 0, err
	}
	return last.At.UnixMilli(), err
}

// update appends the event that a function derives from the latest state, and returns the state after it. The function returns nil to
// append nothing, and runs again if another node has come first. A restore is recorded before it runs.
func (q *Queue) update(ctx context.Context, id string, next func(*state) (*event, error)) (*state, error) {
	epoch, err := q.epoch(ctx)
	for err == nil {
		var s *state
		if s, err = q.read(ctx, id); err != nil {
			break
		}
		isStale := epoch > s.epoch && !s.ended
		e := &event{Kind: wasRestore, Epoch: epoch}
		if !isStale {
			if e, err = next(s); e == nil || err != nil {
				return s, err
			}
		}
		switch err = q.append(ctx, s, *e); {
		case errors.Is(err, sdk.ErrJournalMoved):
			err = nil
		case err == nil && !isStale:
			return s, nil
		}
	}
	return nil, err
}

// current returns the latest state.
func (q *Queue) current(ctx context.Context, id string) (*state, error) {
	return q.update(ctx, id, func(*state) (*event, error) { return nil, nil })
}

// append appends an event that follows a state, and applies it. The unique name lets it learn the outcome across a change of leader.
func (q *Queue) append(ctx context.Context, s *state, e event) error {
	e.Node, e.Reason = q.node, shorten(e.Reason)
	entry := sdk.Append{Instance: s.instance, Name: string(e.Kind) + " " + newToken(), Variables: e, Sequence: s.length + 1, Unique: true}
	err := persist(ctx, func() error {
		_, _, err := q.on.Engine.AppendJournal(ctx, entry)
		return err
	})
	if err == nil {
		e.at = q.on.Now()
		s.apply(e, entry.Sequence)
		q.wake(s.id)
	}
	return err
}

// persist repeats a call for as long as a failover may take.
func persist(ctx context.Context, call func() error) error {
	isTransient := func(err error) bool {
		transient := []codes.Code{codes.Unavailable, codes.ResourceExhausted, codes.Aborted, codes.DeadlineExceeded}
		return slices.Contains(transient, status.Code(err))
	}
	return retry.While(ctx, retry.Backoff{Min: 50 * time.Millisecond, StopAt: 20 * time.Second}, isTransient, call)
}

// membersAtOnce bounds the calls to the engine, so that single payments do not wait behind a submission.
const membersAtOnce = 32

// each calls an idempotent function for all items, some at a time, and stops at the first lasting error.
func each[T any](ctx context.Context, items []T, do func(ctx context.Context, i int, item T) error) error {
	calls, running := errgroup.WithContext(ctx)
	calls.SetLimit(membersAtOnce)
	for i, item := range items {
		if running.Err() != nil {
			break
		}
		calls.Go(func() error { return persist(running, func() error { return do(running, i, item) }) })
	}
	if err := calls.Wait(); err != nil {
		return err
	}
	return ctx.Err()
}

// shorten bounds a text from outside.
func shorten(text string) string {
	const limit = 400
	if runes := []rune(text); len(runes) > limit {
		return string(runes[:limit-1]) + "…"
	}
	return text
}
