package work

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/clients/webhook"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/execution/submission"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/hub/internal/records/apikeys"
	"github.com/payhub/payhub/internal/ops"
)

// Dependencies are what the sources read. Store, Log and HeldBatches are required. The others are empty on a node without tenants.
type Dependencies struct {
	Store *ops.Store
	Log   *slog.Logger
	// HeldBatches returns a page of the batches that wait for an approval.
	HeldBatches func(context.Context, ops.Page) (ops.List[batch.Summary], error)
	Places      []*places.Place
	Rails       places.Set
	Submissions *submission.Service
	Exceptions  ExceptionQueue
	// Overdue is how long a flow may wait without a timer before it is listed. Zero lists none.
	Overdue time.Duration
	// Engine and Webhooks may be nil.
	Engine   *sdk.Client
	Webhooks *webhook.Service
	// Keys lists the payment clients' keys by tenant, client and expiry. It may be nil.
	Keys func(context.Context) ([]apikeys.Listed, error)
	// Batches may be nil. With it, Keys or Overdue, Now is required.
	Batches batch.Engine
	Now     func() time.Time
}

// Board reads the list of work. A caller sees what the tenants and the access of its context allow. It is safe for concurrent use.
type Board struct {
	store      *ops.Store
	batches    batch.Engine
	log        *slog.Logger
	sources    []source
	lastCounts atomic.Pointer[[]Count]
}

// NewBoard returns the list of work of a node.
func NewBoard(d Dependencies) *Board {
	return &Board{store: d.Store, batches: d.Batches, log: d.Log, sources: sources(d)}
}

// sourceTimeout bounds each source for a request, so that the places are still reported while the store is down.
const sourceTimeout = 4 * time.Second

// Count is the number of items of one kind. If Unknown is set, they could not be counted to the end, and it is a lower bound.
type Count struct {
	Kind string `json:"kind"`
	ops.WorkCount
	Unknown bool `json:"unknown,omitempty"`
}

// Counts counts the items of a tenant, or of all. It returns every kind, also those with nothing open.
func (b *Board) Counts(ctx context.Context, tenant string) []Count {
	ctx, cancel := context.WithTimeout(ctx, sourceTimeout)
	defer cancel()
	counts := make([]Count, len(b.sources))
	b.inParallel(func(rank int, s source) (err error) {
		counts[rank], err = s.countOf(ctx, tenant)
		return err
	})
	return counts
}

func (s source) countOf(ctx context.Context, tenant string) (c Count, err error) {
	if s.count != nil {
		c.WorkCount, err = s.count(query{tenant: tenant}.scope(ctx))
	} else {
		err = s.list.each(ctx, tenant, func(item Item) { c.Add(item.Since) })
	}
	c.Kind, c.Unknown = s.kind, err != nil
	return c, err
}

// inParallel reads all sources at once, and returns the kinds of those that failed.
func (b *Board) inParallel(read func(rank int, s source) error) (unreadable []string) {
	errs := make([]error, len(b.sources))
	var reading sync.WaitGroup
	for rank, s := range b.sources {
		reading.Go(func() { errs[rank] = Recovering(func() error { return read(rank, s) }) })
	}
	reading.Wait()
	unreadable = []string{}
	for rank, err := range errs {
		if err != nil {
			b.log.Debug("open work cannot be read", "kind", b.sources[rank].kind, "error", err)
			unreadable = append(unreadable, b.sources[rank].kind)
		}
	}
	return unreadable
}

// Recovering returns a panic as an error. The HTTP server does not guard the goroutines that a request starts.
func Recovering(do func() error) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("panic: %v", p)
		}
	}()
	return do()
}

// Filter selects items. Empty fields match all, and After is the Next of the previous page.
type Filter struct {
	Tenant, Kind, ID string
	After            string
	Limit            int
	// OnePerCause leaves out the items that a waiting action would close. A page may then be short before the last one.
	OnePerCause bool
}

// Page is a part of the list, oldest first.
type Page struct {
	Items []Item
	Next  string
	// Unreadable are the kinds whose items may be missing.
	Unreadable []string
}

// position is the place of an item in the list. rank is the index of its source.
type position struct {
	since int64
	rank  int
	seq   int64
}

const cursorFormat = "%d.%d.%d"

func (p position) String() string { return fmt.Sprintf(cursorFormat, p.since, p.rank, p.seq) }

func parseCursor(cursor string) (p position, err error) {
	if cursor == "" {
		return position{since: -1}, nil
	}
	if _, err := fmt.Sscanf(cursor, cursorFormat, &p.since, &p.rank, &p.seq); err != nil || p.String() != cursor {
		return p, fmt.Errorf("%w: %q", ops.ErrCursor, cursor)
	}
	return p, nil
}

