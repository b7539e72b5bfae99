package work

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/internal/ops"
)

// Notice announces the work that has become new or overdue since the last one. It has only counts, so it has no personal data.
type Notice struct {
	// New and Overdue count items by kind.
	New     map[string]int `json:"new"`
	Overdue map[string]int `json:"overdue"`
	Link    string         `json:"link"`
}

// Channel delivers notices to some recipients.
type Channel struct {
	wants      func(kind string) bool
	recipients []*recipient
}

// recipient is one address. It succeeds and fails by itself.
type recipient struct {
	// key is stored with what the recipient has got, and name is for errors.
	key, name string
	// send may be called again with the same id after it has failed.
	send func(ctx context.Context, id string, n Notice) error
	// failure is that of the last delivery. Each run reports it until failureUntil, by when some node has tried again.
	failure      error
	failureUntil time.Time
}

// Notifier announces each item once as new, and once as overdue. Any number of nodes may run one on the same store.
type Notifier struct {
	Board    *Board
	Sent     ops.WorkNotices
	Channels []Channel
	Link     string
	// OverdueAfter is 0 if no item becomes overdue.
	OverdueAfter time.Duration
}

const (
	// sendTimeout bounds a delivery, and noticeLease keeps other nodes from repeating it. A failed one is repeated after its lease.
	sendTimeout = time.Minute
	noticeLease = 5 * time.Minute
)

// news is what is announced once: an item or a group of items, as new or as overdue.
type news struct {
	kind      string
	isOverdue bool
	items     int
}

// Run sends at most one notice to each recipient. It fails as long as one of them has not got its last notice. It is not safe for
// concurrent use.
func (n Notifier) Run(ctx context.Context, now time.Time) error {
	if len(n.Channels) == 0 {
		return nil
	}
	open, readErr := n.openNews(ctx, now)
	var failures error
	for _, c := range n.Channels {
		wanted := slices.DeleteFunc(slices.Collect(maps.Keys(open)), func(name string) bool { return !c.wants(open[name].kind) })
		for _, to := range c.recipients {
			if err := n.announce(ctx, to, wanted, open, now); err != nil {
				failures = errors.Join(failures, fmt.Errorf("the notice to %s: %w", to.name, err))
			}
		}
	}
	if readErr != nil { // What could not be read may still be open.
		return errors.Join(readErr, failures)
	}
	return errors.Join(failures, n.Sent.Forget(ctx, now))
}

// openNews returns the news of all open items, by a name of bounded length.
func (n Notifier) openNews(ctx context.Context, now time.Time) (open map[string]news, err error) {
	open = map[string]news{}
	for _, s := range n.Board.sources {
		add := func(item Item, isOverdue bool) {
			name := fmt.Sprintf("%s %x %t", s.kind, hashOf(cmp.Or(item.group, item.key)), isOverdue)
			open[name] = news{s.kind, isOverdue, open[name].items + 1}
		}
		err = errors.Join(err, s.list.each(ctx, "", func(item Item) {
			add(item, false)
			if n.OverdueAfter > 0 && item.Since > 0 && now.Sub(time.UnixMilli(item.Since)) >= n.OverdueAfter {
				add(item, true)
			}
		}))
	}
	return open, err
}

func (n Notifier) announce(ctx context.Context, to *recipient, wanted []string, open map[string]news, now time.Time) error {
	leased, err := n.Sent.Claim(ctx, to.key, wanted, now, now.Add(noticeLease))
	if now.After(to.failureUntil) {
		to.failure = nil
	}
	if err != nil || len(leased) == 0 {
		return cmp.Or(err, to.failure)
	}
	notice := Notice{New: map[string]int{}, Overdue: map[string]int{}, Link: n.Link}
	for _, name := range leased {
		counts := notice.New
		if open[name].isOverdue {
			counts = notice.Overdue
		}
		counts[open[name].kind] += open[name].items
	}
	sending, cancel := context.WithTimeout(ctx, sendTimeout)
	defer cancel()
	// The hour tells a repeat from the notice of an item that has closed and opened again.
	id := fmt.Sprintf("work-%x-%d", hashOf(to.key+strings.Join(leased, ",")), now.Truncate(time.Hour).Unix())
	if to.failure = to.send(sending, id, notice); to.failure != nil {
		to.failureUntil = now.Add(noticeLease + sendTimeout)
		return to.failure
	}
	return n.Sent.Finish(context.WithoutCancel(ctx), to.key, leased) // A node that stops now must not cause a second notice.
}
