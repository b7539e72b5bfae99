package feed_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/hub/internal/clients/feed"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment/public"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/opstest"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// store is filled from logs in which each position opens a payment of the account position%3, at the time position+shift.
type store struct {
	*ops.Store
	t          *testing.T
	address    string
	shift      int64
	restoredAt int64
	payer      string // replaces the account
}

func sqlite(t *testing.T) string { return opstest.NewFile(t) }

func open(t *testing.T, address string) *store {
	s, err := ops.Open(t.Context(), address)
	must(t, err)
	t.Cleanup(func() { s.Close() })
	return &store{Store: s, t: t, address: address}
}

// fill writes a partition's log up to each of some positions, with one transaction for each.
func (s *store) fill(partition int32, ends ...int64) {
	const terms = `{"transactionId":"%d-%d","tenantId":"green","payeeTenantId":"blue","amount":{"amount":"1.00","currency":"USD"},
		"payer":{"partyIdType":"MSISDN","partyIdentifier":"%s"},"payee":{"partyIdType":"MSISDN","partyIdentifier":"9"}}`
	for _, end := range ends {
		stored, err := s.Progress(s.t.Context(), partition)
		must(s.t, err)
		c := ops.NewChanges(partition, stored.Position)
		for position := stored.Position + 1; position <= end; position++ {
			at := position + s.shift
			c.Progress = ops.Progress{Position: position, Timestamp: at}
			key := record.Key(partition, position)
			c.Payments[key] = &ops.PaymentChange{ChangedAt: at, Positions: []int64{position}, Journal: []sdk.JournalEntry{{
				Sequence: 1, At: time.UnixMilli(at), Kind: record.JournalClient, Name: "terms",
				Variables: fmt.Appendf(nil, terms, partition, position, cmp.Or(s.payer, fmt.Sprint(position%3))),
			}}}
		}
		must(s.t, s.Apply(s.t.Context(), c))
	}
}

func (s *store) feed() feed.Feed {
	restoredAt := func(context.Context) (time.Time, error) { return time.UnixMilli(s.restoredAt), nil }
	return feed.Feed{Log: ops.NewEventLog(s.Store), RestoredAt: restoredAt}
}

// drain reads to the end in small pages, and returns the payments' ids.
func (s *store) drain(viewer public.Viewer, cursor feed.Cursor) (ids []string, next feed.Cursor, err error) {
	for page := (feed.Page{More: true}); page.More; {
		if page, err = s.feed().Read(s.t.Context(), cursor, feed.Query{Viewer: viewer, Limit: 23}); err != nil {
			return ids, cursor, err
		}
		for _, e := range page.Events {
			ids = append(ids, e.Data.ID)
		}
		cursor, err = feed.ParseCursor(page.Next.String())
		must(s.t, err)
	}
	return ids, cursor, nil
}

var green = public.Viewer{Tenant: "green"}

func TestAViewerGetsEachOfItsEventsOnce(t *testing.T) {
	s := open(t, sqlite(t))
	s.fill(1, 1, 2, 150)
	for end := range int64(30) {
		s.fill(2, end+1)
	}
	for _, c := range []struct {
		viewer public.Viewer
		since  int64
		want   int
	}{
		{green, 0, 180},
		{green, 21, 140},
		{green, 151, 0},
		{public.Viewer{Tenant: "blue"}, 0, 180},
		{public.Viewer{Tenant: "red"}, 0, 0},
		{public.Viewer{Tenant: "green", Accounts: []string{"MSISDN/1"}}, 0, 60},
		{public.Viewer{Tenant: "green", Accounts: []string{"MSISDN/9"}}, 0, 0},
	} {
		start, err := s.feed().Start(t.Context(), time.UnixMilli(c.since))
		must(t, err)
		ids, _, err := s.drain(c.viewer, start)
		slices.Sort(ids)
		if err != nil || len(ids) != c.want || len(slices.Compact(ids)) != c.want {
			t.Errorf("%+v: %d events (%v)", c, len(ids), err)
		}
	}
}

// checkTopics reads for an account that has one event, behind a thousand of others.
func checkTopics(t *testing.T, address string) {
	s := open(t, address)
	s.fill(1, 1000)
	s.payer = "7"
	s.fill(1, 1001)
	s.payer = ""
	s.fill(1, 1010)
	seller := public.Viewer{Tenant: "green", Accounts: []string{"MSISDN/7"}}
	var page feed.Page
	var err error
	allocations := testing.AllocsPerRun(1, func() { page, err = s.feed().Read(t.Context(), nil, feed.Query{Viewer: seller, Limit: 10}) })
	if err != nil || len(page.Events) != 1 || page.More || allocations > 2000 { // decoding an event takes more than ten
		t.Fatalf("one read has %d events for %v allocations, and more is %t (%v)", len(page.Events), allocations, page.More, err)
	}
	if rest, _, err := s.drain(green, page.Next); err != nil || len(rest) > 0 {
		t.Errorf("the cursor is %d events before the end (%v)", len(rest), err)
	}
	for after, want := range map[int64]bool{1000: true, 1001: false} {
		topics, complete, err := s.feed().Log.Topics(t.Context(), 1, after, 1010)
		if err != nil || !complete || slices.Contains(topics, seller.Topics()[0]) != want {
			t.Errorf("after %d, the topics are %v (%t, %v)", after, topics, complete, err)
		}
	}
}

