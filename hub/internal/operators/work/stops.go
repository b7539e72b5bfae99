package work

import (
	"context"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/records/restored"
)

// stops are the reasons for which money waits after something has gone back in time. A known loss offers no request, because the
// right one depends on what an operator can restore.
func stops(d Dependencies) source {
	return source{kind: "stops", list: fromAll(func(ctx context.Context, q query) (items []Item, _ error) {
		for _, p := range d.Places {
			if !q.covers(ctx, p.Tenant) {
				continue
			}
			reason := p.WhyStopped(ctx)
			if reason == "" {
				continue
			}
			item := Item{
				key: p.Place.String(), Tenant: p.Tenant, Cause: "ledger",
				Facts: Facts{Place: p.Place.String(), Personal: Personal{Report: reason}},
			}
			if p.Witness.LateAudit() != "" {
				item.Facts.Variant = "restarted"
				body := Body{"decision": contract.DecideAcceptLoss}
				item.propose(post("resume-ledger", "Continue without the comparison", body, "/api/v1/ledgers/{tenant}/resume", p.Tenant))
			}
			items = append(items, item)
		}
		if d.Engine == nil || !q.covers(ctx, "") {
			return items, nil
		}
		last, err := restored.Last(ctx, d.Engine)
		switch {
		case last.OtherLog.Active:
			items = append(items, Item{
				key: "engine", Since: last.OtherLog.StoppedAt.UnixMilli(), Cause: "engine",
			})
		case last.AwaitsRecovery:
			items = append(items, Item{
				key: "restore", Since: last.At.UnixMilli(), Cause: "restore",
			})
		}
		return items, err
	})}
}