// pageOf returns the page of a source that follows the position.
func (p position) pageOf(rank, limit int) ops.WorkPage {
	page := ops.WorkPage{At: p.since, Seq: p.seq, Limit: limit}
	if rank < p.rank {
		page.Seq = math.MaxInt64
	}
	if rank > p.rank {
		page.Seq = math.MinInt64
	}
	return page
}

// List returns a page. Its only errors are [ops.ErrFilter] and [ops.ErrCursor].
func (b *Board) List(ctx context.Context, f Filter) (page Page, err error) {
	after, err := parseCursor(f.After)
	if err != nil {
		return page, err
	}
	kinds := b.kinds()
	if f.Kind != "" && !slices.Contains(kinds, f.Kind) {
		return page, fmt.Errorf("%w: the kind of an item is one of %v, not %q", ops.ErrFilter, kinds, f.Kind)
	}
	ctx, cancel := context.WithTimeout(ctx, sourceTimeout)
	defer cancel()
	found := make([][]Item, len(b.sources))
	page.Unreadable = b.inParallel(func(rank int, s source) (err error) {
		found[rank], err = s.read(ctx, f, after.pageOf(rank, f.Limit+1))
		return err
	})
	page.Items = slices.Concat(found...)
	slices.SortStableFunc(page.Items, func(a, b Item) int { return cmp.Compare(a.Since, b.Since) })
	if len(page.Items) > f.Limit {
		last, end := page.Items[f.Limit-1], f.Limit
		sharesPosition := func(i Item) bool { return i.Kind == last.Kind && i.Since == last.Since && i.seq == last.seq }
		for end < len(page.Items) && sharesPosition(page.Items[end]) { // No cursor lies between the receivables of one payment.
			end++
		}
		page.Items = page.Items[:end]
		page.Next = position{last.Since, slices.Index(kinds, last.Kind), last.seq}.String()
	}
	if f.OnePerCause {
		page.Items = b.withoutRequested(ctx, f.Tenant, page.Items)
	}
	return page, nil
}

func (b *Board) kinds() (kinds []string) {
	for _, s := range b.sources {
		kinds = append(kinds, s.kind)
	}
	return kinds
}

// read returns the source's items that a filter selects.
func (s source) read(ctx context.Context, f Filter, page ops.WorkPage) (items []Item, err error) {
	key, hasItsID := strings.CutPrefix(f.ID, s.kind+":")
	switch {
	case f.Kind != "" && f.Kind != s.kind:
	case f.ID == "":
		items, err = s.list(ctx, query{f.Tenant, page})
	case hasItsID:
		err = s.list.each(ctx, f.Tenant, func(item Item) {
			if item.key == key {
				items = append(items, item)
			}
		})
	}
	for i := range items {
		items[i].finish(s.kind)
	}
	return items, err
}

// Complete adds what takes further queries, so that List leaves it out: the tenant of an item that only its instance relates to one, the
// parties, the evidence, and the candidates that depend on its payment. Those come first.
func (b *Board) Complete(ctx context.Context, item *Item) (err error) {
	if err := errors.Join(b.addParties(ctx, item), b.addEvidence(ctx, item)); err != nil { // Its offers do not depend on these.
		b.log.Debug("the facts of an item cannot be read", "kind", item.Kind, "error", err)
	}
	isOfInstance := item.About.Task != 0 || item.About.Incident != 0
	if item.Tenant == "" && isOfInstance {
		item.Tenant, err = ops.NewFinder(b.store).TenantOf(ctx, item.About.Instance)
	}
	if err != nil || item.further == nil {
		return err
	}
	m, err := findSubject(ctx, b.store, item.About.payment())
	if m == nil || err != nil {
		return err
	}
	further, err := item.further(*m)
	item.Candidates = append(further, item.Candidates...)
	return err
}

// Refresh does the sources' housekeeping, and counts the items of all tenants for [Board.LastCounts].
func (b *Board) Refresh(ctx context.Context, now time.Time) (err error) {
	counts := b.LastCounts()
	for rank, s := range b.sources {
		var refreshErr error
		if s.refresh != nil {
			refreshErr = s.refresh(ctx, now)
		}
		count, countErr := s.countOf(ctx, "")
		if countErr == nil { // Otherwise the last count stands, because an outage must not end an alert.
			counts[rank] = count
		}
		if failure := cmp.Or(refreshErr, countErr); failure != nil {
			err = errors.Join(err, fmt.Errorf("%s: %w", s.kind, failure))
		}
	}
	b.lastCounts.Store(&counts)
	return err
}

// LastCounts returns the counts of the last refresh. They are zero before the first.
func (b *Board) LastCounts() (counts []Count) {
	if last := b.lastCounts.Load(); last != nil {
		return slices.Clone(*last)
	}
	for _, kind := range b.kinds() {
		counts = append(counts, Count{Kind: kind})
	}
	return counts
}
