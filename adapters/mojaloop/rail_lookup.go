package mojaloop

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/platform/retry"
)

// lookup is a request for a party or a currency provider. key is the path of its response. That names no request and so no journal,
// which is why the node that has sent the request waits for it.
type lookup struct {
	message
	key, subject string
	timeout      time.Duration
}

// lookUp sends a lookup and waits for its response.
func lookUp(ctx context.Context, r *Rail, l lookup, now time.Time) (none contract.SchemeAnswer, _ rail.Result) {
	open, result := startLookup(ctx, r, l, now)
	if open == nil {
		return none, result
	}
	defer open.close()
	response, responded := open.await(ctx, l.timeout)
	switch {
	case !responded && result.State != rail.Pending:
		return none, result
	case !responded && open.invalid.Load() != nil:
		return none, rail.Result{Scope: rail.ScopeOperation, Reason: invalidResponse(l.resource, *open.invalid.Load())}
	case !responded:
		return none, noResponseAbout(l.subject)
	case response.Outcome == contract.Rejected:
		return none, rejectedWith(response.SchemeCode)
	}
	return response, rail.Result{State: rail.Done}
}

// noResponseAbout is the result if the switch works, and the institution behind it does not.
func noResponseAbout(subject string) rail.Result {
	return rail.Result{Scope: rail.ScopeOperation, Reason: "the scheme did not respond to the lookup of " + subject}
}

// openLookup is a lookup that waits for its response.
type openLookup struct {
	lookup
	rail      *Rail
	since     time.Time
	responses chan contract.SchemeAnswer
	// invalid is why a response was rejected; nil if none was.
	invalid atomic.Pointer[string]
}

// startLookup returns nil if no response can come. The result is Pending if the switch has accepted the request.
func startLookup(ctx context.Context, r *Rail, l lookup, now time.Time) (*openLookup, rail.Result) {
	open := &openLookup{lookup: l, rail: r, since: now, responses: make(chan contract.SchemeAnswer, 1)}
	r.parties.add(open)
	ctx, cancel := context.WithTimeout(ctx, l.timeout)
	defer cancel()
	what, err := r.send(ctx, l.message)
	if what == accepted || what == unknown {
		return open, resultOf(what, err, "")
	}
	open.close()
	if what == refused {
		return nil, rejectedWith(codeOf(err))
	}
	return nil, resultOf(what, err, "")
}

func (o *openLookup) close() {
	w := &o.rail.parties
	w.mu.Lock()
	defer w.mu.Unlock()
	w.remove(o)
}

// names reports whether a response is from the DFSP that the lookup names. The switch ignores the case of a name.
func (o *openLookup) names(response contract.SchemeAnswer) bool {
	return o.destination != "" && strings.EqualFold(o.destination, cmp.Or(response.FSP, response.Source))
}

// accepts reports whether a response may be the lookup's. One identifier may have an account at several DFSPs.
func (o *openLookup) accepts(response contract.SchemeAnswer) bool {
	aboutNoDFSP := response.FSP == "" && FromHub(o.rail.HubIDs, response.Source)
	return o.destination == "" || aboutNoDFSP || o.names(response)
}

// await waits for a response at this node, and polls for one that another node has put into the inbox.
func (o *openLookup) await(ctx context.Context, timeout time.Duration) (contract.SchemeAnswer, bool) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	for pause := range (retry.Backoff{Min: o.rail.relayAfter, Max: time.Second}).Pauses() {
		select {
		case response := <-o.responses:
			return response, true
		case <-ctx.Done():
			return contract.SchemeAnswer{}, false
		case <-time.After(pause):
		}
		if response, found := o.rail.relayedParty(ctx, o.key, o.since); found && o.accepts(response) {
			return response, true
		}
	}
	return contract.SchemeAnswer{}, false
}

// relayedParty returns the latest response about a party that the inbox has received since a time.
func (r *Rail) relayedParty(ctx context.Context, key string, since time.Time) (contract.SchemeAnswer, bool) {
	about := contract.SchemeKey(r.Tenant, key)
	keys := []string{contract.UnclaimedPartyKey(about, r.Now()), contract.UnclaimedPartyKey(about, since)}
	for _, unclaimed := range slices.Compact(keys) {
		view, err := r.engine.Lookup(ctx, sdk.OnceKey{Tenant: r.Tenant, API: contract.APIUnclaimed, Key: unclaimed})
		if err != nil || view.CreatedAt.Before(since) {
			continue
		}
		var stored struct {
			Message contract.Inbound `json:"message"`
		}
		var said struct {
			Answer contract.SchemeAnswer `json:"answer"`
		}
		if json.Unmarshal(view.Variables, &stored) == nil && json.Unmarshal(stored.Message.Variables, &said) == nil {
			return said.Answer, true
		}
	}
	return contract.SchemeAnswer{}, false
}

// partyWaiters are the lookups of this node that wait for a response. The zero value has none.
type partyWaiters struct {
	mu      sync.Mutex
	waiting map[string][]*openLookup
}

func (w *partyWaiters) add(o *openLookup) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.waiting == nil {
		w.waiting = map[string][]*openLookup{}
	}
	w.waiting[o.key] = append(w.waiting[o.key], o)
}

// give hands a response to the oldest lookup that names its DFSP, or else to the oldest that accepts it, and reports whether there was
// one. Each lookup has sent its own request.
func (w *partyWaiters) give(key string, response contract.SchemeAnswer) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	waiting := w.waiting[key]
	i := slices.IndexFunc(waiting, func(o *openLookup) bool { return o.names(response) })
	if i < 0 {
		i = slices.IndexFunc(waiting, func(o *openLookup) bool { return o.accepts(response) })
	}
	if i < 0 {
		return false
	}
	waiting[i].responses <- response
	w.remove(waiting[i])
	return true
}

// remove needs the lock.
func (w *partyWaiters) remove(o *openLookup) {
	w.waiting[o.key] = slices.DeleteFunc(w.waiting[o.key], func(other *openLookup) bool { return other == o })
	if len(w.waiting[o.key]) == 0 {
		delete(w.waiting, o.key)
	}
}
