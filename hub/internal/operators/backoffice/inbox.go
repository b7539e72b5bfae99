package backoffice

import (
	"github.com/payhub/payhub/internal/ops"
)

// inboxAPI lists the messages that correlated with no payment.
type inboxAPI struct{ store *ops.Store }

// listInbox serves GET /api/v1/inbox: messages from outside.
func (a *inboxAPI) listInbox(r *request) (any, error) {
	q, err := r.parameters("outcome", "tenant", "open", "age", "withoutBreaks")
	if err != nil {
		return nil, err
	}
	f := ops.InboundFilter{Outcome: q.Get("outcome"), Tenant: q.Get("tenant"), Open: q.Get("open"), Age: q.Get("age")}
	if f.WithoutBreaks, err = q.flag("withoutBreaks"); err != nil {
		return nil, err
	}
	return a.store.Inbox(r.Context(), f, q.page)
}

// showInbox serves GET /api/v1/inbox/{key}.
func (a *inboxAPI) showInbox(r *request) (any, error) {
	if err := r.plain(); err != nil {
		return nil, err
	}
	key, err := r.text("key")
	if err != nil {
		return nil, err
	}
	message, err := a.store.InboundMessage(r.Context(), key)
	if err == nil {
		message.Matches, err = a.store.MatchesOf(r.Context(), message)
	}
	if err != nil {
		return nil, err
	}
	var matches []*ops.Transfer
	for i := range message.Matches {
		matches = append(matches, &message.Matches[i].Transfer)
	}
	return message, addSequels(r.Context(), a.store, matches...)
}
