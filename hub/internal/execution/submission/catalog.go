package submission

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/payment/rowmatch"
)

// An index has a register for each day, which lists what was added then, so that no register grows without a bound.
const (
	day = 24 * time.Hour
	// indexDays is how far a node looks back at its start. The members of an older submission are in doubt by themselves.
	indexDays = 90
	// maxSkew covers a node that still writes to the register of the day before.
	maxSkew     = 10 * time.Minute
	entryListed = "listed "
)

// OpenedOn returns the start of the day, in UTC, on which a submission was opened. isID is false for any other text than its id.
func OpenedOn(id string) (start time.Time, isID bool) {
	if !rowmatch.IsSubmission(id) {
		return start, false
	}
	start, err := time.Parse(idPrefix, id[:len(idPrefix)])
	return start, err == nil
}

// listing is an entry of the index.
type listing struct {
	ID    string `json:"submission"`
	Group Group  `json:"group"`
}

// catalog is what this node has read of an index.
type catalog[T comparable] struct {
	api string

	mu       sync.Mutex
	all      []T
	listedAt map[T]time.Time
	readAt   time.Time
}

// add lists an item, unless today's register has an entry with that name.
func (c *catalog[T]) add(ctx context.Context, q *Queue, name string, item T) error {
	today := q.register(c.api, q.on.Now().UTC().Format(time.DateOnly))
	return today.Append(ctx, sdk.Append{Name: entryListed + name, Variables: item, Unique: true})
}

// read returns the items, oldest first. The caller must not change them.
func (c *catalog[T]) read(ctx context.Context, q *Queue) ([]T, error) {
	now := q.on.Now()
	c.mu.Lock()
	from := c.readAt.Add(-maxSkew)
	c.mu.Unlock()
	if oldest := now.Add(-indexDays * day); from.Before(oldest) {
		from = oldest
	}
	var entries []sdk.JournalEntry
	for t := from.Truncate(day); !t.After(now); t = t.Add(day) {
		more, err := q.register(c.api, t.UTC().Format(time.DateOnly)).Read(ctx)
		if err != nil {
			return nil, err
		}
		entries = append(entries, more...)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.listedAt == nil {
		c.listedAt = map[T]time.Time{}
	}
	for _, e := range entries {
		var item T
		if strings.HasPrefix(e.Name, entryListed) && json.Unmarshal(e.Variables, &item) == nil && c.listedAt[item].IsZero() {
			c.all, c.listedAt[item] = append(c.all, item), e.At
		}
	}
	c.readAt = now
	return c.all, nil
}

// since returns when an item was first listed; zero if this node has not read that.
func (c *catalog[T]) since(item T) time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.listedAt[item]
}

// listings returns the rail's submissions, oldest first. The caller must not change them.
func (q *Queue) listings(ctx context.Context) ([]listing, error) { return q.catalog.read(ctx, q) }

// open lists a new submission, unless another call has listed the successor of the same one. previous may be empty.
func (q *Queue) open(ctx context.Context, group Group, previous string) error {
	now := q.on.Now()
	id := now.UTC().Format(idPrefix) + newToken()
	first := sdk.Append{Name: string(opened), Variables: event{Kind: opened, Node: q.node, Group: &group}, Unique: true}
	if err := q.register(apiState, id).Append(ctx, first); err != nil {
		return err
	}
	err := q.catalog.add(ctx, q, digest(fmt.Append(nil, group, previous)), listing{ID: id, Group: group})
	q.opened.ring()
	return err
}
