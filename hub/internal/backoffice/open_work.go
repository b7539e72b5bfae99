package backoffice

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/payhub/payhub/hub/internal/action"
	placeactions "github.com/payhub/payhub/hub/internal/action/places"
	"github.com/payhub/payhub/hub/internal/payments/gate"
	"github.com/payhub/payhub/hub/ops"
)

// workItem is one kind of open work. If Unknown is set, it could not be counted to the end, and Count is a lower bound.
type workItem struct {
	Kind string `json:"kind"`
	ops.WorkCount
	Unknown bool `json:"unknown,omitempty"`
}

// workTimeout bounds all counts of the store together, so that the places are still reported while it is down.
const workTimeout = 4 * time.Second

// workAPI counts what waits for an operator.
type workAPI struct {
	store   *ops.Store
	payroll *payrollAPI
	places  *placeactions.Kinds
	log     *slog.Logger
}

// listWork serves GET /api/v1/work. It lists every kind, also those with nothing open.
func (a *workAPI) listWork(r *request) (any, error) {
	q, err := r.query("tenant")
	if err != nil {
		return nil, err
	}
	tenant := q.Get("tenant")
	scoped, err := forTenant(r.Context(), tenant)
	if err != nil {
		return nil, err
	}
	list, deadline := ops.List[workItem]{}, time.Now().Add(workTimeout)
	add := func(ctx context.Context, kind string, count func(context.Context) (ops.WorkCount, error)) {
		ctx, cancel := context.WithDeadline(ctx, deadline)
		defer cancel()
		n, err := count(ctx)
		if err != nil {
			a.log.Debug("open work cannot be counted", "kind", kind, "error", err)
		}
		list.Items = append(list.Items, workItem{Kind: kind, WorkCount: n, Unknown: err != nil})
	}
	stored := ops.NewOpenWork(a.store)
	add(scoped, "doubts", stored.Doubts)
	add(scoped, "exceptions", stored.Exceptions)
	add(scoped, "breaks", stored.Breaks)
	// An action that names no tenant may be any tenant's, and is in no tenant's view.
	add(r.Context(), "approvals", func(ctx context.Context) (ops.WorkCount, error) { return stored.Approvals(ctx, tenant) })
	add(scoped, "tasks", stored.Tasks)
	add(scoped, "incidents", stored.Incidents)
	add(scoped, "suspense", stored.Suspense)
	add(scoped, "batches", a.heldBatches)
	list.Items = append(list.Items, a.placeWork(r.Context(), tenant)...)
	return list, nil
}

func (a *workAPI) heldBatches(ctx context.Context) (n ops.WorkCount, err error) {
	if a.payroll.engine == nil {
		return n, errors.New("only the engine knows whether a batch is still held")
	}
	for page := (ops.Page{}); ; {
		held, err := a.payroll.held(ctx, "", page)
		for _, b := range held.Items {
			n.Add(b.CreatedAt)
		}
		if page.After = held.Next; err != nil || held.Next == "" {
			return n, err
		}
	}
}

// placeWork counts the places that are down, the rails that are paused and the floats that are low, as this node sees them.
func (a *workAPI) placeWork(ctx context.Context, tenant string) []workItem {
	ctx, cancel := context.WithTimeout(ctx, workTimeout)
	defer cancel()
	shown := func(owner string) bool {
		return (tenant == "" || owner == tenant) && action.CheckTenant(ctx, owner) == nil
	}
	down, paused, low := workItem{Kind: "placesDown"}, workItem{Kind: "railsPaused"}, workItem{Kind: "floatsLow"}
	for _, p := range a.places.Directory.All {
		status := p.Gate.Status()
		if !shown(p.Tenant) || status.State != gate.StateDown {
			continue
		}
		since := status.LastErrorAt // A gate does not record when its place went down.
		if status.Oldest != nil {
			since = status.Oldest.AcceptedAt
		}
		down.Add(since.UnixMilli())
	}
	for _, c := range a.places.Rails {
		if !shown(c.Place.Tenant) {
			continue
		}
		health, err := c.Health(ctx)
		paused.Unknown = paused.Unknown || err != nil
		if health.Pause != nil {
			paused.Add(health.Pause.At.UnixMilli())
		}
		if health.Balance != nil && health.Balance.Low {
			low.Add(0)
		}
	}
	return []workItem{down, paused, low}
}
