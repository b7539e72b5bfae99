package ops

import (
	"context"
)

// WorkCount is the number of open items of one kind.
type WorkCount struct {
	Count int64 `json:"count"`
	// OldestAt is when the oldest arose, in ms since the epoch. It is 0 if that is not known.
	OldestAt int64 `json:"oldestAt,omitempty"`
}

// Add counts an item that arose at a time, which is 0 if it is not known.
func (w *WorkCount) Add(at int64) {
	w.Count++
	if at > 0 && (w.OldestAt == 0 || at < w.OldestAt) {
		w.OldestAt = at
	}
}

// OpenWork counts and lists what waits for an operator.
type OpenWork struct{ store *Store }

// NewOpenWork returns the open work of a store.
func NewOpenWork(s *Store) OpenWork { return OpenWork{s} }

// Doubts counts the payments that are IN_DOUBT, by their start.
func (o OpenWork) Doubts(ctx context.Context) (WorkCount, error) {
	return o.count(ctx, "started_at", "payments WHERE "+isDoubt)
}

// Exceptions counts the exception queue, without the breaks in it.
func (o OpenWork) Exceptions(ctx context.Context) (WorkCount, error) {
	return o.count(ctx, "since", "inbound WHERE "+isException)
}

// Breaks counts the open breaks.
func (o OpenWork) Breaks(ctx context.Context) (WorkCount, error) {
	return o.count(ctx, "opened_at", "break_cases WHERE "+isOpenBreak)
}

// Tasks counts the user tasks that have not ended.
func (o OpenWork) Tasks(ctx context.Context) (WorkCount, error) {
	return o.count(ctx, "created_at", "user_tasks WHERE "+isOpenTask)
}

// Incidents counts the open incidents.
func (o OpenWork) Incidents(ctx context.Context) (WorkCount, error) {
	return o.count(ctx, "created_at", "incidents WHERE "+isOpenIncident)
}

func (o OpenWork) count(ctx context.Context, since, rows string) (w WorkCount, err error) {
	query := "SELECT count(*), coalesce(min(" + since + "), 0) FROM " + rows
	err = o.store.one(ctx, query, nil, func(r row) error { return r.Scan(&w.Count, &w.OldestAt) })
	return w, err
}
