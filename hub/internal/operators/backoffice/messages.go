package backoffice

import (
	"github.com/payhub/payhub/internal/ops"
)

// listMessages serves GET /api/v1/messages: those that are kept for somebody to come.
func (a *instanceAPI) listMessages(r *request) (any, error) {
	q, err := r.parameters("name", "correlationKey")
	if err != nil {
		return nil, err
	}
	return a.store.Messages(r.Context(), ops.MessageFilter{Name: q.Get("name"), CorrelationKey: q.Get("correlationKey")}, q.page)
}
