package ops

import (
	"context"
	"errors"
	"strings"
)

// SequenceFlows returns the ids of the sequence flows that an instance has taken, each once, in the order of their first use.
func (f Finder) SequenceFlows(ctx context.Context, instance int64) (ids []string, err error) {
	var history string
	err = f.store.one(ctx, "SELECT "+wholeHistory+" FROM histories WHERE instance_key = ?", []any{instance}, func(r row) error {
		return r.Scan((*historyText)(&history))
	})
	if errors.Is(err, ErrNotFound) {
		return nil, nil
	}
	seen := map[string]bool{}
	for line := range strings.Lines(history) {
		e, ok := lineEvent(line, instance)
		if ok && e.Kind == Taken && !seen[e.ElementID] {
			seen[e.ElementID], ids = true, append(ids, e.ElementID)
		}
	}
	return ids, err
}
