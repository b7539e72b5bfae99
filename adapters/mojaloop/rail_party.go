package mojaloop

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

const (
	memoParty           = "party"
	defaultPartyTimeout = 10 * time.Second
)

// foundParty is the payee as the scheme knows it.
type foundParty struct {
	FSP  string `json:"fspId"`
	Name string `json:"name,omitempty"`
}

// findParty looks up the payee once for each payment.
func (r *Rail) findParty(ctx context.Context, op rail.Operation) (foundParty, rail.Result) {
	var party foundParty
	if _, known := op.Payment.Memos.Get(memoParty, &party); known {
		return party, rail.Result{State: rail.Done}
	}
	m := message{method: http.MethodGet, resource: fspiop.Parties, path: partyPath(op.Party), version: r.Version, destination: op.Party.FSP}
	l := lookup{message: m, key: partyKey(op.Party), subject: "the payee", timeout: orDefault(r.Times.Party, defaultPartyTimeout)}
	response, result := lookUp(ctx, r, l, op.Payment.Now)
	if result.State != rail.Done {
		return party, result
	}
	if response.FSP == "" {
		return party, rail.Result{State: rail.Rejected, Code: contract.CodePartyNotFound, Reason: "the payee has no institution"}
	}
	party = foundParty{FSP: response.FSP, Name: response.Name}
	op.Payment.Memos.Put(memoParty, party)
	return party, result
}

// lookup is a request for a party or a currency provider. key is the path of its response.
type lookup struct {
	message
	key, subject string
	timeout      time.Duration
}

// lookUp waits for the response, because that names no request and so no journal.
func lookUp(ctx context.Context, r *Rail, l lookup, now time.Time) (none contract.SchemeAnswer, _ rail.Result) {
	responses, stop := r.parties.await(l.key)
	defer stop()
	ctx, cancel := context.WithTimeout(ctx, l.timeout)
	defer cancel()
	what, err := r.send(ctx, l.message)
	if what == refused {
		return none, rejectedWith(codeOf(err))
	}
	if what == notSent {
		return none, resultOf(what, err, "")
	}
	response, responded := r.awaitParty(ctx, l.key, responses, now)
	switch {
	case !responded && what != accepted:
		return none, resultOf(what, err, "")
	case !responded: // the switch works, and the institution behind it does not
		return none, rail.Result{Scope: rail.ScopeOperation, Reason: "the scheme did not respond to the lookup of " + l.subject}
	case response.Outcome == contract.Rejected:
		return none, rejectedWith(response.SchemeCode)
	}
	return response, rail.Result{State: rail.Done}
}

func partyKey(party contract.Party) string {
	if party.SubID != "" {
		return party.Type + "/" + party.ID + "/" + party.SubID
	}
	return party.Type + "/" + party.ID
}

// awaitParty waits for a response at this node, and polls for one that another node has put into the inbox.
func (r *Rail) awaitParty(
	ctx context.Context, key string, responses <-chan contract.SchemeAnswer, since time.Time,
) (contract.SchemeAnswer, bool) {
	for pause := r.relayAfter; ; pause = min(2*pause, time.Second) {
		select {
		case response := <-responses:
			return response, true
		case <-ctx.Done():
			return contract.SchemeAnswer{}, false
		case <-time.After(pause):
		}
		if response, found := r.relayedParty(ctx, key, since); found {
			return response, true
		}
	}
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
	waiting map[string][]chan contract.SchemeAnswer
}

func (w *partyWaiters) await(key string) (responses <-chan contract.SchemeAnswer, stop func()) {
	own := make(chan contract.SchemeAnswer, 1)
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.waiting == nil {
		w.waiting = map[string][]chan contract.SchemeAnswer{}
	}
	w.waiting[key] = append(w.waiting[key], own)
	return own, func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.remove(key, own)
	}
}

// give hands a response to the oldest lookup of its party, and reports whether there was one. Each lookup has sent its own request.
func (w *partyWaiters) give(key string, response contract.SchemeAnswer) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.waiting[key]) == 0 {
		return false
	}
	oldest := w.waiting[key][0]
	oldest <- response
	w.remove(key, oldest)
	return true
}

func (w *partyWaiters) remove(key string, waiter chan contract.SchemeAnswer) {
	w.waiting[key] = slices.DeleteFunc(w.waiting[key], func(other chan contract.SchemeAnswer) bool { return other == waiter })
	if len(w.waiting[key]) == 0 {
		delete(w.waiting, key)
	}
}
