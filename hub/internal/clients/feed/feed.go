// Package feed reads the changes of payments from the operations store, for GET /v1/events and for webhooks.
//
//	cursor, err := f.Start(ctx, since)
//	for err == nil {
//		page, err = f.Read(ctx, cursor, query)
//		// Handle page.Events, and then keep page.Next as the cursor.
//	}
//
// An event is named by the log position of its journal entry. A cursor therefore outlives a change of leader, a failover of the
// database and a rebuild of the store. A read continues exactly behind its cursor, or fails.
// It uses the index of topics to skip the blocks that have nothing for its viewer.
package feed

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/public"
)

// ErrGone means that the feed cannot continue from a cursor without skipping events, and never will.
var ErrGone = errors.New("the cursor has ended")

// ErrBehind means that the store has not reached a cursor yet, as after a failover of its database.
var ErrBehind = errors.New("the operations store is catching up with this cursor")

var (
	errDeleted  = fmt.Errorf("%w: the retention has deleted events that follow it", ErrGone)
	errRestored = fmt.Errorf("%w: the hub was restored from a backup, or its operations store was replaced", ErrGone)
	errGap      = fmt.Errorf("%w: the operations store has missed records, or was replaced", ErrGone)
)

// maxScanned bounds the work of one read, whose viewer may see few of the events.
const maxScanned = 10_000

// Feed is safe for concurrent use.
type Feed struct {
	Log ops.EventLog
	// RestoredAt returns when the engine was last restored from a backup; zero if it never was.
	RestoredAt func(context.Context) (time.Time, error)
	// Payments may be nil.
	Payments Payments
}

// Payments knows what a payment's own journal does not.
type Payments interface {
	// Resolve adds the ids of the accounts that a viewer names by an alias.
	Resolve(ctx context.Context, viewer public.Viewer) (public.Viewer, error)
	// Show is [public.Of], with what other payments have changed.
	Show(ctx context.Context, p *payment.Payment, viewer public.Viewer) (public.Payment, error)
	// Original returns the payment that a refund or an assignment draws on; nil if package refund does not find it.
	Original(ctx context.Context, p *payment.Payment) (*payment.Payment, error)
}

// Query selects events.
type Query struct {
	Viewer public.Viewer
	// Keep narrows what the viewer sees; nil keeps all.
	Keep func(Event) bool
	// Limit bounds a page. A cursor cannot separate the two events of one journal entry, so a limit of 1 may give both.
	Limit int
}

// Page is the result of one read.
type Page struct {
	Events []Event
	Next   Cursor
	// More is true if the feed continues behind Next. Events may be empty even then.
	More bool
	// Topics are those of the viewer, with its aliases resolved. They are nil if it has aliases, and the feed has no event behind
	// the cursor.
	Topics []int64
	// Unresolved is true if an alias of the viewer has no account yet, so that its topics may grow.
	Unresolved bool
}

// Start returns the cursor before the first retained event at or after a time.
func (f Feed) Start(ctx context.Context, since time.Time) (Cursor, error) {
	ranges, err := f.Log.Ranges(ctx)
	if err != nil {
		return nil, err
	}
	cursor := Cursor{}
	for _, r := range ranges {
		s, err := f.streamSince(ctx, r, since)
		if err != nil {
			return nil, err
		}
		cursor[r.Partition] = s.at
	}
	return cursor, nil
}

// streamSince opens a partition before its first retained event at or after a time.
func (f Feed) streamSince(ctx context.Context, r ops.EventRange, since time.Time) (*stream, error) {
	end, err := f.Log.EndBefore(ctx, r.Partition, since.UnixMilli())
	if err != nil {
		return nil, err
	}
	if end.Position < r.Deleted.Position {
		end = r.Deleted
	}
	r.Last = max(r.Last, end.Position) // the block may be newer than the range
	s, err := openStream(ctx, f.Log, r, mark{end, r.Epoch}, filter{})
	for err == nil && s.hasNext() && s.peek().Timestamp < since.UnixMilli() {
		err = s.advance(ctx)
	}
	return s, err
}

