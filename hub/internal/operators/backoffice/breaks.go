package backoffice

import (
	"time"

	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/operators/action/breaks"
	"github.com/payhub/payhub/internal/ops"
)

// breakAPI lists the breaks that reconciliations have found, and the rules that book them.
type breakAPI struct {
	store *ops.Store
	now   func() time.Time
	kinds *breaks.Kinds
}

// listBreakCases serves GET /api/v1/breaks.
func (a *breakAPI) listBreakCases(r *request) (any, error) {
	q, err := r.parameters("tenant", "date", "state", "kind", "source", "place", "transactionId", "owner", "unassigned", "age")
	if err != nil {
		return nil, err
	}
	f := ops.BreakFilter{
		Tenant: q.Get("tenant"), Date: q.Get("date"), State: q.Get("state"), Kind: q.Get("kind"), Source: q.Get("source"),
		Place: q.Get("place"), TransactionID: q.Get("transactionId"), Owner: q.Get("owner"),
	}
	if f.Unassigned, err = q.flag("unassigned"); err != nil {
		return nil, err
	}
	if text := q.Get("age"); text != "" {
		age, err := time.ParseDuration(text)
		if err != nil || age < 0 {
			return nil, wrong("age is %q: must be a duration such as 24h", action.Short(text))
		}
		f.OpenedBefore = a.now().Add(-age).UnixMilli()
	}
	return ops.NewBreakCases(a.store).List(r.Context(), f, q.page)
}

// showBreakCase serves GET /api/v1/breaks/{id}.
func (a *breakAPI) showBreakCase(r *request) (any, error) {
	if err := r.plain(); err != nil {
		return nil, err
	}
	id, err := r.text("id")
	if err != nil {
		return nil, err
	}
	return ops.NewBreakCases(a.store).Get(r.Context(), id)
}

// listRules serves GET /api/v1/booking-rules/{tenant}.
func (a *breakAPI) listRules(r *request) (any, error) {
	if err := r.plain(); err != nil {
		return nil, err
	}
	rules, err := a.kinds.RulesOf(r.Context(), r.PathValue("tenant"))
	return ops.List[ops.Booking]{Items: append([]ops.Booking{}, rules...)}, err
}
