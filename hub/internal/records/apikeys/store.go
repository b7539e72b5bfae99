package apikeys

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/records/register"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/internal/auth/guard"
)

const (
	// pageBytes is the size from which a page is full. It bounds what each change and each poll reads.
	pageBytes = 64 << 10
)

// Store reads and changes the keys. It keeps what it has read, and reads no full page again. It is safe for concurrent use.
type Store struct {
	engine register.Engine
	now    func() time.Time
	// lock guards the fields below. It is a channel, so that a caller can give up while another one waits for the engine.
	lock  chan struct{}
	index *index
	// earlier is the last year, and current this one.
	earlier, current year
}

// year is how far the pages of one year have been read.
type year struct {
	// first stays on page 0, which has no size limit and the changes from before data format 9. last moves through the others.
	first, last cursor
}

// cursor is a position in a page.
type cursor struct {
	year, page    int
	length, bytes int
	// newest is the last entry that was read. A page that lacks it has been set back by a restore.
	newest sdk.JournalEntry
}

var errSetBack = errors.New("the API keys were set back while they were read")

// NewStore returns a store that has read nothing yet.
func NewStore(engine register.Engine, now func() time.Time) *Store {
	return &Store{engine: engine, now: now, lock: make(chan struct{}, 1)}
}

// All returns the keys of this year and the last, also those that have expired or are revoked.
func (s *Store) All(ctx context.Context) (keys []Key, err error) {
	err = s.view(ctx, func() { keys = s.index.all() })
	return keys, err
}

// Related returns the keys of a change's client, those that it ends, and any with its id or hash, oldest first.
func (s *Store) Related(ctx context.Context, c Change) (keys []Key, err error) {
	err = s.view(ctx, func() { keys = s.index.related(c) })
	return keys, err
}

// ReadTrusted is All for a guard. It fails between a restore and its recovery, because the backup may lack a revocation.
func (s *Store) ReadTrusted(ctx context.Context) (keys []guard.Key, err error) {
	if err := restored.Check(ctx, s.engine, time.Time{}); err != nil {
		return nil, err
	}
	all, err := s.All(ctx)
	for _, k := range all {
		keys = append(keys, k.Key)
	}
	return keys, err
}

// Apply makes the change of an action take effect at a time. It is idempotent.
func (s *Store) Apply(ctx context.Context, a contract.OperatorAction, at time.Time) error {
	change, err := ChangeOf(a)
	if err != nil {
		return err
	}
	added := sdk.Append{Name: entryPrefix + a.ID, Variables: entry{change, at.UTC().Truncate(time.Second)}, Unique: true}
	for {
		var end cursor
		var isApplied bool
		if err := s.view(ctx, func() { end, isApplied = s.current.last, s.index.actions[a.ID] }); err != nil || isApplied {
			return err
		}
		if end.isFull() {
			end = end.nextPage()
		}
		// Readers leave a full page for good, so the entry is appended only if the page has not grown since it was read.
		added.Sequence = int32(end.length + 1)
		if err := s.registerOf(end).Append(ctx, register.Pin(), added); !errors.Is(err, sdk.ErrJournalMoved) {
			return err
		}
	}
}

func (s *Store) registerOf(c cursor) register.Register {
	name := strconv.Itoa(c.year)
	if c.page > 0 {
		name = fmt.Sprint(name, "/", c.page)
	}
	return register.Register{Engine: s.engine, Key: sdk.OnceKey{Tenant: "operations", API: "api.keys", Key: name}}
}

func (c cursor) isFull() bool { return c.page > 0 && c.bytes >= pageBytes }

func (c cursor) nextPage() cursor { return cursor{year: c.year, page: c.page + 1} }

// view reads what is new, and then calls look with the lock held. After an error, the next call continues where this one has stopped.
func (s *Store) view(ctx context.Context, look func()) error {
	select {
	case s.lock <- struct{}{}:
		defer func() { <-s.lock }()
	case <-ctx.Done():
		return ctx.Err()
	}
	number := s.now().UTC().Year()
	if s.current.first.year != number {
		s.reset(number)
	}
	err := s.catchUp(ctx)
	if errors.Is(err, errSetBack) {
		s.reset(number)
		err = s.catchUp(ctx)
	}
	if err == nil {
		look()
	}
	return err
}

func (s *Store) reset(number int) {
	unread := func(number int) year { return year{first: cursor{year: number}, last: cursor{year: number, page: 1}} }
	s.index, s.earlier, s.current = newIndex(), unread(number-1), unread(number)
}

func (s *Store) catchUp(ctx context.Context) error {
	for _, c := range []*cursor{&s.earlier.first, &s.earlier.last, &s.current.first, &s.current.last} {
		if err := s.readPage(ctx, c); err != nil {
			return err
		}
		for c.isFull() {
			next := c.nextPage()
			if err := s.readPage(ctx, &next); err != nil {
				return err
			}
			if next.length == 0 { // The cursor stays, because an empty page would not show a restore.
				break
			}
			*c = next
		}
	}
	return nil
}

// readPage adds the new entries of the cursor's page to the index.
func (s *Store) readPage(ctx context.Context, c *cursor) error {
	journal, err := s.registerOf(*c).Read(ctx)
	if err != nil {
		return err
	}
	if len(journal) < c.length || c.length > 0 && !isSame(journal[c.length-1], c.newest) {
		return errSetBack
	}
	for _, e := range journal[c.length:] {
		if err := s.index.add(e); err != nil {
			return err
		}
		c.length, c.bytes, c.newest = c.length+1, c.bytes+len(e.Name)+len(e.Variables), e
	}
	return nil
}

func isSame(a, b sdk.JournalEntry) bool { return a.Name == b.Name && a.At.Equal(b.At) }