// Read returns the next events of a query. Those of one payment are in order, and the others roughly so.
func (f Feed) Read(ctx context.Context, after Cursor, q Query) (Page, error) {
	ranges, err := f.check(ctx, after)
	if err != nil {
		return Page{}, err
	}
	page := Page{Events: []Event{}, Next: Cursor{}}
	hasNews := func(r ops.EventRange) bool { return r.Last > after[r.Partition].Position }
	isAlias := func(account string) bool { return public.ParseAccount(account).Type != public.AccountID }
	if slices.ContainsFunc(ranges, hasNews) || !slices.ContainsFunc(q.Viewer.Accounts, isAlias) { // an idle feed causes no lookups
		if q.Viewer, err = f.resolve(ctx, q.Viewer); err != nil {
			return Page{}, err
		}
		page.Topics, page.Unresolved = q.Viewer.Topics(), !q.Viewer.UnresolvedAt.IsZero()
	}
	streams := make([]*stream, len(ranges))
	for i, r := range ranges {
		var only filter
		if hasNews(r) {
			if only, err = f.filterOf(ctx, r, q.Viewer); err != nil {
				return Page{}, err
			}
		}
		if streams[i], err = openStream(ctx, f.Log, r, after[r.Partition], only); err != nil {
			return Page{}, err
		}
	}
	waits := false
	for range maxScanned {
		s := oldest(streams)
		if s == nil || len(page.Events) >= q.Limit {
			break
		}
		events, err := f.show(ctx, s.peek(), q.Viewer)
		if err != nil {
			return Page{}, err
		}
		if waits = len(events) == 0 && mayBecomeVisible(s.peek(), q.Viewer); waits {
			break
		}
		events = slices.DeleteFunc(events, func(e Event) bool { return q.Keep != nil && !q.Keep(e) })
		if len(page.Events) > 0 && len(page.Events)+len(events) > q.Limit {
			break
		}
		if err := s.advance(ctx); err != nil {
			return Page{}, err
		}
		page.Events = append(page.Events, events...)
	}
	for _, s := range streams {
		page.Next[s.Partition] = s.at
	}
	page.More = !waits && oldest(streams) != nil
	// Between two queries, the retention may have deleted a block, or a failover may have lost one.
	if _, err := f.check(ctx, after, page.Next); err != nil {
		return Page{}, err
	}
	return page, nil
}

func (f Feed) resolve(ctx context.Context, viewer public.Viewer) (public.Viewer, error) {
	if f.Payments == nil {
		return viewer, nil
	}
	return f.Payments.Resolve(ctx, viewer)
}

// filterOf skips the blocks of others, except those that may become the viewer's.
func (f Feed) filterOf(ctx context.Context, r ops.EventRange, viewer public.Viewer) (filter, error) {
	before := int64(math.MaxInt64)
	if !viewer.UnresolvedAt.IsZero() {
		before = viewer.UnresolvedAt.UnixMilli()
	}
	through, err := f.Log.EndBefore(ctx, r.Partition, before)
	return filter{viewer.Topics(), through}, err
}

// Find returns an event of some time as a viewer sees it. found is false if it may not, or if the feed no longer has the event.
func (f Feed) Find(ctx context.Context, viewer public.Viewer, id string, at time.Time) (event Event, found bool, err error) {
	ranges, err := f.Log.Ranges(ctx)
	if err != nil {
		return Event{}, false, err
	}
	if viewer, err = f.resolve(ctx, viewer); err != nil {
		return Event{}, false, err
	}
	for _, r := range ranges {
		s, err := f.streamSince(ctx, r, at)
		for err == nil && s.hasNext() && s.peek().Timestamp == at.UnixMilli() {
			var events []Event
			if events, err = f.show(ctx, s.peek(), viewer); err != nil {
				break
			}
			if i := slices.IndexFunc(events, func(e Event) bool { return e.ID == id }); i >= 0 {
				return events[i], true, nil
			}
			err = s.advance(ctx)
		}
		if err != nil {
			return Event{}, false, err
		}
	}
	return Event{}, false, nil
}

// mayBecomeVisible reports whether an event may be that of an account which was opened after the viewer's aliases were looked up. The
// cursor must not pass it before the next lookup.
func mayBecomeVisible(e *ops.PaymentEvent, v public.Viewer) bool {
	return !v.UnresolvedAt.IsZero() && e.Timestamp >= v.UnresolvedAt.UnixMilli() && slices.Contains(e.Tenants, v.Tenant)
}

// check returns the store's ranges if some cursors are within all of them.
func (f Feed) check(ctx context.Context, cursors ...Cursor) ([]ops.EventRange, error) {
	ranges, err := f.Log.Ranges(ctx)
	for _, cursor := range cursors {
		if err == nil {
			err = f.within(ctx, ranges, cursor)
		}
	}
	return ranges, err
}

func (f Feed) within(ctx context.Context, ranges []ops.EventRange, cursor Cursor) error {
	all := slices.Clone(ranges)
	for partition := range cursor {
		if !slices.ContainsFunc(ranges, func(r ops.EventRange) bool { return r.Partition == partition }) {
			all = append(all, ops.EventRange{Partition: partition})
		}
	}
	for _, r := range all {
		switch at := cursor[r.Partition]; {
		case at.epoch != r.Epoch:
			return errGap
		case at.Position < r.Deleted.Position:
			return errDeleted
		case at.Position > r.Stored.Position:
			return f.whyAhead(ctx, at, r)
		}
	}
	return nil
}

// whyAhead distinguishes a store that will be refilled up to a mark from a log that has lost the mark.
func (f Feed) whyAhead(ctx context.Context, at mark, r ops.EventRange) error {
	if r.Stored.Timestamp > at.Timestamp { // within one log, time never goes back
		return errRestored
	}
	restored, err := f.RestoredAt(ctx)
	if err == nil && restored.UnixMilli() > at.Timestamp {
		return errRestored
	}
	return errors.Join(ErrBehind, err)
}
