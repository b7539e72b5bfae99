package velocity

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/feel"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/records/register"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/payment/partyid"
)

const (
	// maxLookups is how many payments in flight one read looks up. The others count as open.
	maxLookups = 100
	minWindow  = time.Minute
)

// Tallies counts payments in sliding windows, for the task payhub.payment.tally.
type Tallies struct {
	Engine register.Engine
	Heads  *Heads
	// Retention is the engine's. A chain is read for two windows, so a window is at most half as long.
	Retention time.Duration
}

// Query is a valid request for a tally.
type Query struct {
	tallies Tallies
	// request is the JSON of the name, the key and the window.
	request string
	// width is that of a bucket, in ms.
	width int64
}

// Parse validates a request.
func (t Tallies) Parse(r contract.TallyRequest) (Query, error) {
	if r.Name == "" {
		return Query{}, errors.New("request.name is missing or null")
	}
	var key any
	decoder := json.NewDecoder(bytes.NewReader(r.Key))
	decoder.UseNumber()
	if decoder.Decode(&key) != nil || hasNull(key) { // All payments would share such a key.
		return Query{}, errors.New("request.key is missing, is null, or has a part that is null")
	}
	d, err := feel.ParseDuration(r.Window)
	if err != nil {
		return Query{}, fmt.Errorf("request.window: %w", err)
	}
	const day = 24 * 60 * 60
	seconds, longest := d.Days*day+d.Seconds, t.Retention/2
	if d.Months != 0 || seconds < int64(minWindow/time.Second) || seconds > int64(longest/time.Second) {
		return Query{}, fmt.Errorf("request.window is %s, and must have no months, and last from one minute to %s, "+
			"which is half of engine.idempotency.retention", r.Window, longest)
	}
	text, err := json.Marshal([]any{r.Name, key, seconds})
	return Query{tallies: t, request: string(text), width: seconds * 1000 / bucketsPerWindow}, err
}

func hasNull(value any) bool {
	switch v := value.(type) {
	case []any:
		return slices.ContainsFunc(v, hasNull)
	case map[string]any:
		return slices.ContainsFunc(slices.Collect(maps.Values(v)), hasNull)
	}
	return value == nil
}

// Read returns a tenant's tally of the window that ends now, in ms since the epoch, with its sums in a currency.
func (q Query) Read(ctx context.Context, tenant, currency string, now int64) (contract.Tally, error) {
	w, now, err := q.enter(ctx, tenant, member{}, false, now)
	if err != nil {
		return contract.Tally{}, err
	}
	return w.total(now/q.width, money.Currency(currency)), nil
}

// Count is [Query.Read] after it has counted a payment once. A refund is not counted.
func (q Query) Count(ctx context.Context, tenant string, p *payment.Payment, now int64) (contract.Tally, error) {
	principal := payment.Principal(p)
	amount, err := money.Parse(principal.Value, principal.Currency)
	if err != nil {
		return contract.Tally{}, err
	}
	state := p.Status().State
	own := member{Payment: entry.KeyOf(p.Terms), Amount: amount, IsCommitted: state == contract.Committed}
	counts := p.Terms.RefundOf == "" && state != contract.Aborted

	// Earlier releases counted each spelling of a phone number apart, and those payments are still in the window.
	canonical, earlier := q.withDigitsOf(p.Terms.Payer, p.Terms.Payee), &window{}
	if canonical.request != q.request {
		if earlier, _, err = q.enter(ctx, tenant, own, false, now); err != nil {
			return contract.Tally{}, err
		}
	}
	w, now, err := canonical.enter(ctx, tenant, own, counts && !earlier.seen[own.Payment], now)
	if err != nil {
		return contract.Tally{}, err
	}
	w.Buckets, w.Members = append(w.Buckets, earlier.Buckets...), append(w.Members, earlier.Members...)
	return w.total(now/q.width, amount.Currency), nil
}

// withDigitsOf returns the query whose key has the phone numbers of some parties in their one spelling.
func (q Query) withDigitsOf(parties ...contract.Party) Query {
	for _, party := range parties {
		q.request = strings.ReplaceAll(q.request, party.ID, partyid.Canonical(party).ID)
	}
	return q
}