func TestALimitedViewerSkipsTheEventsOfOthers(t *testing.T) { checkTopics(t, sqlite(t)) }

func TestACursorContinuesOrFails(t *testing.T) { checkCursors(t, sqlite) }

// checkCursors takes a cursor at position 5 to other stores.
func checkCursors(t *testing.T, address func(*testing.T) string) {
	first := open(t, address(t))
	first.fill(1, 5)
	_, cursor, err := first.drain(green, nil)
	must(t, err)
	for _, c := range []struct {
		name    string
		prepare func(s *store)
		want    []string
		err     error
	}{
		{"refilled in other batches", func(s *store) { s.fill(1, 3, 7) }, []string{"1-6", "1-7"}, nil},
		{"a new partition", func(s *store) { s.fill(1, 5); s.fill(2, 1) }, []string{"2-1"}, nil},
		{"not refilled yet", func(s *store) { s.fill(1, 3) }, nil, feed.ErrBehind},
		{"restored and idle", func(s *store) { s.fill(1, 3); s.restoredAt = 100 }, nil, feed.ErrGone},
		{"restored and past the cursor", func(s *store) { s.fill(1, 3); s.shift = 100; s.fill(1, 7) }, nil, feed.ErrGone},
		{"restored to a later position", func(s *store) { s.fill(1, 5); s.shift = 100; s.fill(1, 6) }, []string{"1-6"}, nil},
		{"records are lost", func(s *store) { s.fill(1, 5); s.skip(1) }, nil, feed.ErrGone},
		{"an earlier release wrote", func(s *store) { s.fill(1, 5); s.skip(0); s.fill(1, 7) }, nil, feed.ErrGone},
		{"retained from the cursor", func(s *store) { s.fill(1, 5); s.expire(); s.fill(1, 6) }, []string{"1-6"}, nil},
		{"not retained", func(s *store) { s.fill(1, 6); s.expire() }, nil, feed.ErrGone},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := open(t, address(t))
			c.prepare(s)
			if ids, _, err := s.drain(green, cursor); !errors.Is(err, c.err) || !slices.Equal(ids, c.want) {
				t.Errorf("got %v (%v), want %v (%v)", ids, err, c.want, c.err)
			}
			start, err := s.feed().Start(t.Context(), time.Time{})
			must(t, err)
			_, _, err = s.drain(green, start)
			must(t, err)
		})
	}
}

func TestAResumedCursorRepeatsOnlyTheLastMinutes(t *testing.T) {
	const hour = 3_600_000
	old, restored := open(t, sqlite(t)), open(t, sqlite(t))
	for s, end := range map[*store]int64{old: 1005, restored: 1001} {
		s.fill(1, 1000)
		s.fill(2, 3)
		s.shift = 20 * hour
		s.fill(1, end)
	}
	_, cursor, err := old.drain(green, nil)
	must(t, err)
	restored.fill(2, 4) // The reader was behind in this partition.
	restored.shift, restored.restoredAt = 21*hour, 21*hour
	restored.fill(1, 1002)

	resumed, err := restored.feed().Resume(t.Context(), cursor)
	must(t, err)
	if ids, _, err := restored.drain(green, resumed); err != nil || !slices.Equal(ids, []string{"2-4", "1-1001", "1-1002"}) {
		t.Errorf("got %v (%v)", ids, err)
	}
	restored.expire()
	if _, err := restored.feed().Resume(t.Context(), resumed); !errors.Is(err, feed.ErrGone) {
		t.Errorf("a cursor is resumed across deleted events: %v", err)
	}
}

// skip moves the store from position 5 to 6 without an event.
func (s *store) skip(missing int64) {
	must(s.t, s.Store.Skip(s.t.Context(), 1, 5, ops.Progress{Position: 6, Timestamp: 6}, missing))
}

// expire lets the retention delete all events.
func (s *store) expire() {
	retaining, err := ops.Open(s.t.Context(), s.address, ops.Retention(time.Hour))
	must(s.t, err)
	defer retaining.Close()
	testkit.Eventually(s.t, "the events are deleted", func() bool {
		ranges, err := s.feed().Log.Ranges(s.t.Context())
		return err == nil && ranges[0].Last == 0
	})
}

func TestADamagedCursorIsRejected(t *testing.T) {
	text := feed.Cursor{1: {}, 2: {}}.String()
	for i := range text {
		for _, damaged := range []string{text[:i], text[:i] + string(text[i]^2) + text[i+1:]} {
			if _, err := feed.ParseCursor(damaged); err == nil {
				t.Errorf("%q is accepted", damaged)
			}
		}
	}
}
