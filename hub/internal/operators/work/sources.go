package work

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/ops"
)

// The kinds that other sources refer to.
const (
	kindApprovals   = "approvals"
	kindBatches     = "batches"
	kindBreaks      = "breaks"
	kindDoubts      = "doubts"
	kindExceptions  = "exceptions"
	kindIncidents   = "incidents"
	kindReceivables = "receivables"
	kindStatements  = "statements"
	kindSuspense    = "suspense"
)

// sources is the table of all kinds of work. Its order is that of the counts, and breaks ties in the list.
func sources(d Dependencies) []source {
	return []source{
		doubts(d),
		exceptions(d),
		breaks(d),
		approvals(d),
		tasks(d),
		incidents(d),
		suspense(d),
		batches(d),
		failedRows(d),
		placesDown(d),
		railsPaused(d),
		floatsLow(d),
		submissions(d),
		files(d),
		statements(d),
		receivables(d),
		stops(d),
		waits(d),
		expiringKeys(d),
		webhooks(d),
	}
}

// source is one kind of work.
type source struct {
	kind string
	list listFunc
	// count is optional. It must agree with list, whose items are counted without it.
	count func(context.Context) (ops.WorkCount, error)
	// refresh is optional, and is called once a minute for all tenants.
	refresh func(ctx context.Context, now time.Time) error
}

// listFunc returns the items of a page, oldest first. Only the last page is short. It may return some items with an error.
type listFunc func(context.Context, query) ([]Item, error)

// query selects a page of one source. An empty tenant stands for all that the caller may see.
type query struct {
	tenant string
	page   ops.WorkPage
}

// scope limits the reads of the operations store to the query's tenant.
func (q query) scope(ctx context.Context) context.Context {
	if q.tenant == "" {
		return ctx
	}
	return ops.WithTenants(ctx, []string{q.tenant})
}

// covers reports whether the query wants the items of a tenant, and its caller may see them.
func (q query) covers(ctx context.Context, tenant string) bool {
	return (q.tenant == "" || q.tenant == tenant) && auth.CheckTenant(ctx, tenant) == nil
}

// fromStore lists the rows that the operations store pages through.
func fromStore[T any](read func(context.Context, ops.WorkPage) ([]ops.WorkRow[T], error), itemOf func(T) Item) listFunc {
	return func(ctx context.Context, q query) (items []Item, err error) {
		rows, err := read(q.scope(ctx), q.page)
		for _, r := range rows {
			item := itemOf(r.Row)
			item.Since, item.seq = r.At, r.Seq
			items = append(items, item)
		}
		return items, err
	}
}

// fromAll pages through a source that has few items, and returns all of them in any order.
func fromAll(all listFunc) listFunc {
	return func(ctx context.Context, q query) ([]Item, error) {
		items, err := all(ctx, q)
		for i := range items {
			items[i].seq = hashOf(items[i].key)
		}
		compare := func(a, b Item) int { return cmp.Or(cmp.Compare(a.Since, b.Since), cmp.Compare(a.seq, b.seq)) }
		last := Item{Since: q.page.At, seq: q.page.Seq}
		items = slices.DeleteFunc(items, func(item Item) bool { return compare(item, last) <= 0 })
		slices.SortFunc(items, compare)
		return items[:min(len(items), q.page.Limit)], err
	}
}

// firstPage precedes every item.
func firstPage(limit int) ops.WorkPage { return ops.WorkPage{At: -1, Limit: limit} }

// scanSize is the size of a page when all are read.
const scanSize = 1000

// each visits all items of a tenant, or of all tenants.
func (list listFunc) each(ctx context.Context, tenant string, visit func(Item)) error {
	for q := (query{tenant, firstPage(scanSize)}); ; {
		items, err := list(ctx, q)
		for _, item := range items {
			visit(item)
			q.page.At, q.page.Seq = item.Since, item.seq
		}
		if err != nil || len(items) < scanSize {
			return err
		}
	}
}
