package ops

import (
	"context"
	"encoding/json"
	"slices"
)

// A caller may ask for the payments of any party or account. That id may have a million payments at other tenants, while the caller has
// a million of its own, and no index has both. So a page is taken from a window of candidates, and is short if that has too few.

// window has the positions of the next candidates in list order. Its Next is empty if no candidate follows.
type window = List[Transfer]

// positions reads only what a window needs.
var positions = listing[Transfer]{
	columns: "instance_key, started_at", table: transferList.table, key: transferList.key,
	sorts: transferList.sorts, first: transferList.first,
	scan: func(r row, t *Transfer) error { return r.Scan(&t.InstanceKey, &t.StartedAt) },
}

// pageOfChosenID looks among the next payments of the id. If those are mostly other tenants', it looks among the caller's own instead,
// so that the cursor of a short page never tells when another tenant has paid.
func (f CallerFilter) pageOfChosenID(ctx context.Context, s *Store, p Page) (List[Transfer], error) {
	names := []string{f.Party}
	if f.Party == "" {
		names = namesOfCustomers(f.Customers)
	}
	ofID := walkOfCustomers(names, f.Started)
	// The window grows by pages, because for a larger limit PostgreSQL would sort all payments of the id.
	const mostSteps = 10
	candidates := window{Next: p.After}
	for range mostSteps {
		more, err := list(forAllTenants(ctx), s, positions, condition{walk: ofID}, Page{Limit: p.limit() + 1, After: candidates.Next})
		if err != nil {
			return List[Transfer]{}, err
		}
		candidates = window{Items: append(candidates.Items, more.Items...), Next: more.Next}
		if page, isCut, err := f.pageWithin(ctx, s, candidates, p); err != nil || !isCut {
			return page, err
		}
	}
	own := f
	if own.Party = ""; own.CustomersMayBeOthers {
		own.Customers = nil
	}
	candidates, err := s.mergedPage(forAllTenants(ctx), positions, own.parts(), Page{Limit: mostRows, After: p.After})
	if err != nil {
		return List[Transfer]{}, err
	}
	page, _, err := f.pageWithin(ctx, s, candidates, p)
	return page, err
}

// pageWithin returns the page that a window has. isCut is true if the window has ended before the page was full.
func (f CallerFilter) pageWithin(ctx context.Context, s *Store, w window, p Page) (page List[Transfer], isCut bool, err error) {
	keys := make([]int64, len(w.Items))
	for i, t := range w.Items {
		keys[i] = t.InstanceKey
	}
	encoded, _ := json.Marshal(keys) // Numbers always have a JSON form.
	parts := []listPart{f.among(kindTransfer, string(encoded)), f.among(kindRequest, string(encoded))}
	if f.Party == "" {
		parts[1] = f.allOfKind(kindRequest) // The row of a refund's request has no parties.
	}
	page, err = s.mergedPage(ctx, transferList, parts, p)
	if err != nil || w.Next == "" {
		return page, false, err
	}
	end, found := w.Items[len(w.Items)-1], len(page.Items)
	page.Items = slices.DeleteFunc(page.Items, func(t Transfer) bool { return newestFirst(t, end) > 0 })
	if page.Next != "" && len(page.Items) == found {
		return page, false, nil
	}
	page.Next = w.Next
	return page, true, nil
}

// among is the part that has the rows of a kind with one of some keys.
func (f CallerFilter) among(kind, keys string) listPart {
	return func(_ context.Context, s *Store) (condition, error) {
		filter := f.ofKind(kind)
		if len(f.Customers) > 0 && kind == kindTransfer {
			isOwn, args := hasOneOf(namesOfCustomers(f.Customers))
			filter.where(isOwn, args...)
		}
		filter.leadByKeys(s.amongKeys(), keys)
		return filter.condition, nil
	}
}
