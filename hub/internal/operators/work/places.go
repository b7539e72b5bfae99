package work

import (
	"context"

	"github.com/payhub/payhub/hub/internal/execution/gate"
)

// placesDown are the account systems and rails that this node cannot reach.
func placesDown(d Dependencies) source {
	return source{kind: "placesDown", list: fromAll(func(ctx context.Context, q query) (items []Item, _ error) {
		for _, p := range d.Places {
			status := p.Gate.Status()
			if status.State != gate.StateDown || !q.covers(ctx, p.Tenant) {
				continue
			}
			kind := p.Gate.OnlyFailingKind()
			respondsAgain := kind == "" && !p.Gate.Down()
			if respondsAgain && status.Backlog == 0 { // Only its next payment can prove that it works, so a person has nothing to do.
				continue
			}
			since := status.LastErrorAt // A gate does not record when its place went down.
			if status.Oldest != nil {
				since = status.Oldest.AcceptedAt
			}
			item := Item{
				key: p.Place.String(), Tenant: p.Tenant, Since: max(0, since.UnixMilli()), About: Subject{Rail: p.Rail, System: p.System},
				Facts: Facts{Place: p.Place.String(), Rows: status.Backlog, Personal: Personal{Report: status.LastError}},
			}
			if kind != "" {
				item.Facts.Variant, item.Facts.Operation = "operation", kind
			}
			if on := d.Rails.Find(p.Tenant, p.Rail); on != nil && !on.KnownToBePaused(ctx) {
				item.propose(post("pause-rail", "Pause the rail", nil, "/api/v1/rails/{tenant}/{rail}/pause", p.Tenant, p.Rail))
			}
			items = append(items, item)
		}
		return items, nil
	})}
}
