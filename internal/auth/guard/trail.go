package guard

import (
	"context"
	"crypto/rand"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"
)

// AuditMessage is the name of the messages that carry an Entry into the log, and so into the audit stream.
const AuditMessage = "payhub-access"

// Entry is one access record.
type Entry struct {
	ID string    `json:"id"`
	At time.Time `json:"at"`
	// Who is empty if authentication failed.
	Who    string `json:"who"`
	Via    string `json:"via,omitempty"`
	What   string `json:"what"`
	Remote string `json:"remote"`
	// Outcome is accepted (before the handler runs), completed or denied.
	Outcome string `json:"outcome"`
	Status  string `json:"status,omitempty"`
	Reason  string `json:"reason,omitempty"`
	// RequestID is that of an HTTP request's response.
	RequestID string `json:"requestId,omitempty"`
	Effect
	// Omitted counts the entries since the last one that a bound kept out of the stream.
	Omitted int64 `json:"omitted,omitempty"`

	// routine marks a program's request. Such entries fill at most half of the queue, so that a client cannot crowd out the staff's.
	routine bool
}

const (
	accepted  = "accepted"
	completed = "completed"
	denied    = "denied"

	// denialBurst denials are recorded at once, then one a second. Authenticated callers have a budget of their own, so that
	// anonymous requests cannot hide theirs.
	denialBurst = 100
	queueSize   = 4096
)

// Trail writes access records to the node's log at once, and queues them for the audit stream. A request never waits for the
// engine, because an administrator must be able to repair one that is down.
type Trail struct {
	log                      *slog.Logger
	anonymous, authenticated *rate.Limiter
	omitted                  atomic.Int64
	queued, published        atomic.Int64
	queue                    chan Entry
}

func newTrail(log *slog.Logger) *Trail {
	return &Trail{log: log, anonymous: rate.NewLimiter(1, denialBurst), authenticated: rate.NewLimiter(1, denialBurst), queue: make(chan Entry, queueSize)}
}

func (t *Trail) record(e Entry) {
	budget := t.authenticated
	if e.Via == "" {
		budget = t.anonymous
	}
	if e.Outcome == denied && !budget.Allow() {
		t.omitted.Add(1)
		return
	}
	e.ID, e.At, e.Omitted = rand.Text(), time.Now().UTC(), t.omitted.Swap(0)
	e.What, e.Reason = fmt.Sprintf("%.300s", e.What), fmt.Sprintf("%.300s", e.Reason)
	LogEntry(t.log, e)
	if e.routine && len(t.queue) >= queueSize/2 {
		t.omitted.Add(e.Omitted + 1)
		return
	}
	select {
	case t.queue <- e:
		t.queued.Add(1)
	default:
		t.omitted.Add(e.Omitted + 1)
	}
}

// RecordChange records what a change of keys, roles or settings has done. by is empty if the node has read the change from a file.
func (t *Trail) RecordChange(by, what string, effect Effect) {
	entry := Entry{Who: by, Via: "action", What: what, Outcome: completed, Effect: effect}
	if by == "" {
		entry.Who, entry.Via = processName, "file"
	}
	t.record(entry)
}

// Flush waits until the engine has the entries recorded so far, or ctx ends.
func (t *Trail) Flush(ctx context.Context) {
	for want := t.queued.Load(); t.published.Load() < want; {
		select {
		case <-ctx.Done():
			return
		case <-time.After(10 * time.Millisecond):
		}
	}
}

// LogEntry writes an entry to a log, whatever its level is.
func LogEntry(log *slog.Logger, e Entry) {
	level := slog.LevelInfo
	if e.Outcome == denied {
		level = slog.LevelWarn
	}
	line := slog.NewRecord(time.Now(), level, "request "+e.Outcome, 0)
	// The log does not mask the first two.
	line.Add("management", e.What, "commonName", e.Who, "via", e.Via, "remote", e.Remote)
	if e.Status != "" {
		line.Add("status", e.Status)
	}
	if e.Reason != "" {
		line.Add("reason", e.Reason)
	}
	if e.RequestID != "" {
		line.Add("requestId", e.RequestID)
	}
	if len(e.Changes) > 0 {
		line.Add("changes", strings.Join(e.Changes, "; "))
	}
	if e.Omitted > 0 {
		line.Add("omitted", e.Omitted)
	}
	_ = log.Handler().Handle(context.Background(), line) // there is nowhere else to report a failing log
}

// Publish hands entries to the engine, in order, until ctx ends. It repeats one that failed, so an ID can appear twice. At the end it
// tries what is still queued, until the first failure or for a second.
func (t *Trail) Publish(ctx context.Context, publish func(context.Context, Entry) error) {
	last, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	defer context.AfterFunc(ctx, func() { time.AfterFunc(time.Second, cancel) })()
	for ctx.Err() == nil || len(t.queue) > 0 {
		select {
		case e := <-t.queue:
			for publish(last, e) != nil {
				select {
				case <-ctx.Done():
					return
				case <-time.After(time.Second):
				}
			}
			t.published.Add(1)
		case <-ctx.Done():
		}
	}
}