// enter returns the window of a tenant's tally, and the time at which it ends. It adds a payment to it first, if that counts.
func (q Query) enter(ctx context.Context, tenant string, own member, counts bool, now int64) (*window, int64, error) {
	id := fmt.Sprintf("%x", sha256.Sum256([]byte(q.request))) // No register may name a customer.
	for {
		at := position{Tallies: q.tallies, tenant: tenant, id: id, epoch: epochAt(now, q.width)}
		if err := at.findHead(ctx); err != nil {
			return nil, 0, err
		}
		found, err := at.lookUp(ctx, at.head.Members)
		if err != nil {
			return nil, 0, err
		}
		if !counts || at.head.seen[own.Payment] {
			at.head.learn(found...)
			return at.head, now, nil
		}
		w, appendedAt, err := at.append(ctx, count{member: own, News: found})
		if err != nil {
			return nil, 0, err
		}
		now = max(now, appendedAt)
		if w.seen[own.Payment] { // Otherwise the segment was sealed, or the epoch had ended.
			return w, now, nil
		}
	}
}

// position is the head of one tally's chain in an epoch.
type position struct {
	Tallies
	tenant, id string
	epoch      epoch

	segment register.Register
	head    *window
	// opening is the entry that the epoch's first segment still needs, if it has none.
	opening []sdk.Append
}

func (at *position) chainOf(e epoch) chain {
	key := sdk.OnceKey{Tenant: at.tenant, API: "flow.tally", Key: fmt.Sprintf("%s %d", at.id, e.first)}
	return chain{engine: at.Engine, key: key, heads: at.Heads}
}

func (at *position) findHead(ctx context.Context) error {
	ch := at.chainOf(at.epoch)
	n, head, err := headOf(ctx, ch, at.Heads.get(ch.key), at.epoch.fold)
	at.segment, at.head = ch.segment(n), head
	if err != nil || head.opened {
		return err
	}
	before := at.epoch.previous()
	ch = at.chainOf(before)
	if _, at.head, err = headOf(ctx, ch, at.Heads.get(ch.key), before.fold); err != nil {
		return err
	}
	at.head.dropBefore(before.first)
	if len(at.head.Buckets)+len(at.head.Members) > 0 {
		at.opening = []sdk.Append{{Name: entryCarried, Variables: at.head.next(), Unique: true}}
	}
	return nil
}

// append returns the window up to a count, and the time of the segment's last entry. It seals a segment that is full.
func (at *position) append(ctx context.Context, c count) (_ *window, appendedAt int64, _ error) {
	if err := at.segment.Append(ctx, append(at.opening, sdk.Append{Name: entryCount, Variables: c})...); err != nil {
		return nil, 0, err
	}
	entries, err := at.segment.Read(ctx)
	if err != nil {
		return nil, 0, err
	}
	if len(entries) == 0 {
		return nil, 0, errors.New("the tally's register has expired")
	}
	w, err := at.epoch.foldUntil(entries, c.Payment)
	if err == nil && w.isFull() && !w.sealed {
		err = at.segment.Append(ctx, sdk.Append{Name: entrySeal, Variables: struct{}{}, Unique: true})
	}
	return w, entries[len(entries)-1].At.UnixMilli(), err
}

// lookUp returns the news about some members. Of too many it takes the oldest and the newest, so that payments which wait for a review
// do not keep the others in the window's entries.
func (at *position) lookUp(ctx context.Context, members []member) (found []news, _ error) {
	if len(members) > maxLookups {
		members = slices.Concat(members[:maxLookups/2], members[len(members)-maxLookups/2:])
	}
	for _, m := range members {
		view, err := at.Engine.Lookup(ctx, m.Payment)
		if err != nil && !errors.Is(err, sdk.ErrNotFound) {
			return nil, err
		}
		switch p := journal.Read(view); {
		case err != nil: // It has expired, or a restore has lost it.
			found = append(found, news{Payment: m.Payment, HasLeft: true})
		case p.History.Final == contract.Aborted && p.Closed(): // As for a limit, an unconfirmed rejection may still turn into a success.
			found = append(found, news{Payment: m.Payment, State: contract.Aborted, HasLeft: true})
		case p.History.Final == contract.Committed:
			stays, err := at.mayCountAgain(ctx, p)
			if err != nil {
				return nil, err
			}
			if !stays || !m.IsCommitted {
				found = append(found, news{Payment: m.Payment, State: contract.Committed, HasLeft: !stays})
			}
		}
	}
	return found, nil
}

// mayCountAgain reports whether a COMMITTED payment's flow, or one of the tenant's committed hooks, has yet to end.
func (at *position) mayCountAgain(ctx context.Context, p *payment.Payment) (bool, error) {
	if !p.Flow.Ended || !p.Flow.HooksStarted {
		return !p.Flow.Ended || payment.MayStartCommittedHooks(p), nil
	}
	for _, call := range p.Terms.CommittedHooks() {
		if call.Tenant != at.tenant {
			continue
		}
		switch view, err := at.Engine.Lookup(ctx, entry.KeyOfCommittedHook(p, call)); {
		case errors.Is(err, sdk.ErrNotFound):
		case err != nil || !view.Ended:
			return true, err
		}
	}
	return false, nil
}
