package submission

import (
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/payments/register"
)

// Each day has a register that lists the submissions which were opened then, so that no register grows without a bound.
const (
	day = 24 * time.Hour
	// indexDays is how far a node looks back at its start. The members of an older submission are in doubt by themselves.
	indexDays = 90
	// maxSkew covers a node that still writes to the register of the day before.
	maxSkew     = 10 * time.Minute
	entryListed = "listed "
)

// idPattern matches the ids that [Queue.open] makes.
var idPattern = regexp.MustCompile(`^S\d{6}[A-Z2-7]{14}$`)

// listing is an entry of the index.
type listing struct {
	ID    string `json:"submission"`
	Group Group  `json:"group"`
}

// catalog is what this node has read of the index.
type catalog struct {
	mu     sync.Mutex
	all    []listing
	known  map[string]bool
	readAt time.Time
}

func (q *Queue) index(t time.Time) register.Register {
	return q.register(apiIndex, t.UTC().Format(time.DateOnly))
}

// listings returns the rail's submissions, oldest first. The caller must not change them.
func (q *Queue) listings(ctx context.Context) ([]listing, error) {
	c, now := &q.catalog, q.on.Now()
	c.mu.Lock()
	from := c.readAt.Add(-maxSkew)
	c.mu.Unlock()
	if oldest := now.Add(-indexDays * day); from.Before(oldest) {
		from = oldest
	}
	var entries []sdk.JournalEntry
	for t := from.Truncate(day); !t.After(now); t = t.Add(day) {
		more, err := q.index(t).Read(ctx)
		if err != nil {
			return nil, err
		}
		entries = append(entries, more...)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.known == nil {
		c.known = map[string]bool{}
	}
	for _, e := range entries {
		var l listing
		if strings.HasPrefix(e.Name, entryListed) && json.Unmarshal(e.Variables, &l) == nil && !c.known[l.ID] {
			c.all, c.known[l.ID] = append(c.all, l), true
		}
	}
	c.readAt = now
	return c.all, nil
}

// open lists a new submission, unless another call has listed the successor of the same one. previous may be empty.
func (q *Queue) open(ctx context.Context, group Group, previous string) error {
	now := q.on.Now()
	id := now.UTC().Format(idPrefix) + newToken()
	first := sdk.Append{Name: string(opened), Variables: event{Kind: opened, Node: q.node, Group: &group}, Unique: true}
	if err := q.register(apiState, id).Append(ctx, first); err != nil {
		return err
	}
	name := entryListed + digest(fmt.Append(nil, group, previous))
	err := q.index(now).Append(ctx, sdk.Append{Name: name, Variables: listing{ID: id, Group: group}, Unique: true})
	q.opened.ring()
	return err
}
