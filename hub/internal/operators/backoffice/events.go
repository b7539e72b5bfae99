package backoffice

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/payhub/payhub/internal/ops"
)

// Bounds of listeners to events.
const (
	maxListeners = 64
	eventPause   = time.Second      // changes within it come as one event
	heartbeat    = 15 * time.Second // a comment, so that proxies keep the connection
	lookBack     = 10 * time.Second // how much later than others a partition's records may reach the store
	resumable    = 10 * time.Minute // how far back a listener may begin
)

// events serves GET /api/v1/events, a stream of server-sent events: what payments, incidents and actions have changed, at most
// once a second. An event's id is a time; a listener that comes back with it as Last-Event-ID misses nothing. Lists are the
// truth: an event says what to read again.
func (a *API) events(w http.ResponseWriter, r *http.Request) {
	entered, err := a.enter(r, Read)
	if err != nil {
		a.answer(w, r, nil, err)
		return
	}
	select {
	case a.listeners <- struct{}{}:
		defer func() { <-a.listeners }()
	default:
		a.answer(w, r, nil, refuse(http.StatusServiceUnavailable, "close some streams, or poll the lists", "the limit of %d event streams is reached", maxListeners))
		return
	}
	now := a.now()
	since := now
	if id, err := strconv.ParseInt(r.Header.Get("Last-Event-ID"), 10, 64); err == nil && id > 0 {
		since = time.UnixMilli(id)
	}
	l := listener{a: a, w: w, control: http.NewResponseController(w), seen: map[change]time.Time{}}
	h := w.Header()
	h.Set("Content-Type", "text/event-stream")
	h.Set("Cache-Control", "no-store")
	h.Set("X-Content-Type-Options", "nosniff")
	if err := l.control.SetReadDeadline(time.Time{}); err != nil { // the time to read a request is over long before the stream is
		a.log.Debug("the deadline of an event stream could not be cleared", "error", err)
	}
	if now.Sub(since) > resumable || since.After(now) {
		since = now
		l.send("event: reset\nid: %d\ndata: {}\n\n", now.UnixMilli())
	} else {
		l.send(": welcome\n\n")
	}
	l.listen(entered.Request, since)
}

// change tells one change from another.
type change struct {
	kind string
	key  int64
	at   int64
}

// listener is one stream of events.
type listener struct {
	a       *API
	w       http.ResponseWriter
	control *http.ResponseController
	seen    map[change]time.Time
	gone    bool
}

// listen sends changes until the listener or the process goes.
func (l *listener) listen(r *http.Request, since time.Time) {
	tick := time.NewTicker(eventPause)
	defer tick.Stop()
	last := l.a.now()
	for !l.gone {
		now := l.a.now()
		recent, err := l.a.store.Recent(r.Context(), since.Add(-lookBack).UnixMilli())
		if err == nil {
			since = now
			if recent = l.fresh(recent, now); !recent.Empty() {
				text, err := json.Marshal(recent)
				if err != nil { // it is made of texts and numbers
					return
				}
				l.send("event: changed\nid: %d\ndata: %s\n\n", now.UnixMilli(), text)
				last = now
			}
		}
		if now.Sub(last) >= heartbeat {
			l.send(": still here\n\n")
			last = now
		}
		select {
		case <-r.Context().Done():
			return
		case <-l.a.ending:
			return
		case <-tick.C:
		}
	}
}

// fresh leaves out what was sent before.
func (l *listener) fresh(recent ops.Recent, now time.Time) ops.Recent {
	isNew := func(kind string, key, at int64) bool {
		c := change{kind, key, at}
		_, known := l.seen[c]
		l.seen[c] = now
		return !known
	}
	out := ops.Recent{More: recent.More}
	for _, t := range recent.Transfers {
		if isNew("transfer", t.InstanceKey, t.ChangedAt) {
			out.Transfers = append(out.Transfers, t)
		}
	}
	for _, i := range recent.Incidents {
		if isNew("incident", i.Key, max(i.CreatedAt, i.ResolvedAt)) {
			out.Incidents = append(out.Incidents, i)
		}
	}
	for _, act := range recent.Actions {
		if isNew("action", act.InstanceKey, act.ChangedAt) {
			out.Actions = append(out.Actions, act)
		}
	}
	for c, at := range l.seen {
		if now.Sub(at) > 2*lookBack {
			delete(l.seen, c)
		}
	}
	return out
}

// send writes to the listener; one that takes nothing for a while is gone.
func (l *listener) send(format string, args ...any) {
	if err := l.control.SetWriteDeadline(time.Now().Add(heartbeat)); err != nil {
		l.a.log.Debug("the write deadline of an event stream could not be set", "error", err)
	}
	_, err := fmt.Fprintf(l.w, format, args...)
	if err == nil {
		err = l.control.Flush()
	}
	l.gone = l.gone || err != nil
}

// Close ends all streams of events, so that the listener's server can end.
func (a *API) Close() { a.closeOnce.Do(func() { close(a.ending) }) }
