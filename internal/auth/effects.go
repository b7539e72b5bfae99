package auth

import (
	"context"
	"fmt"
	"slices"
	"sync"
)

// Effects collects what one request has done, for its access record.
type Effects struct {
	mu    sync.Mutex
	lines []string
}

type effectsKey struct{}

// CollectEffects returns a context in which [NoteEffect] adds to the result.
func CollectEffects(ctx context.Context) (context.Context, *Effects) {
	e := &Effects{}
	return context.WithValue(ctx, effectsKey{}, e), e
}

// NoteEffect adds a line to the access record of a request. Every route that [RecordsChanges] must call it when it succeeds. The line is
// not masked, so it must have no personal data and no secret.
func NoteEffect(ctx context.Context, format string, args ...any) {
	e, collects := ctx.Value(effectsKey{}).(*Effects)
	if !collects {
		return
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	e.lines = append(e.lines, fmt.Sprintf(format, args...))
}

// Lines returns the effects in their order.
func (e *Effects) Lines() []string {
	e.mu.Lock()
	defer e.mu.Unlock()
	return slices.Clone(e.lines)
}
