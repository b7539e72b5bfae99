package feed

import (
	"errors"

	"github.com/payhub/payhub/hub/internal/clients/v1/rest"
)

const (
	defaultPage = 100
	maxPage     = 1000
)

// Routes returns GET /v1/events.
func (f Feed) Routes() []rest.Route {
	return []rest.Route{{Pattern: "GET /v1/events", Query: []string{"after", "since", "limit", "include"}, Handle: f.list}}
}

type eventList struct {
	Items   []Event `json:"items"`
	Next    string  `json:"next"`
	HasMore bool    `json:"hasMore"`
}

func (f Feed) list(r *rest.Request) (rest.Response, error) {
	limit, err := r.Limit(defaultPage, maxPage)
	if err != nil {
		return rest.Response{}, err
	}
	after, err := f.cursorOf(r)
	if err != nil {
		return rest.Response{}, err
	}
	query := Query{Viewer: r.Viewer, Limit: limit}
	switch include := r.URL.Query(); {
	case !include.Has("include"): // a released client takes every event for a payment's
		query.Keep = func(e Event) bool { return e.Batch == nil }
	case include.Get("include") != "batches":
		return rest.Response{}, rest.Invalid("include", "must be batches")
	}
	page, err := f.Read(r.Context(), after, query)
	if errors.Is(err, ErrGone) {
		err = rest.Errorf(rest.CursorExpired, "%v; start again without after, and compare your records with GET /v1/payments", err)
	}
	return rest.OK(eventList{Items: page.Events, Next: page.Next.String(), HasMore: page.More}), err
}

func (f Feed) cursorOf(r *rest.Request) (Cursor, error) {
	query := r.URL.Query()
	since, err := r.Time("since")
	if err != nil {
		return nil, err
	}
	if query.Get("after") == "" {
		return f.Start(r.Context(), since)
	}
	cursor, err := ParseCursor(query.Get("after"))
	if err != nil {
		return nil, rest.Invalid("after", "must be the next of an earlier response")
	}
	return cursor, nil
}
